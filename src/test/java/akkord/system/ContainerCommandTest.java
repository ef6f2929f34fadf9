package akkord.system;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import akkord.system.kafka.Debian;
import akkord.system.kafka.Ran;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** The container's command with the container's settings. The node listens on every address, so it gets a network of its own. */
@Tag("faults")
@Execution(ExecutionMode.CONCURRENT)
class ContainerCommandTest {

    private static final Path PACKAGES = Akkord.home().resolve("sharding/packages");

    @TempDir
    Path folder;

    @BeforeAll
    static void install() {
        assumeTrue(
                Ran.of(new ProcessBuilder("sh", "-c", "unshare --net true")).exitCode() == 0,
                "a network of its own needs Linux's namespaces, and root");
        Debian.needs("iproute2", "/sbin/ip");
        Debian.needs("curl", "/usr/bin/curl");
        Debian.needs("kcat", "/usr/bin/kcat");
    }

    @Test
    void aStartWithoutLoginsIsRefusedWithBothWaysOut() {
        Akkord.run(new byte[0], node("start")).misused("asks for no login", "--secure", "--trusted-network");
    }

    @Test
    void theDefaultCommandSaysWhereThePasswordIsAndWritesItsRealPortsForClients() throws Exception {
        Process node = node(defaultCommand() + " --kafka-port 0 --grpc-port 8443")
                .redirectErrorStream(true)
                .start();
        try (BufferedReader output = node.inputReader()) {
            List<String> seen = new ArrayList<>();
            boolean ready = output.lines().peek(seen::add).anyMatch(line -> line.startsWith("akkord: node 1 ready"));
            assertThat(ready).as("%s", seen).isTrue();
            assertThat(seen).anyMatch(line -> line.contains("password in " + folder.toAbsolutePath()));

            Eventually.holds(
                    "the health check passes",
                    Duration.ofMinutes(2),
                    () -> beside(node, "AKKORD_GRPC_PORT=8443 \"$PACKAGES/container/akkord-ready\"")
                                    .exitCode()
                            == 0);
            assertThat(beside(
                                    node,
                                    "curl -s --noproxy '*' --cacert secure/ca.pem -o /dev/null -w '%{http_code}' https://localhost:8443/topics")
                            .out())
                    .isEqualTo("401");
            assertThat(beside(
                                    node,
                                    ". secure/client.env; echo hello | akkord produce greetings >&2; kcat -F secure/kcat.conf -C -t greetings -c 1")
                            .succeeded()
                            .out())
                    .isEqualTo("hello\n");
        } finally {
            node.destroyForcibly().waitFor();
        }
    }

    private static String defaultCommand() throws IOException {
        Matcher words = Pattern.compile("\nCMD \\[(.*)]").matcher(Files.readString(PACKAGES.resolve("Containerfile")));
        assertThat(words.find()).isTrue();
        return words.group(1).replace(",", "");
    }

    private ProcessBuilder node(String arguments) {
        ProcessBuilder node = shell("/sbin/ip link set lo up; exec akkord " + arguments + " --data data");
        node.command().addAll(0, List.of("unshare", "--net"));
        node.environment().put("AKKORD_ADVERTISED_HOST", "localhost");
        Akkord.addJvmOptions(node, "-Dconfig.file=" + PACKAGES.resolve("container/application.conf"));
        return node;
    }

    /** Runs the script in the node's network. */
    private Akkord.Outcome beside(Process node, String script) {
        ProcessBuilder shell = shell(script);
        shell.command().addAll(0, List.of("nsenter", "--net", "--target", "" + node.pid()));
        return Akkord.run(new byte[0], shell);
    }

    private ProcessBuilder shell(String script) {
        ProcessBuilder shell =
                Akkord.command(List.of()).command("bash", "-ec", script).directory(folder.toFile());
        shell.environment().merge("PATH", Akkord.home().resolve("bin").toString(), (path, bin) -> bin + ":" + path);
        shell.environment().put("PACKAGES", PACKAGES.toString());
        return shell;
    }
}
