package akkord.system;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import akkord.system.kafka.Debian;
import akkord.system.kafka.Ran;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.clients.admin.UserScramCredentialAlteration;
import org.apache.kafka.clients.admin.UserScramCredentialDeletion;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Users, administrators and the audit log of a node that {@code --secure} has set up, through each door that changes them. */
@Tag("faults")
class AdministratorsTest {

    private static final int MANAGEMENT_PORT = Ports.free();
    private static final String LOCKED_OUT = "last administrator";

    @TempDir
    static Path folder;

    private static SecureNode secured;

    @BeforeAll
    static void start() throws IOException {
        Debian.needs("curl", "/usr/bin/curl");
        secured = SecureNode.start(folder.resolve("first"), "--management-port=" + MANAGEMENT_PORT);
    }

    @AfterAll
    static void stop() {
        if (secured != null) secured.close();
    }

    @Test
    void noDoorRemovesTheLastAdministratorOrItsPassword() {
        secured.as("admin", "user remove admin").refused(LOCKED_OUT);
        assertThat(console("Security/RemoveUser", "{'name':'admin'}")).contains(LOCKED_OUT);
        assertThat(management("DELETE", "users/admin", "")).contains(LOCKED_OUT);
        assertThat(management("PUT", "users/admin", "{'password_hash':'','tags':'administrator'}"))
                .contains(LOCKED_OUT);
        List<UserScramCredentialAlteration> deletions = Stream.of(
                        ScramMechanism.SCRAM_SHA_256, ScramMechanism.SCRAM_SHA_512)
                .<UserScramCredentialAlteration>map(mechanism -> new UserScramCredentialDeletion("admin", mechanism))
                .toList();
        try (ClusterContents kafka = secured.kafka("admin")) {
            assertThatThrownBy(kafka.admin.alterUserScramCredentials(deletions).all()::get)
                    .hasMessageContaining(LOCKED_OUT);
        }
        secured.as("admin", "user list").succeeded();
    }

    @Test
    void anAdministratorByARoleOrATagCannotGiveItUpWhileItIsTheLast() throws IOException {
        secured.addUser("deputy");
        secured.as("admin", "acl allow Role:admins alter --cluster").succeeded();
        secured.as("admin", "role grant admins deputy").succeeded();
        String password = secured.password("admin");
        secured.as("admin", "user remove admin").succeeded();
        try (ClusterContents kafka = secured.kafka("deputy")) {
            secured.as("deputy", "role revoke admins deputy").refused(LOCKED_OUT);
            secured.as("deputy", "acl deny * all --cluster").refused(LOCKED_OUT);
            assertThatThrownBy(kafka.admin
                            .deleteAcls(List.of(AclBindingFilter.ANY))
                            .all()::get)
                    .hasMessageContaining(LOCKED_OUT);

            String api = "127.0.0.1:" + MANAGEMENT_PORT + "/api/";
            curl(
                    "deputy",
                    "PUT",
                    api + "users/deputy",
                    "{'password':'" + secured.password("deputy") + "','tags':'administrator'}");
            secured.as("deputy", "role revoke admins deputy").succeeded();
            assertThat(curl(
                            "deputy",
                            "POST",
                            api + "definitions",
                            "{'users':[{'name':'deputy','password_hash':'','tags':[]}]}"))
                    .contains(LOCKED_OUT);
        } finally {
            secured.run("deputy", password, List.of("user", "add", "admin")).succeeded();
            secured.as("admin", "user remove deputy").succeeded();
        }
    }

    @Test
    void aNamesakeOfARemovedUserInheritsNoRight() throws IOException {
        List<Runnable> removals = List.of(
                () -> secured.as("admin", "user remove leaver").succeeded(),
                () -> console("Security/RemoveUser", "{'name':'leaver'}"),
                () -> management("DELETE", "users/leaver", ""));
        for (Runnable removal : removals) {
            secured.addUser("leaver");
            for (String grant : List.of(
                    "acl allow leaver read --topic prices",
                    "role grant viewer leaver",
                    "user group add billing leaver",
                    "quota set --for-user leaver producer_byte_rate=1000",
                    "space rule allow meters/# --for-user leaver"))
                secured.as("admin", grant).succeeded();

            removal.run();

            for (String list :
                    List.of("user list", "acl list", "role list", "user group list", "quota list", "space rule list"))
                assertThat(secured.as("admin", list).succeeded().out()).as(list).doesNotContain("leaver");
        }
    }

