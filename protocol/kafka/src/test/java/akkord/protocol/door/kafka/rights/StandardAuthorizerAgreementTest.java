package akkord.protocol.door.kafka.rights;

import static akkord.protocol.security.Operation.ALTER;
import static akkord.protocol.security.Operation.ALTER_CONFIGS;
import static akkord.protocol.security.Operation.CREATE;
import static akkord.protocol.security.Operation.DELETE;
import static akkord.protocol.security.Operation.DESCRIBE;
import static akkord.protocol.security.Operation.DESCRIBE_CONFIGS;
import static akkord.protocol.security.Operation.READ;
import static akkord.protocol.security.Operation.WRITE;
import static org.assertj.core.api.Assertions.assertThat;

import akkord.protocol.config.BrokerSettings;
import akkord.protocol.door.kafka.FaultyNode;
import akkord.protocol.security.Acl;
import akkord.protocol.security.AclFilter;
import akkord.protocol.security.Acls;
import akkord.protocol.security.Authorizer;
import akkord.protocol.security.Caller;
import akkord.protocol.security.Hosts;
import akkord.protocol.security.Operation;
import akkord.protocol.security.Resource;
import akkord.protocol.security.ResourcePattern;
import akkord.protocol.security.ResourceType;
import akkord.protocol.security.Rights;
import akkord.protocol.security.authorization.AclAuthorizer;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.acl.AccessControlEntryFilter;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.metrics.Metrics;
import org.apache.kafka.common.metrics.internals.PluginMetricsImpl;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePatternFilter;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.apache.kafka.metadata.authorizer.StandardAcl;
import org.apache.kafka.metadata.authorizer.StandardAuthorizer;
import org.apache.kafka.server.authorizer.Action;
import org.apache.kafka.server.authorizer.AuthorizableRequestContext;
import org.apache.kafka.server.authorizer.AuthorizationResult;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Made-up ACLs come and go at Akkord's authorizer and at Kafka's, and both are asked the same. */
@Tag("slow")
class StandardAuthorizerAgreementTest {
    private static final int HISTORIES = 300;
    private static final int CHANGES = 30;
    private static final int QUESTIONS = 20;

    /** Without longer names that begin with *: Kafka's wildcard misses those, and ours is meant to cover them. */
    private static final List<String> NAMES = List.of("a", "ab", "abc", "abd", "b", "ba", "*", "a*");

    private static final List<String> USERS = List.of("alice", "bob", "root", "carol");
    private static final List<String> PRINCIPALS =
            List.of("User:alice", "User:bob", "User:root", "User:*", "Group:alice", "Group:*");
    private static final List<String> ADDRESSES = List.of("127.0.0.1", "127.0.1.2", "0:0:0:0:0:0:0:1");
    private static final List<String> HOSTS =
            List.of("*", "*", "*", "127.0.0.1", "127.0.1.2", "0:0:0:0:0:0:0:1", "localhost");
    private static final List<ResourceType> TYPES = List.of(ResourceType.TOPIC, ResourceType.TOPIC, ResourceType.GROUP);
    private static final List<Operation> WANTED =
            List.of(READ, WRITE, CREATE, DELETE, ALTER, DESCRIBE, DESCRIBE_CONFIGS, ALTER_CONFIGS);

    private final long seed = Long.getLong("seed", System.nanoTime());
    private final Random random = new Random(seed);
    private final Map<Acl, Uuid> present = new LinkedHashMap<>();
    private Acls acls = Acls.NONE;
    private int allowed;

    @Test
    void bothDecideAndListAlike() throws IOException {
        for (int history = 0; history < HISTORIES; history++) {
            Map<String, String> settings = Map.of(
                    "super.users",
                    "User:root; User:CN=x,O=y",
                    "allow.everyone.if.no.acl.found",
                    "" + random.nextBoolean());
            try (StandardAuthorizer kafka = new StandardAuthorizer();
                    Metrics metrics = new Metrics()) {
                kafka.configure(settings);
                kafka.withPluginMetrics(new PluginMetricsImpl(metrics, Map.of()));
                kafka.completeInitialLoad();
                run(new AclAuthorizer(BrokerSettings.of(settings), () -> acls), kafka);
            }
        }
        assertThat((double) allowed / (HISTORIES * CHANGES * QUESTIONS))
                .as("the share of what is allowed")
                .isBetween(0.3, 0.7);
    }

