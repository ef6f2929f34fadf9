package akkord.layering;

import static org.assertj.core.api.Assertions.assertThat;

import akkord.protocol.config.TopicName;
import akkord.protocol.metadata.InternalTopics;
import akkord.protocol.metadata.MetadataImage;
import akkord.protocol.security.SecurityImage;
import akkord.sharding.backup.StateKind;
import com.tngtech.archunit.core.domain.JavaClass;
import java.lang.reflect.Modifier;
import java.lang.reflect.RecordComponent;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Finds the places where a cluster stores state: the actors that write to the journal, the parts of the metadata, and the internal
 * topics. Each needs a {@link StateKind}, which all three recoveries use, or a reason why another cluster does not need it.
 */
@Tag("archunit")
class RecoveredStateTest {

    private static final Map<StateKind, List<String>> RECOVERED = Map.ofEntries(
            Map.entry(StateKind.SCHEMAS, List.of("PersistentRegistry")),
            Map.entry(StateKind.SETTINGS, List.of("image.nodeConfig")),
            Map.entry(StateKind.TOPICS, List.of("image.topics", "CatalogKeeper", "TableKeeper", "__dlq_", "__errors_")),
            Map.entry(
                    StateKind.GROUPS,
                    List.of("GroupCoordinator", "GroupDirectory", "ShareKeeper", "image.groupConfig")),
            Map.entry(StateKind.EXCHANGES, List.of("PersistentTopology", "security.policies")),
            Map.entry(StateKind.QUEUES, List.of("QueueKeeper")),
            Map.entry(StateKind.MQTT, List.of("__mqtt_state", "__mqtt_retained")),
            Map.entry(StateKind.MIRRORS, List.of("image.mirrors")),
            Map.entry(StateKind.LIVE_QUERIES, List.of("__live_queries")),
            Map.entry(StateKind.AUDIT, List.of("__audit_log")),
            Map.entry(StateKind.SECURITY, List.of("security.users", "security.acls", "security.quotas")));

    private static final Map<String, List<String>> NOT_NEEDED = Map.of(
            "its parts are listed",
            List.of("Controller", "image.security"),
            "it describes the lost cluster itself",
            List.of("image.version", "image.clusterId", "image.controllerNode", "image.nodes"),
            "it knows topics and queues by their ids, and recovered ones have new ids",
            List.of("CopyLedger"),
            "it is derived",
            List.of("image.topicNames"),
            "open transactions are aborted, and producers start anew",
            List.of("TransactionCoordinator", "TransactionDirectory"));

    @Test
    void everyStoredStateIsRecoveredOrHasAReasonNotToBe() throws IllegalAccessException {
        Set<String> stored = new TreeSet<>();
        for (JavaClass type : LayeringTest.OURS)
            if (type.getMethodCallsFromSelf().stream()
                    .anyMatch(call -> call.getTargetOwner().getSimpleName().equals("PersistenceId")
                            && call.getName().startsWith("of"))) stored.add(type.getSimpleName());
        for (RecordComponent part : MetadataImage.class.getRecordComponents()) stored.add("image." + part.getName());
        for (var part : SecurityImage.class.getDeclaredFields())
            if (!Modifier.isStatic(part.getModifiers())) stored.add("security." + part.getName());
        for (var constant : TopicName.class.getFields())
            if (constant.get(null) instanceof String name && InternalTopics.mayInclude(name)) stored.add(name);

        assertThat(RECOVERED).containsOnlyKeys(StateKind.values());
        assertThat(stored)
                .as("new stored state needs a row in StateKind, a case in WholeRecoveryTest, and an entry here")
                .containsExactlyInAnyOrderElementsOf(
                        Stream.concat(RECOVERED.values().stream(), NOT_NEEDED.values().stream())
                                .flatMap(List::stream)
                                .toList());
    }
}
