package akkord.protocol.security.authorization;

import static akkord.protocol.security.Operation.READ;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import akkord.protocol.config.BrokerSettings;
import akkord.protocol.config.TopicName;
import akkord.protocol.domain.TopicId;
import akkord.protocol.metadata.TopicImage;
import akkord.protocol.security.Acl;
import akkord.protocol.security.AclSubject;
import akkord.protocol.security.Acls;
import akkord.protocol.security.Authorizer;
import akkord.protocol.security.Caller;
import akkord.protocol.security.Hosts;
import akkord.protocol.security.Operation;
import akkord.protocol.security.Resource;
import akkord.protocol.security.ResourcePattern;
import akkord.protocol.security.ResourceType;
import akkord.protocol.security.Rights;
import java.net.InetAddress;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class AclAuthorizerTest {
    private static final Resource ORDERS = Resource.topic("orders");

    private Acls acls = Acls.NONE;
    private final Authorizer authorizer = new AclAuthorizer(BrokerSettings.DEFAULTS, () -> acls);

    @ParameterizedTest
    @CsvSource({
        "10.0.0.0/8, 10.255.3.4, true",
        "10.0.0.0/9, 10.128.0.0, false",
        "10.0.0.1/32, 10.0.0.1, true",
        "0.0.0.0/0, 200.1.1.1, true",
        "0.0.0.0/0, ::1, false",
        "10.0.0.1/33, 10.0.0.1, false",
        "2001:db8::/32, 2001:db8:1::7, true",
        "2001:db8::/32, 2001:db9::7, false",
        "::1, ::1, true",
        "localhost, 127.0.0.1, false"
    })
    void aHostIsAnAddressInAnySpellingOrANetwork(String host, String from, boolean covered) {
        allowFrom(host);
        assertThat(alice(from).allows(READ, ORDERS)).isEqualTo(covered);
    }

    @Test
    void theWildcardCoversNamesThatBeginWithIt() {
        acls = acls.with(
                List.of(new Acl(
                        ResourcePattern.literal(ResourceType.GROUP, "*"),
                        "User:alice",
                        "*",
                        READ,
                        Acl.Permission.ALLOW)),
                List.of());
        assertThat(alice("127.0.0.1").allows(READ, Resource.group("*a"))).isTrue();
    }

    @Test
    void allTopicsAreAllowedByTheWildcardAloneAndOnlyWithoutADenial() {
        Rights alice = alice("127.0.0.1");
        add(ResourcePattern.prefix(ResourceType.TOPIC, "*"), Acl.Permission.ALLOW);
        assertThat(alice.allowsAll(READ, ResourceType.TOPIC)).isFalse();
        add(ResourcePattern.literal(ResourceType.TOPIC, "*"), Acl.Permission.ALLOW);
        add(ResourcePattern.prefix(ResourceType.GROUP, "pay"), Acl.Permission.DENY);
        assertThat(alice.allowsAll(READ, ResourceType.TOPIC)).isTrue();
        add(ResourcePattern.prefix(ResourceType.TOPIC, "pay"), Acl.Permission.DENY);
        assertThat(alice.allowsAll(READ, ResourceType.TOPIC)).isFalse();
    }

    @ParameterizedTest
    @CsvSource({"__mqtt_state", "__mqtt_retained", "mqtt--share-g-jobs---9c0f92d762727e8764699664", "__dlq_jobs"})
    void aTopicWithTheRecordsOfOthersNeedsAnAclThatNamesItOrAlterOnTheCluster(String topic) {
        Resource state = Resource.topic(topic);
        ResourcePattern cluster = ResourcePattern.literal(ResourceType.CLUSTER, Resource.CLUSTER.name());
        List<Acl> alter = List.of(new Acl(cluster, "User:alice", "*", Operation.ALTER, Acl.Permission.ALLOW));
        Rights alice = alice("127.0.0.1");
        acls = acls.with(alter, List.of());
        assertThat(new AclSubject("User:bob", "127.0.0.1", true).may(READ, state, acls))
                .isFalse();

        add(ResourcePattern.literal(ResourceType.TOPIC, "*"), Acl.Permission.ALLOW);
        add(ResourcePattern.prefix(ResourceType.TOPIC, "_"), Acl.Permission.ALLOW);
        assertThat(alice.allows(READ, state)).isTrue();
        acls = acls.with(List.of(), alter);
        assertThat(alice.allows(READ, state)).isFalse();
        add(ResourcePattern.literal(ResourceType.TOPIC, topic), Acl.Permission.ALLOW);
        assertThat(alice.allows(READ, state)).isTrue();
    }

    @Test
    void aclsOpenTheTopicOfLiveQueriesOnlyIfAUserCreatedItInAnEarlierVersion() {
        Resource topic = Resource.topic(TopicName.LIVE_QUERIES);
        Caller alice = new Caller("User:alice", InetAddress.getLoopbackAddress(), false);
        Rights upgraded = new AclAuthorizer(
                        BrokerSettings.DEFAULTS,
                        () -> acls,
                        name -> Optional.of(new TopicImage(name, TopicId.ZERO, false, Map.of(), List.of())))
                .rights(alice, "test");
        assertThat(upgraded.authorize(READ, topic)).isFalse();

        add(ResourcePattern.literal(ResourceType.TOPIC, "*"), Acl.Permission.ALLOW);

        assertThat(upgraded.authorize(READ, topic)).isTrue();
        assertThat(authorizer.rights(alice, "test").authorize(READ, topic)).isFalse();
    }

    private void add(ResourcePattern pattern, Acl.Permission permission) {
        acls = acls.with(List.of(new Acl(pattern, "User:alice", "*", READ, permission)), List.of());
    }

    @Test
    void rightsThatAreKeptFollowTheAcls() {
        allowFrom("*");
        Rights kept = alice("127.0.0.1");
        assertThat(kept.authorize(READ, ORDERS)).isTrue();
        acls = Acls.NONE;
        assertThat(kept.authorize(READ, ORDERS)).isFalse();
    }

    @Test
    void aNameCannotForgeAnAuditLine() {
        assertThat(AuditLog.line(
                        Caller.user("a\" b", Hosts.address("127.0.0.1")),
                        "JoinGroup",
                        READ,
                        Resource.group("g\nallowed")))
                .isEqualTo(
                        "principal=\"User:a\\\" b\" host=127.0.0.1 request=JoinGroup operation=READ resource=GROUP name=\"g\\x0aallowed\"");
    }

    @Test
    void settingsThatWouldNotDoWhatTheySayAreRefused() {
        assertThatThrownBy(() -> BrokerSettings.of(Map.of("authorizer.class.name", "com.example.Own")))
                .hasMessageContaining("StandardAuthorizer");
        assertThatThrownBy(() -> BrokerSettings.of(Map.of("super.users", "admin")))
                .hasMessageContaining("User:alice");
    }

    private void allowFrom(String host) {
        acls = acls.with(
                List.of(new Acl(
                        ResourcePattern.literal(ResourceType.TOPIC, "orders"),
                        "User:alice",
                        host,
                        READ,
                        Acl.Permission.ALLOW)),
                List.of());
    }

    private Rights alice(String from) {
        return authorizer.rights(Caller.user("alice", Hosts.address(from)), "test");
    }
}
