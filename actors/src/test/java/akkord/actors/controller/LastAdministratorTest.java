package akkord.actors.controller;

import static org.assertj.core.api.Assertions.assertThat;

import akkord.protocol.config.BrokerSettings;
import akkord.protocol.security.Account;
import akkord.protocol.security.Acl;
import akkord.protocol.security.Caller;
import akkord.protocol.security.Membership;
import akkord.protocol.security.Operation;
import akkord.protocol.security.PasswordHash;
import akkord.protocol.security.Requester;
import akkord.protocol.security.Resource;
import akkord.protocol.security.ResourcePattern;
import akkord.protocol.security.ResourceType;
import akkord.protocol.security.SecurityChange;
import akkord.protocol.security.SecurityImage;
import akkord.protocol.security.User;
import java.net.InetAddress;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class LastAdministratorTest {

    private static final User ROOT = User.withPassword("root", "secret");
    private static final User ANN = new User("ann", ROOT.credentials());

    private final LastAdministrator rule = new LastAdministrator(BrokerSettings.of(Map.of(
            "authorizer.class.name", "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
            "super.users", "User:root;User:CN=ops;User:removed-long-ago")));

    @Test
    void theOnlySuperUserWithAPasswordCannotRemoveItself() {
        SecurityImage image = image(List.of(ROOT, ANN));
        assertThat(isRefused(image, "root", removalOf("root"))).isTrue();
        assertThat(isRefused(image, "root", removalOf("ann"))).isFalse();
    }

    @Test
    void itCanOnceAnotherUserMayAlterTheCluster() {
        SecurityImage image = image(List.of(ROOT, ANN), alter("User:ann", Acl.Permission.ALLOW));
        assertThat(isRefused(image, "root", removalOf("root"))).isFalse();
        assertThat(isRefused(image, "root", SecurityChange.join(List.of(removalOf("root"), removalOf("ann")))))
                .isTrue();
    }

    @Test
    void anAdministratorWithACertificateCanRemoveTheLastOneWithAPassword() {
        assertThat(isRefused(image(List.of(ROOT)), "CN=ops", removalOf("root"))).isFalse();
    }

    @Test
    void ofTwoAdministratorsWhoRemoveEachOtherAtOnceOneStays() {
        SecurityImage both = image(List.of(ROOT, ANN), alter("User:ann", Acl.Permission.ALLOW));
        assertThat(rule.refusal(both.with(removalOf("root")), removalOf("ann"), requester("root", both)))
                .isPresent();
    }

    @Test
    void noLinkBetweenTheLastAdministratorAndItsRightCanBeRemovedOrDenied() {
        List<Acl> links = List.of(
                new Membership("User:ann", "Group:ops").toAcl(),
                new Membership("Group:ops", "Role:admins").toAcl(),
                alter("Role:admins", Acl.Permission.ALLOW));
        SecurityImage image = image(List.of(ANN), links.toArray(Acl[]::new));
        for (Acl link : links)
            assertThat(isRefused(image, "ann", SecurityChange.ofAcls(List.of(), List.of(link))))
                    .as("%s", link)
                    .isTrue();
        for (String denied : List.of("User:ann", "User:*", "Group:ops"))
            assertThat(isRefused(
                            image,
                            "ann",
                            SecurityChange.ofAcls(List.of(alter(denied, Acl.Permission.DENY)), List.of())))
                    .as(denied)
                    .isTrue();
    }

    @Test
    void theLastAdministratorByTagKeepsTheTagAndAPassword() {
        Account tagged = new Account(PasswordHash.NONE, List.of(Account.ADMINISTRATOR), Map.of());
        SecurityImage image = image(List.of(new User("ann", ANN.credentials(), tagged)));
        for (User changed :
                List.of(new User("ann", ANN.credentials(), Account.EMPTY), new User("ann", List.of(), tagged))) {
            SecurityChange change = SecurityChange.ofUsers(List.of(changed));
            assertThat(isRefused(image, "ann", change)).isTrue();
            assertThat(rule.refusal(image, change, null)).isPresent();
        }
    }

    @Test
    void withoutAnAuthorizerTheLastUserWhoCanLogInStays() {
        LastAdministrator open = new LastAdministrator(BrokerSettings.DEFAULTS);
        SecurityImage image = image(List.of(ANN));
        assertThat(open.refusal(image, removalOf("ann"), requester("ann", image)))
                .isPresent();
        assertThat(open.refusal(image, removalOf("ann"), requester("ANONYMOUS", image)))
                .isEmpty();
    }

    private boolean isRefused(SecurityImage image, String caller, SecurityChange change) {
        return rule.refusal(image, change, requester(caller, image)).isPresent();
    }

    private static Requester requester(String name, SecurityImage image) {
        return Requester.of(Caller.user(name, InetAddress.getLoopbackAddress()), image, false);
    }

    private static SecurityImage image(List<User> users, Acl... acls) {
        return SecurityImage.of(new SecurityChange(users, List.of(acls), List.of(), List.of()));
    }

    private static SecurityChange removalOf(String user) {
        return SecurityChange.ofUsers(List.of(new User(user, List.of())));
    }

    private static Acl alter(String principal, Acl.Permission permission) {
        return new Acl(
                ResourcePattern.literal(ResourceType.CLUSTER, Resource.CLUSTER.name()),
                principal,
                Acl.ANY_HOST,
                Operation.ALTER,
                permission);
    }
}
