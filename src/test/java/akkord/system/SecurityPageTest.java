package akkord.system;

import static org.assertj.core.api.Assertions.assertThat;

import akkord.system.kafka.Debian;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.StringReader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Properties;
import java.util.regex.Pattern;
import org.apache.kafka.clients.admin.Admin;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The commands of docs/guides/security.md, as they stand there. Only the ports are others, since the default ones may be taken, and `local` starts three nodes in place of one. */
@Tag("faults")
class SecurityPageTest {
    private static final Pattern COMMAND = Pattern.compile("```sh\n(.*?)\n```", Pattern.DOTALL);
    private static final int NODES = 3;

    @TempDir
    Path folder;

    private final int ports = Ports.freeInARow(3 * NODES);

    @Test
    void theyLeadToAClusterWithTlsAndScramWhoseNodesPassOnWhatAUserMayDo() throws Exception {
        Debian.needs("kcat", "/usr/bin/kcat");
        Debian.needs("openssl", "/usr/bin/openssl");
        List<String> commands = COMMAND.matcher(Files.readString(Akkord.home().resolve("docs/guides/security.md")))
                .results()
                .map(found -> found.group(1))
                .toList();
        assertThat(commands).hasSize(3);
        Files.createSymbolicLink(
                Files.createDirectory(folder.resolve("bin")).resolve("akkord"),
                Akkord.home().resolve("bin/akkord"));

        Process cluster = shell("exec %s --kafka-port %d --grpc-port %d --cluster-port %d"
                        .formatted(
                                commands.get(0).replace(" start ", " local "), ports, ports + NODES, ports + 2 * NODES))
                .redirectErrorStream(true)
                .start();
        try (BufferedReader output = cluster.inputReader()) {
            List<String> seen = new ArrayList<>();
            boolean ready =
                    output.lines().peek(seen::add).anyMatch(line -> line.startsWith("akkord: the cluster is ready"));
            assertThat(ready).as("%s", seen).isTrue();
            assertThat(run(commands.subList(1, 3)).succeeded().out()).endsWith("one espresso\n");
            assertThat(Files.getPosixFilePermissions(folder.resolve("secure/alice.password")))
                    .isEqualTo(PosixFilePermissions.fromString("rw-------"));
            run(commands.subList(1, 2)).refused("exists already");
            passOn();
            Properties kafka = new Properties();
            kafka.load(new StringReader(secret("client.properties")));
            try (Admin admin = Admin.create(kafka)) {
                assertThat(admin.listTopics().names().get()).contains("orders");
            }
            run(List.of("openssl verify -x509_strict -purpose sslserver -CAfile secure/ca.pem secure/node.pem"))
                    .succeeded();
            run(List.of("bin/akkord secure")).refused("exists already");
        } finally {
            cluster.destroy();
            cluster.waitFor();
        }
        for (int node = 1; node <= NODES; node++)
            assertThat(folder.resolve("akkord-local/node-" + node + ".log"))
                    .content()
                    .doesNotContain(secret("alice.password"), secret("admin.password"), secret("cluster.secret"));
    }

    /** Each node leads a partition. */
    private void passOn() {
        String asAlice = ". secure/client.env; AKKORD_USER=alice; AKKORD_PASSWORD=$(cat secure/alice.password)";
        String read = run(List.of(
                        asAlice,
                        "bin/akkord topic create orders-wide --partitions 3 >&2",
                        "seq 30 | sed 's/.*/&:record/' | bin/akkord produce orders-wide --key-separator : >&2",
                        "bin/akkord consume orders-wide --group orders-reader --from-beginning --max 30",
                        "bin/akkord query orders-wide --contains record"))
                .succeeded()
                .out();
        assertThat(read.lines().filter(line -> line.contains("record"))).hasSize(60);
        run(List.of(asAlice, "bin/akkord consume orders-wide --group others")).refused("READ on group others");
    }

    private String secret(String file) throws IOException {
        return Files.readString(folder.resolve("secure").resolve(file)).strip();
    }

    private Akkord.Outcome run(List<String> commands) {
        return Akkord.run(new byte[0], shell(String.join("\n", commands)));
    }

    private ProcessBuilder shell(String script) {
        ProcessBuilder shell =
                Akkord.command(List.of()).command("bash", "-ec", script).directory(folder.toFile());

        shell.environment().put("AKKORD_HEAP", "192m");
        return shell;
    }
}
