package akkord.system;

import static org.assertj.core.api.Assertions.assertThat;

import akkord.system.monitor.Browser;
import akkord.system.security.Keycloak;
import java.io.BufferedReader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Chromium and the command line sign on at Keycloak, for a node that {@code akkord start --secure} has set up. */
@Tag("faults")
@Order(Order.DEFAULT + 10)
class SingleSignOnTest {
    private static final String OIDC = "-Dakkord.authentication.oidc.";

    @TempDir
    Path folder;

    @Test
    void theConsoleAndTheCommandLineGetTheRightsOfTheUsersGroup() throws Exception {
        try (Keycloak keycloak = new Keycloak(folder);
                RunningNode node = RunningNode.start(
                        folder.resolve("node"),
                        "--secure=" + folder.resolve("secure"),
                        "-Dakkord.authentication.directory.timeout=30s",
                        "-Dakkord.authentication.jwks-timeout=30s",
                        OIDC + "issuer=" + keycloak.issuer(),
                        OIDC + "client-id=akkord",
                        OIDC + "client-secret=secret+of:the-client",
                        OIDC + "user-claim=preferred_username")) {
            for (String command : List.of(
                    "topic create billing-invoices",
                    "topic create salaries",
                    "role grant owner:billing- Group:/teams/billing"))
                run(node, command + " --user admin --password-file " + folder.resolve("secure/admin.password"))
                        .succeeded();

            Process login = command(node, "login").redirectErrorStream(true).start();
            try (BufferedReader output = login.inputReader()) {
                String prompt = output.readLine();
                assertThat(prompt).startsWith("Open " + keycloak.issuer());
                Browser.runs(
                        "sign-on.test.js",
                        node,
                        Map.of("CONSOLE", "https://" + node.server(), "DEVICE_URL", prompt.split(" ", 3)[1]));
                assertThat(output.lines().collect(Collectors.joining("\n")))
                        .contains("User:oidc:ann", "Role:owner:billing- through Group:/teams/billing");
            } finally {
                login.destroy();
            }

            Path saved = folder.resolve("akkord/logins/tls-" + node.server().replace(':', '-'));
            assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(saved)))
                    .isEqualTo("rw-------");
            Files.writeString(saved, "token=expired\nrenew-at=0\nexpires-at=0\n", StandardOpenOption.APPEND);
            assertThat(run(node, "topic list").succeeded().out())
                    .contains("billing-invoices")
                    .doesNotContain("salaries");
            run(node, "logout").succeeded();
            run(node, "topic list").refused("akkord login");
        }
    }

    private Akkord.Outcome run(RunningNode node, String words) {
        return Akkord.run(new byte[0], command(node, words));
    }

    private ProcessBuilder command(RunningNode node, String words) {
        ProcessBuilder command = Akkord.command(List.of(words.split(" ")));
        command.environment()
                .putAll(Map.of(
                        "AKKORD_SERVER",
                        node.server(),
                        "AKKORD_TLS_CA",
                        folder.resolve("secure/ca.pem").toString(),
                        "XDG_CONFIG_HOME",
                        folder.toString()));
        return command;
    }
}
