package akkord.system.monitor;

import akkord.system.RunningNode;
import akkord.system.security.SecuredSettings;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** Console and metrics over TLS, with passwords and ACLs. */
@Tag("faults")
@Execution(ExecutionMode.CONCURRENT)
class SecuredConsoleTest {

    @Test
    void aUserHasTheSameRightsAsAtAnyDoor(@TempDir Path folder) throws Exception {
        SecuredSettings secured = new SecuredSettings(folder);
        String settings = secured.option(
                "authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer",
                "super.users=User:admin");
        try (RunningNode node = RunningNode.start(folder.resolve("node"), settings);
                Admin admin = Admin.create(secured.admin(node.kafkaServer()))) {
            SecuredSettings.addUser(admin, "clerk", "secret-of-the-clerk");
            admin.createAcls(List.of(
                            clerkMay(AclOperation.READ, ResourceType.TOPIC, "sales"),
                            clerkMay(AclOperation.DESCRIBE, ResourceType.GROUP, "audit")))
                    .all()
                    .get();
            admin.createTopics(List.of(new NewTopic("sales", 1, (short) 1), new NewTopic("salaries", 1, (short) 1)))
                    .all()
                    .get();

            Browser.runs(
                    "secured.test.js",
                    node,
                    Map.of(
                            "CONSOLE",
                            "https://" + node.server(),
                            "NODE_EXTRA_CA_CERTS",
                            secured.authority().certificate().toString()));
        }
    }

    private static AclBinding clerkMay(AclOperation operation, ResourceType type, String name) {
        return new AclBinding(
                new ResourcePattern(type, name, PatternType.LITERAL),
                new AccessControlEntry("User:clerk", "*", operation, AclPermissionType.ALLOW));
    }
}
