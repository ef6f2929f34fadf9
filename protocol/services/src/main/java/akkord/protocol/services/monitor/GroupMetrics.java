package akkord.protocol.services.monitor;

import akkord.protocol.group.GroupPhase;
import akkord.protocol.group.GroupType;
import akkord.protocol.grpc.v1.GroupLag;
import akkord.protocol.grpc.v1.GroupSummary;
import akkord.protocol.grpc.v1.ReadPosition;
import akkord.protocol.grpc.v1.TopicLag;
import akkord.protocol.metrics.Family;
import akkord.protocol.metrics.Metric;
import akkord.protocol.metrics.Metric.Kind;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.stream.Stream;

/** The lag of groups, under the names of kafka_exporter where that has one, and their number. */
final class GroupMetrics {

    private static final List<GroupPhase> COUNTED_PHASES = List.of(
            GroupPhase.EMPTY, GroupPhase.PREPARING_REBALANCE, GroupPhase.COMPLETING_REBALANCE, GroupPhase.STABLE);

    private record Row(List<String> labels, ReadPosition position) {}

    private GroupMetrics() {}

    static List<Family> of(List<GroupLag> groups) {
        List<Row> rows = new ArrayList<>();
        for (GroupLag group : groups)
            for (TopicLag topic : group.getTopicsList())
                for (ReadPosition at : topic.getPositionsList())
                    rows.add(new Row(
                            List.of(group.getGroup().getName(), at.getTopic(), Integer.toString(at.getPartition())),
                            at));
        List<Row> measured = Stream.concat(
                        rows.stream().filter(row -> row.position().hasEndOffset()),
                        groups.stream().flatMap(GroupMetrics::totals))
                .toList();
        String[] labels = {"consumergroup", "topic", "partition"};
        return List.of(
                Metric.named(Kind.GAUGE, "kafka_consumergroup_members", "Members of a group.", "consumergroup")
                        .over(groups, group -> List.of(group.getGroup().getName()), GroupLag::getMembers),
                Metric.named(Kind.GAUGE, "kafka_consumergroup_lag", "Offsets that are kept and not read.", labels)
                        .over(measured, Row::labels, row -> row.position().getLag()),
                Metric.named(
                                Kind.DECIMAL,
                                "akkord_consumergroup_lag_seconds",
                                "The age of the first batch that is not read.",
                                labels)
                        .over(measured, Row::labels, row -> row.position().getLagMs() / 1e3),
                Metric.named(Kind.GAUGE, "kafka_consumergroup_current_offset", "The committed offset.", labels)
                        .over(
                                rows.stream()
                                        .filter(row -> row.position().getOffset() != GroupLags.NO_COMMIT)
                                        .toList(),
                                Row::labels,
                                row -> row.position().getOffset()));
    }

    /** For a group whose positions were not kept. A sum that is known only in part would look like a recovery. */
    private static Stream<Row> totals(GroupLag group) {
        return group.getTopicsList().stream()
                .filter(topic -> topic.getPositionsCount() == 0 && topic.getUnknown() == 0)
                .map(topic -> new Row(
                        List.of(group.getGroup().getName(), topic.getTopic(), "all"),
                        ReadPosition.newBuilder()
                                .setLag(topic.getLag())
                                .setLagMs(topic.getLagMs())
                                .build()));
    }

    /** As in Kafka, these count the groups of the classic protocol only. */
    static List<Family> counts(List<GroupLag> groups) {
        List<String> states = groups.stream()
                .map(GroupLag::getGroup)
                .filter(group -> group.getType().equals(GroupType.CLASSIC.text()))
                .map(GroupSummary::getState)
                .toList();
        List<Family> families =
                new ArrayList<>(List.of(count("", "Classic groups that this node coordinates.", states.size())));
        for (GroupPhase phase : COUNTED_PHASES)
            families.add(
                    count(phase.text(), "Those of them in this state.", Collections.frequency(states, phase.text())));
        return families;
    }

    private static Family count(String state, String help, int groups) {
        return Metric.of(Kind.GAUGE, "kafka.coordinator.group:type=GroupMetadataManager,name=NumGroups" + state, help)
                .is(groups);
    }
}
