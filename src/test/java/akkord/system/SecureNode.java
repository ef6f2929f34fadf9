package akkord.system;

import static java.nio.charset.StandardCharsets.UTF_8;

import akkord.system.Akkord.Outcome;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** A node that {@code akkord start --secure} has set up. Each user's password is in the file NAME.password of its secure folder. */
record SecureNode(RunningNode node, Path secure) implements AutoCloseable {

    static SecureNode start(Path folder, String... options) throws IOException {
        Path secure = Files.createDirectories(folder).resolve("secure");
        String[] all = Stream.concat(Stream.of("--secure=" + secure), Stream.of(options))
                .toArray(String[]::new);
        return new SecureNode(RunningNode.start(folder.resolve("node"), all), secure);
    }

    String authority() {
        return secure.resolve("ca.pem").toString();
    }

    String password(String user) {
        try {
            return Files.readString(secure.resolve(user + ".password")).strip();
        } catch (IOException missing) {
            throw new UncheckedIOException(missing);
        }
    }

    void addUser(String name) throws IOException {
        Files.writeString(secure.resolve(name + ".password"), "password-of-" + name);
        run("admin", password(name), List.of("user", "add", name)).succeeded();
    }

    /** @param command its words, separated by spaces */
    Outcome as(String user, String command) {
        return run(user, "", List.of(command.split(" ")));
    }

    Outcome run(String user, String input, List<String> arguments) {
        List<String> all = new ArrayList<>(arguments);
        all.addAll(List.of(
                "--tls-ca=" + authority(), "--user=" + user, "--password-file=" + secure.resolve(user + ".password")));
        return node.run(input.getBytes(UTF_8), all.toArray(String[]::new));
    }

    ClusterContents kafka(String user) {
        return new ClusterContents(
                node.kafkaServer(),
                Map.of(
                        "security.protocol", "SASL_SSL",
                        "sasl.mechanism", "SCRAM-SHA-512",
                        "sasl.jaas.config",
                                "org.apache.kafka.common.security.scram.ScramLoginModule required username=\"%s\" password=\"%s\";"
                                        .formatted(user, password(user)),
                        "ssl.truststore.type", "PEM",
                        "ssl.truststore.location", authority()));
    }

    @Override
    public void close() {
        node.close();
    }
}
