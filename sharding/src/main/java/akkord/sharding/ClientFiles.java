package akkord.sharding;

import com.google.common.net.HostAndPort;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The administrator's settings in a {@link SecureFolder}: for the commands, for Kafka's Java tools, and for librdkafka. */
record ClientFiles(Path folder) {
    private static final String COMMANDS = "client.env";
    private static final String JAVA = "client.properties";
    private static final String LIBRDKAFKA = "kcat.conf";

    /** The list of servers in any of the files. */
    private static final Pattern SERVERS =
            Pattern.compile("(?m)(?<=^export AKKORD_SERVER='|^bootstrap\\.servers=)[^'\\s]+");

    Path commands() {
        return folder.resolve(COMMANDS);
    }

    /** Returns the text of each file by its name. */
    Map<String, String> texts(List<String> hosts, int kafkaPort, int grpcPort, String password, String authorityPem) {
        String authority = folder.resolve("ca.pem").toString();
        String kafka = "bootstrap.servers=" + servers(hosts, kafkaPort)
                + "\nsecurity.protocol=SASL_SSL\nsasl.mechanism=SCRAM-SHA-512\n";
        String commands = """
                export AKKORD_SERVER='%s'
                export AKKORD_TLS_CA='%s'
                export AKKORD_USER=admin
                export AKKORD_PASSWORD=%s
                """.formatted(servers(hosts, grpcPort), authority.replace("'", "'\\''"), password);
        String java = kafka + """
                sasl.jaas.config=org.apache.kafka.common.security.scram.ScramLoginModule required username="admin" password="%s";
                ssl.truststore.type=PEM
                ssl.truststore.certificates=%s
                """.formatted(password, authorityPem.replace("\n", "\\n"));
        String librdkafka =
                kafka + "sasl.username=admin\nsasl.password=" + password + "\nssl.ca.location=" + authority + "\n";
        return Map.of(COMMANDS, commands, JAVA, java, LIBRDKAFKA, librdkafka);
    }

    private static String servers(List<String> hosts, int port) {
        return hosts.stream()
                .map(host -> HostAndPort.fromParts(host, port).toString())
                .collect(Collectors.joining(","));
    }

    /** Writes a node's ports into those files that exist. A file that lists several servers changes only for {@code host}. */
    void setPorts(String host, int kafkaPort, int grpcPort) throws IOException {
        setPort(COMMANDS, host, grpcPort);
        setPort(JAVA, host, kafkaPort);
        setPort(LIBRDKAFKA, host, kafkaPort);
    }

    private void setPort(String name, String host, int port) throws IOException {
        Path file = folder.resolve(name);
        if (!Files.exists(file)) return;
        String before = Files.readString(file);
        String after = SERVERS.matcher(before)
                .replaceFirst(servers -> Matcher.quoteReplacement(withPort(servers.group(), host, port)));
        if (after.equals(before)) return;
        // A temporary file is readable only by its owner.
        Files.move(
                Files.writeString(Files.createTempFile(folder, name, ".tmp"), after),
                file,
                StandardCopyOption.ATOMIC_MOVE);
    }

    private static String withPort(String servers, String host, int port) {
        String prefix = HostAndPort.fromHost(host) + ":";
        Predicate<String> isThisNode = server -> !servers.contains(",") || server.startsWith(prefix);
        return Stream.of(servers.split(","))
                .map(server -> isThisNode.test(server) ? server.replaceFirst(":\\d+$", ":" + port) : server)
                .collect(Collectors.joining(","));
    }
}