    private void run(Authorizer ours, StandardAuthorizer kafka) {
        acls = Acls.NONE;
        present.clear();
        for (int change = 0; change < CHANGES; change++) {
            change(kafka);
            for (int question = 0; question < QUESTIONS; question++) ask(ours, kafka, question == 0);
            list(kafka);
        }
    }

    private void change(StandardAuthorizer kafka) {
        Acl acl = !present.isEmpty() && random.nextInt(4) == 0
                ? any(List.copyOf(present.keySet()))
                : new Acl(
                        new ResourcePattern(any(TYPES), any(NAMES), random.nextBoolean()),
                        any(PRINCIPALS),
                        any(HOSTS),
                        random.nextInt(4) == 0 ? Operation.ALL : any(WANTED),
                        random.nextInt(3) == 0 ? Acl.Permission.DENY : Acl.Permission.ALLOW);
        if (present.containsKey(acl)) {
            kafka.removeAcl(present.remove(acl));
            acls = acls.with(List.of(), List.of(acl));
        } else {
            present.put(acl, Uuid.randomUuid());
            kafka.addAcl(present.get(acl), kafkas(acl));
            acls = acls.with(List.of(acl), List.of());
        }
    }

    private void ask(Authorizer ours, StandardAuthorizer kafka, boolean alsoForAnyTopic) {
        Caller caller = Caller.user(any(USERS), Hosts.address(any(ADDRESSES)));
        Operation operation = any(WANTED);
        Resource resource = new Resource(any(TYPES), any(NAMES));
        AuthorizableRequestContext context = FaultyNode.as(
                AuthorizableRequestContext.class,
                Map.of(
                        "principal",
                        new KafkaPrincipal("User", caller.name()),
                        "clientAddress",
                        caller.address(),
                        "requestType",
                        0));
        var named = new org.apache.kafka.common.resource.ResourcePattern(
                kafkas(resource.type()), resource.name(), PatternType.LITERAL);
        Action action = new Action(AclOperation.fromCode(operation.code()), named, 1, false, false);
        boolean expected = kafka.authorize(context, List.of(action)).get(0) == AuthorizationResult.ALLOWED;
        Rights rights = ours.rights(caller, "test");
        assertThat(rights.allows(operation, resource))
                .as("-Dseed=%d: %s, %s on %s under %s", seed, caller, operation, resource, present.keySet())
                .isEqualTo(expected);
        if (expected) allowed++;
        if (alsoForAnyTopic)
            assertThat(rights.allowsAny(WRITE, ResourceType.TOPIC))
                    .as("-Dseed=%d: %s on any topic under %s", seed, caller, present.keySet())
                    .isEqualTo(kafka.authorizeByResourceType(context, AclOperation.WRITE, kafkas(ResourceType.TOPIC))
                            == AuthorizationResult.ALLOWED);
    }

    private void list(StandardAuthorizer kafka) {
        AclFilter filter = new AclFilter(
                maybe(TYPES),
                maybe(NAMES),
                any(List.of(AclFilter.Patterns.values())),
                maybe(PRINCIPALS),
                maybe(HOSTS),
                maybe(WANTED),
                maybe(List.of(Acl.Permission.values())));
        AclBindingFilter same = new AclBindingFilter(
                new ResourcePatternFilter(
                        kafkas(filter.type()), filter.name(), PatternType.valueOf(name(filter.patterns()))),
                new AccessControlEntryFilter(
                        filter.principal(),
                        filter.host(),
                        AclOperation.valueOf(name(filter.operation())),
                        AclPermissionType.valueOf(name(filter.permission()))));
        assertThat(acls.matching(filter).stream().map(acl -> kafkas(acl).toBinding()))
                .as("-Dseed=%d: %s", seed, filter)
                .containsExactlyInAnyOrderElementsOf(kafka.acls(same));
    }

    private static StandardAcl kafkas(Acl acl) {
        ResourcePattern pattern = acl.pattern();
        return new StandardAcl(
                kafkas(pattern.type()),
                pattern.name(),
                pattern.prefixed() ? PatternType.PREFIXED : PatternType.LITERAL,
                acl.principal(),
                acl.host(),
                AclOperation.valueOf(name(acl.operation())),
                AclPermissionType.valueOf(name(acl.permission())));
    }

    private static org.apache.kafka.common.resource.ResourceType kafkas(ResourceType type) {
        return org.apache.kafka.common.resource.ResourceType.valueOf(name(type));
    }

    private static String name(Enum<?> constant) {
        return constant == null ? "ANY" : constant.name();
    }

    private <T> T any(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }

    private <T> T maybe(List<T> choices) {
        return random.nextInt(3) == 0 ? any(choices) : null;
    }
}
