package akkord.sharding.cli.group;

import akkord.protocol.grpc.v1.DescribeGroupRequest;
import akkord.protocol.grpc.v1.DescribeGroupResponse;
import akkord.protocol.grpc.v1.DescribeTopicRequest;
import akkord.protocol.grpc.v1.FetchMethods;
import akkord.protocol.grpc.v1.FetchRequest;
import akkord.protocol.grpc.v1.GroupOffset;
import akkord.protocol.grpc.v1.GroupsMethods;
import akkord.protocol.grpc.v1.NewGroupOffset;
import akkord.protocol.grpc.v1.PartitionDescription;
import akkord.protocol.grpc.v1.PartitionFetch;
import akkord.protocol.grpc.v1.PartitionRecords;
import akkord.protocol.grpc.v1.SetGroupOffsetsRequest;
import akkord.protocol.grpc.v1.Start;
import akkord.protocol.grpc.v1.TopicsMethods;
import akkord.sharding.cli.CommandFailedException;
import akkord.sharding.cli.NodeCommand;
import akkord.sharding.cli.PartitionEnds;
import akkord.sharding.cli.StartingPoint;
import akkord.sharding.cli.output.Table;
import akkord.sharding.client.AkkordClient;
import akkord.sharding.client.ServerRefusedException;
import io.grpc.Status;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code akkord group reset}. */
@Command(
        name = "reset",
        description = {
            "Set from where a group without members reads a topic next, in every partition.",
            "An offset outside of what a partition has is moved to the nearest that it has."
        },
        footer = {"", "Example:", "  akkord group reset billing orders --to earliest --dry-run"})
final class GroupResetCommand extends NodeCommand {

    @Parameters(index = "0", paramLabel = "GROUP", description = "The group's name.")
    private String group = "";

    @Parameters(index = "1", paramLabel = "TOPIC", description = "The topic's name.")
    private String topic = "";

    @ArgGroup(multiplicity = "1")
    private Target target = new Target();

    @Option(names = "--dry-run", description = "Only show what would be set.")
    private boolean dryRun;

    @Option(names = "--create", description = "Also for a group that does not exist yet.")
    private boolean create;

    /** One of these. */
    static final class Target {
        @Option(names = "--to", paramLabel = "earliest|latest|OFFSET", description = "The same for every partition.")
        private @Nullable String to;

        @Option(
                names = "--shift-by",
                paramLabel = "N",
                description = "N records on from where the group is; below zero: back.")
        private @Nullable Long shiftBy;

        @Option(
                names = "--time",
                paramLabel = "TIME",
                description = "The first record at or after: milliseconds since 1970, 2026-01-01T00:00:00Z, or how "
                        + "long ago (90s, 15m, 2h, 7d).")
        private @Nullable String time;
    }

    @Override
    public Integer call() throws InterruptedException {
        try (AkkordClient client = connection.open()) {
            DescribeGroupResponse described = describe(client);
            Map<Integer, Long> before = committed(described);
            SetGroupOffsetsRequest.Builder request =
                    SetGroupOffsetsRequest.newBuilder().setName(group).setIfRevision(described.getRevision());
            Table table = new Table("TOPIC", "PARTITION", "FROM", "TO");
            for (PartitionDescription partition : partitions(client)) {
                long offset = offset(client, partition, before.get(partition.getPartition()));
                request.addOffsets(NewGroupOffset.newBuilder()
                        .setTopic(topic)
                        .setPartition(partition.getPartition())
                        .setOffset(offset));
                Long from = before.get(partition.getPartition());
                table.row(topic, partition.getPartition(), from == null ? "none" : from, offset);
            }
            if (!dryRun) client.call(GroupsMethods.SET_OFFSETS, request.build());
            table.print(out());
        }
        return 0;
    }

    /** The group's committed offsets in this topic, by partition. */
    private Map<Integer, Long> committed(DescribeGroupResponse described) {
        Map<Integer, Long> offsets = new HashMap<>();
        for (GroupOffset offset : described.getOffsetsList())
            if (offset.getTopic().equals(topic)) offsets.put(offset.getPartition(), offset.getOffset());
        return offsets;
    }

    /** Empty if the group does not exist and --create is given. */
    private DescribeGroupResponse describe(AkkordClient client) throws InterruptedException {
        try {
            return client.call(
                    GroupsMethods.DESCRIBE,
                    DescribeGroupRequest.newBuilder().setName(group).build());
        } catch (ServerRefusedException none) {
            if (none.code() != Status.Code.NOT_FOUND) throw none;
            if (!create)
                throw new CommandFailedException("There is no group " + group
                        + ": look at 'akkord group list', or say --create to prepare a group that is yet to come.");
            return DescribeGroupResponse.getDefaultInstance();
        }
    }

    private List<PartitionDescription> partitions(AkkordClient client) throws InterruptedException {
        DescribeTopicRequest request =
                DescribeTopicRequest.newBuilder().setName(topic).build();
        List<PartitionDescription> known =
                client.call(TopicsMethods.DESCRIBE, request).getTopic().getPartitionsList();
        return new PartitionEnds(topic, client::at).of(client, known);
    }

    private long offset(AkkordClient client, PartitionDescription partition, @Nullable Long from)
            throws InterruptedException {
        long earliest = partition.getLogStartOffset();
        long latest = partition.getHighWatermark();
        String time = target.time;
        if (time != null) return atTime(client, partition.getPartition(), time);
        return Math.max(earliest, Math.min(latest, wanted(earliest, latest, from)));
    }

    /** The offset of the first record at or after the time; the end offset if there is none. */
    private long atTime(AkkordClient client, int partition, String time) throws InterruptedException {
        Start start = Start.newBuilder().setTimestampMs(millis(time)).build();
        FetchRequest request = FetchRequest.newBuilder()
                .addPartitions(PartitionFetch.newBuilder()
                        .setTopic(topic)
                        .setPartition(partition)
                        .setStart(start))
                .setMaxBytes(1)
                .setUntilEnd(true)
                .build();
        PartitionRecords found = client.call(FetchMethods.FETCH, request).getPartitions(0);
        if (found.hasError()) throw new CommandFailedException(found.getError().getMessage());
        return found.getRecordsCount() > 0 ? found.getRecords(0).getOffset() : found.getNextOffset();
    }

    private long millis(String time) {
        try {
            return StartingPoint.millis(time, System.currentTimeMillis());
        } catch (IllegalArgumentException wrong) {
            throw misuse(String.valueOf(wrong.getMessage()));
        }
    }

    private long wanted(long earliest, long latest, @Nullable Long from) {
        if (target.shiftBy != null) return (from == null ? earliest : from) + target.shiftBy;
        String to = target.to == null ? "" : target.to;
        if (to.equals("earliest")) return earliest;
        if (to.equals("latest")) return latest;
        if (to.matches("\\d{1,18}")) return Long.parseLong(to);
        throw misuse("--to is earliest, latest or an offset, not '" + to + "'.");
    }
}
