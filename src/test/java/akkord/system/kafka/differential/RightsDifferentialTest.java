package akkord.system.kafka.differential;

import static org.assertj.core.api.Assertions.assertThat;

import akkord.protocol.security.Operation;
import akkord.system.Eventually;
import akkord.system.RunningNode;
import akkord.system.kafka.differential.GuardedBroker.Client;
import akkord.system.kafka.differential.GuardedBroker.Kind;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.resource.ResourceType;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Apache Kafka and Akkord deny the same requests with the same errors, whichever one right a client lacks or has. */
@Tag("faults")
class RightsDifferentialTest {
    @TempDir
    private Path folder;

    @Test
    void bothDenyTheSame() throws Exception {
        List<String> ofKafka = new ArrayList<>(GuardedBroker.SETTINGS);
        ofKafka.add("offsets.topic.num.partitions=1");
        // without this topic Kafka answers requests about share groups only after a long time
        for (String one : List.of("num.partitions", "replication.factor", "min.isr"))
            ofKafka.add("share.coordinator.state.topic." + one + "=1");
        try (ApacheKafka apache = ApacheKafka.start(folder.resolve("kafka"), ofKafka);
                RunningNode node = GuardedBroker.startNode(folder.resolve("akkord"));
                GuardedBroker kafka = new GuardedBroker(apache.port());
                GuardedBroker akkord = GuardedBroker.of(node)) {
            List<Kind> served = akkord.kinds();
            List<Kind> common = kafka.kinds().stream()
                    .filter(kind -> served.stream()
                            .anyMatch(ours -> ours.key() == kind.key() && ours.version() == kind.version()))
                    .toList();
            Map<String, Set<Errors>> expected = denials(kafka, common);
            List<String> differences = new ArrayList<>();
            denials(akkord, common).forEach((what, denied) -> {
                if (!denied.equals(expected.get(what)))
                    differences.add(what + ": " + denied + ", Kafka " + expected.get(what));
            });
            assertThat(expected.values())
                    .filteredOn(denied -> !denied.isEmpty())
                    .hasSizeGreaterThan(1000);
            assertThat(differences).isEmpty();
        }
    }

    private static Map<String, Set<Errors>> denials(GuardedBroker broker, List<Kind> kinds) throws Exception {
        SampleRequests samples = SampleRequests.about("orders", broker.create("orders"), "readers");
        // of a group that is not there, Kafka says that and nothing about topics
        Map.of(ApiKeys.OFFSET_COMMIT, 8, ApiKeys.ALTER_SHARE_GROUP_OFFSETS, 0)
                .forEach((key, version) -> Eventually.holds("a group is made by " + key, GuardedBroker.WITHIN, () -> {
                    GuardedBroker.ask(broker.root, samples, ApiKeys.FIND_COORDINATOR, 0);
                    ApiMessage answer = GuardedBroker.ask(broker.root, fitted(samples, key), key, version);
                    return GuardedBroker.errors(Peer.tree(answer, version.shortValue()))
                            .isEmpty();
                }));
        Map<String, Set<Errors>> denials = new TreeMap<>();
        clients(broker).forEach((rights, client) -> {
            for (Kind kind : kinds)
                if (kind.newest() || kind.version() == kind.key().oldestVersion())
                    denials.put(
                            kind.key().name + " " + kind.version() + " with " + rights,
                            GuardedBroker.denials(client.ask(fitted(samples, kind.key()), kind.key(), kind.version())));
        });
        return denials;
    }

    private static SampleRequests fitted(SampleRequests samples, ApiKeys key) {
        return switch (key) {
            case PRODUCE -> samples.with(Map.of("TransactionalId", SampleRequests.UNSAID));
            case DELETE_TOPICS -> samples.with(Map.of("topicName", "absent", "TimeoutMs", 30_000));
            case OFFSET_COMMIT, OFFSET_DELETE -> samples.with(Map.of("groupId", "committers", "MemberId", ""));
            case ALTER_SHARE_GROUP_OFFSETS, DELETE_SHARE_GROUP_OFFSETS -> samples.with(Map.of("groupId", "sharers"));
            // No members: their topics count only from an assignment at the broker's own time (see RightsTest).
            case SHARE_GROUP_DESCRIBE -> samples.with(Map.of("groupId", "sharers"));
            case SYNC_GROUP -> samples.with(Map.of("ProtocolType", "consumer", "ProtocolName", "range"));
            default -> samples;
        };
    }

    private static Map<String, Client> clients(GuardedBroker broker) throws Exception {
        Map<String, Client> clients = new LinkedHashMap<>();
        clients.put("nothing", broker.client());
        for (ResourceType type : GuardedBroker.TYPES)
            for (Operation each :
                    akkord.protocol.security.ResourceType.valueOf(type.name()).operations()) {
                AclOperation operation = AclOperation.fromCode(each.code());
                clients.put("only " + operation + " on " + type, broker.client().allow(operation, type, "*"));
                Client mighty = broker.client().deny(operation, type, "*");
                for (ResourceType any : GuardedBroker.TYPES) mighty.allow(AclOperation.ALL, any, "*");
                clients.put("all but " + operation + " on " + type, mighty);
            }
        return clients;
    }
}
