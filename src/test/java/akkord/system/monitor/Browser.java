package akkord.system.monitor;

import static org.assertj.core.api.Assertions.assertThat;

import akkord.system.HostAddresses;
import akkord.system.RunningNode;
import akkord.system.kafka.Debian;
import akkord.system.kafka.NodePackages;
import akkord.system.kafka.Ran;
import java.util.Map;

/** Headless Chromium, driven by one of the scripts in {@code src/test/clients/console}. */
public final class Browser {

    private static final int MINUTES_MAX = 10;

    private Browser() {}

    /** Fails unless all tests of the script pass. */
    public static void runs(String script, RunningNode node, Map<String, String> environment) {
        Debian.needs("chromium", "/usr/bin/chromium");
        Debian.needs("kcat", "/usr/bin/kcat");
        ProcessBuilder command = new ProcessBuilder("/usr/bin/node", script)
                .directory(NodePackages.installed("console").toFile());
        command.environment()
                .putAll(Map.of(
                        "CHROMIUM",
                        "/usr/bin/chromium",
                        "CONSOLE",
                        "http://" + node.server(),
                        "KAFKA",
                        node.kafkaServer()));
        command.environment().put("SCREENSHOTS", System.getProperty("akkord.screenshots", ""));
        command.environment().putAll(environment);
        Ran ran = HostAddresses.unchangedDuring(() -> Ran.of(command, new byte[0], MINUTES_MAX));
        assertThat(ran.exitCode()).as("%s%s", ran, node.logTail()).isZero();
        assertThat(ran.out()).containsPattern("pass [1-9]");
    }
}
