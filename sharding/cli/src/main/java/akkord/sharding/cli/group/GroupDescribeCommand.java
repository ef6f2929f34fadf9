package akkord.sharding.cli.group;

import akkord.protocol.domain.TopicPartition;
import akkord.protocol.grpc.v1.DescribeGroupRequest;
import akkord.protocol.grpc.v1.DescribeGroupResponse;
import akkord.protocol.grpc.v1.DescribeTopicRequest;
import akkord.protocol.grpc.v1.GroupMember;
import akkord.protocol.grpc.v1.GroupOffset;
import akkord.protocol.grpc.v1.GroupsMethods;
import akkord.protocol.grpc.v1.MemberPartition;
import akkord.protocol.grpc.v1.PartitionDescription;
import akkord.protocol.grpc.v1.TopicsMethods;
import akkord.sharding.cli.CommandFailedException;
import akkord.sharding.cli.PartitionEnds;
import akkord.sharding.cli.ReportCommand;
import akkord.sharding.cli.output.MessageJson;
import akkord.sharding.cli.output.Table;
import akkord.sharding.client.AkkordClient;
import akkord.sharding.client.ServerRefusedException;
import java.io.PrintWriter;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** {@code akkord group describe}. */
@Command(
        name = "describe",
        description = {
            "Show a group's members, who of them reads which partition, and how far it has come there.",
            "Where a partition ends, and so how far the group lags behind, is asked of the node that leads it."
        },
        footer = {"", "Example:", "  akkord group describe billing"})
final class GroupDescribeCommand extends ReportCommand {

    /** The types of groups whose generations are called epochs. */
    private static final Set<String> EPOCHS = Set.of("consumer", "share", "streams");

    private static final Comparator<TopicPartition> ORDER =
            Comparator.comparing(TopicPartition::topic).thenComparing(TopicPartition::partition);

    @Parameters(paramLabel = "GROUP", description = "The group's name.")
    private String name = "";

    @Override
    public Integer call() throws InterruptedException {
        DescribeGroupRequest request =
                DescribeGroupRequest.newBuilder().setName(name).build();
        try (AkkordClient client = connection.open()) {
            DescribeGroupResponse group = client.call(GroupsMethods.DESCRIBE, request);
            PrintWriter out = out();
            if (isJson()) out.println(MessageJson.of(group));
            else print(group, logs(client, group), out);
        }
        return 0;
    }

    /** @param start 0 if it was not asked for, because the group has committed in all partitions of the topic */
    private record Log(long start, long end) {}

    /** Partitions whose leader does not report its log are missing. */
    private Map<TopicPartition, Log> logs(AkkordClient client, DescribeGroupResponse group)
            throws InterruptedException {
        Map<TopicPartition, Log> logs = new HashMap<>();
        Set<String> elsewhere = new TreeSet<>();
        for (GroupOffset offset : group.getOffsetsList()) {
            if (offset.hasEndOffset())
                logs.put(
                        new TopicPartition(offset.getTopic(), offset.getPartition()),
                        new Log(0, offset.getEndOffset()));
            else elsewhere.add(offset.getTopic());
        }
        for (TopicPartition partition : readers(group).keySet())
            if (!logs.containsKey(partition)) elsewhere.add(partition.topic());
        for (String topic : elsewhere) {
            try {
                DescribeTopicRequest request =
                        DescribeTopicRequest.newBuilder().setName(topic).build();
                List<PartitionDescription> known =
                        client.call(TopicsMethods.DESCRIBE, request).getTopic().getPartitionsList();
                for (PartitionDescription partition : new PartitionEnds(topic, client::at).of(client, known))
                    logs.put(
                            new TopicPartition(topic, partition.getPartition()),
                            new Log(partition.getLogStartOffset(), partition.getHighWatermark()));
            } catch (ServerRefusedException | CommandFailedException unknown) {
                err().println("The end of topic " + topic + " is not known: " + unknown.getMessage());
            }
        }
        return logs;
    }

    private static void print(DescribeGroupResponse group, Map<TopicPartition, Log> logs, PrintWriter out) {
        String counted = EPOCHS.contains(group.getGroup().getType()) ? ", epoch " : ", generation ";
        out.println(
                "group " + group.getGroup().getName() + ", " + group.getGroup().getState() + counted
                        + group.getGeneration() + (group.getProtocol().isEmpty() ? "" : ", " + group.getProtocol()));
        if (group.getMembersCount() > 0) {
            Table members = new Table("MEMBER", "INSTANCE", "CLIENT", "HOST");
            for (GroupMember member : group.getMembersList())
                members.row(member.getId(), member.getInstanceId(), member.getClientId(), member.getHost());
            members.print(out);
        }
        Map<TopicPartition, String> readers = readers(group);
        Map<TopicPartition, GroupOffset> offsets = new TreeMap<>(ORDER);
        readers.keySet().forEach(partition -> offsets.put(partition, GroupOffset.getDefaultInstance()));
        for (GroupOffset offset : group.getOffsetsList())
            offsets.put(new TopicPartition(offset.getTopic(), offset.getPartition()), offset);
        if (offsets.isEmpty()) return;
        out.println();
        Table table = new Table("TOPIC", "PARTITION", "OFFSET", "END", "LAG", "READ BY");
        offsets.forEach((partition, offset) -> {
            Log log = logs.get(partition);
            boolean isCommitted = !offset.getTopic().isEmpty();
            table.row(
                    partition.topic(),
                    partition.partition(),
                    isCommitted ? offset.getOffset() : "none",
                    log == null ? "?" : log.end(),
                    log == null
                            ? "?"
                            : Math.max(
                                    0, log.end() - (isCommitted ? offset.getOffset() + offset.getDone() : log.start())),
                    readers.getOrDefault(partition, "nobody"));
        });
        table.print(out);
    }

    /** The member ids by partition. In a share group a partition may have several. */
    private static Map<TopicPartition, String> readers(DescribeGroupResponse group) {
        Map<TopicPartition, String> readers = new HashMap<>();
        for (GroupMember member : group.getMembersList())
            for (MemberPartition read : member.getPartitionsList())
                readers.merge(
                        new TopicPartition(read.getTopic(), read.getPartition()),
                        member.getId(),
                        (first, next) -> first + ", " + next);
        return readers;
    }
}
