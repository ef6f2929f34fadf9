package akkord.sharding.cli.mirror;

import akkord.protocol.grpc.v1.DescribeMirrorRequest;
import akkord.protocol.grpc.v1.MirrorDescription;
import akkord.protocol.grpc.v1.MirrorsMethods;
import akkord.protocol.grpc.v1.VerifyMirrorRequest;
import akkord.protocol.grpc.v1.VerifyMirrorResponse;
import akkord.sharding.cli.CommandFailedException;
import akkord.sharding.cli.NodeCommand;
import akkord.sharding.cli.output.Quantities;
import akkord.sharding.client.AkkordClient;
import akkord.sharding.client.ServerRefusedException;
import io.grpc.Status;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** {@code akkord mirror verify}. */
@Command(
        name = "verify",
        description = "Compare a mirror's topics with the source, record by record.",
        footer = {"", "The exit code is 1 if a partition differs.", "", "Example:", "  akkord mirror verify old"})
final class MirrorVerifyCommand extends NodeCommand {

    private static final Duration RETRY_AT_MOST = Duration.ofSeconds(30);
    private static final long PAUSE_MILLIS = 200;

    @Parameters(index = "0", paramLabel = "NAME", description = "The mirror's name.")
    private String name = "";

    @Parameters(
            index = "1..*",
            paramLabel = "TOPIC",
            description = "Only these topics (default: all, also the promoted ones).")
    private List<String> topics = new ArrayList<>();

    private long equal;
    private long compacted;
    private long lag;

    @Override
    public Integer call() throws InterruptedException {
        PrintWriter out = out();
        int partitions = 0;
        int differing = 0;
        try (AkkordClient client = connection.open()) {
            for (String topic : topics.isEmpty() ? allTopics(client) : topics)
                for (int partition = 0, count = 1; partition < count; partition++) {
                    VerifyMirrorResponse last = verify(client, topic, partition);
                    count = last.getPartitions();
                    partitions++;
                    if (last.getDifference().isEmpty()) continue;
                    differing++;
                    out.println(topic + "-" + partition + " differs: " + last.getDifference());
                }
        }
        if (differing > 0)
            throw new CommandFailedException(
                    differing + " of " + Quantities.count(partitions, "partition") + " are not the source's.");
        out.println("No difference: " + Quantities.count(equal, "record") + " in "
                + Quantities.count(partitions, "partition") + " are the source's.");
        if (compacted > 0)
            out.println(
                    "Of compacted topics, " + Quantities.count(compacted, "record") + " are left on one side only.");
        if (lag > 0) out.println("Not copied yet: " + Quantities.count(lag, "record") + ".");
        return 0;
    }

    private Collection<String> allTopics(AkkordClient client) throws InterruptedException {
        MirrorDescription mirror = client.call(
                MirrorsMethods.DESCRIBE,
                DescribeMirrorRequest.newBuilder().setName(name).build(),
                MirrorCommand.ANSWER_WITHIN);
        Set<String> all = new TreeSet<>(mirror.getPromotedTopicsList());
        mirror.getPartitionsList().forEach(partition -> all.add(partition.getTopic()));
        return all;
    }

    private VerifyMirrorResponse verify(AkkordClient client, String topic, int partition) throws InterruptedException {
        VerifyMirrorRequest.Builder request =
                VerifyMirrorRequest.newBuilder().setName(name).setTopic(topic).setPartition(partition);
        while (true) {
            VerifyMirrorResponse response = callWithRetries(client, request.build());
            equal += response.getEqualRecords();
            compacted += response.getCompactedRecords();
            if (response.getDone()) {
                lag += response.getLagRecords();
                return response;
            }
            request.setFromOffset(response.getNextOffset()).setBelowOffset(response.getBelowOffset());
        }
    }

    /** A long comparison outlasts changes of leader on both sides. */
    private static VerifyMirrorResponse callWithRetries(AkkordClient client, VerifyMirrorRequest request)
            throws InterruptedException {
        long deadlineNanos = System.nanoTime() + RETRY_AT_MOST.toNanos();
        while (true) {
            try {
                return client.call(MirrorsMethods.VERIFY, request, MirrorCommand.ANSWER_WITHIN);
            } catch (ServerRefusedException refused) {
                if (refused.code() != Status.Code.UNAVAILABLE || System.nanoTime() - deadlineNanos > 0) throw refused;
            }
            Thread.sleep(PAUSE_MILLIS);
        }
    }
}