    @Test
    void namesThatCannotLogInOrMatchAreRefusedAtEveryDoor() {
        secured.run("admin", "secret", List.of("user", "add", "svc:orders")).refused("colon");
        assertThat(console("Security/SetUser", "{'name':'alice ','password':'secret'}"))
                .contains("white space");
        assertThat(management("PUT", "users/svc:orders", "{'password':'secret','tags':''}"))
                .contains("colon");
        for (String command : List.of(
                "acl allow user:alice read --topic prices",
                "role grant viewer user:alice",
                "quota set --for-user User:alice producer_byte_rate=1000"))
            secured.as("admin", command).refused("can match nobody");
        secured.as("admin", "space rule allow meters/# --for-user user:alice").refused("a principal is");
        AclBinding mistyped = new AclBinding(
                new ResourcePattern(ResourceType.TOPIC, "prices", PatternType.LITERAL),
                new AccessControlEntry("user:alice", "*", AclOperation.READ, AclPermissionType.DENY));
        try (ClusterContents kafka = secured.kafka("admin")) {
            assertThatThrownBy(kafka.admin.createAcls(List.of(mistyped)).all()::get)
                    .hasCauseInstanceOf(InvalidRequestException.class);
        }
    }

    @Test
    void auditEventsSurviveAKillAndComeBackOnceByARestore() throws IOException {
        secured.addUser("witness");
        secured.node().kill9().restart();
        Eventually.holds(
                "the change is in the audit topic", ClusterContents.PATIENCE, () -> !eventsOfTheWitness(secured)
                        .isEmpty());
        String backup = folder.resolve("backup").toString();
        secured.run("admin", "", List.of("backup", backup)).succeeded();
        List<String> events = eventsOfTheWitness(secured);

        try (SecureNode restored = SecureNode.start(folder.resolve("second"))) {
            restored.run("admin", "", List.of("restore", backup)).succeeded();
            assertThat(eventsOfTheWitness(restored)).isEqualTo(events);

            for (String topic : restored.as("admin", "topic list --internal")
                    .succeeded()
                    .out()
                    .lines()
                    .skip(1)
                    .map(line -> line.split(" ")[0])
                    .toList())
                if (!topic.equals("__audit_log"))
                    restored.as("admin", "topic delete " + topic + " --client-id __admin_client")
                            .succeeded();
            restored.run("admin", "", List.of("restore", backup)).succeeded();
            assertThat(eventsOfTheWitness(restored)).isEqualTo(events);
        }
    }

    private static List<String> eventsOfTheWitness(SecureNode node) {
        return node.as("admin", "consume __audit_log --from-beginning")
                .out()
                .lines()
                .filter(event -> event.contains("witness"))
                .toList();
    }

    private static String console(String method, String json) {
        return curl("admin", "POST", secured.node().server() + "/console/api/" + method, json);
    }

    private static String management(String method, String path, String json) {
        return curl("admin", method, "127.0.0.1:" + MANAGEMENT_PORT + "/api/" + path, json);
    }

    /** Returns the body of the response. */
    private static String curl(String user, String method, String address, String json) {
        return Ran.of(new ProcessBuilder(
                        "/usr/bin/curl",
                        "-sS",
                        "--cacert",
                        secured.authority(),
                        "-u",
                        user + ":" + secured.password(user),
                        "-X",
                        method,
                        "-H",
                        "Content-Type: application/json",
                        "-d",
                        json.replace('\'', '"'),
                        "https://" + address))
                .succeeded()
                .out();
    }
}
