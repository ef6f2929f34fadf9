package akkord.system;

import static org.assertj.core.api.Assertions.assertThat;

import akkord.system.kafka.Debian;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** Three racks that are 30 ms apart, each with one node or, with {@code -Dakkord.racks.nodes=6}, with two. */
@Tag("faults")
final class RacksTest {

    private static final int NODES = Integer.getInteger("akkord.racks.nodes", 3);
    private static final int PARTITIONS = 6;
    private static final long PAUSE_NANOS = 2_000_000;
    private static final String[] SETTINGS = {
        "-Dbroker.replica.selector.class=org.apache.kafka.common.replica.RackAwareReplicaSelector",
        "-Dakka.cluster.split-brain-resolver.stable-after=120s"
    };

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    Path folder;

    @Test
    void consumersReadInTheirRackAndNothingIsLostWithARack() throws Exception {
        Debian.needs("python3", "/usr/bin/python3");
        try (Lan lan = Lan.of(NODES, Duration.ofMillis(30));
                PromisedLoad load = new PromisedLoad(
                        new ReplicatedTopic(
                                RunningCluster.inThreeRacks(lan, folder, NODES, SETTINGS), PARTITIONS, 3, 2),
                        PAUSE_NANOS)) {
            int controller = load.topic.controller();
            String lost = RunningCluster.rackOf(controller);
            String kept = RunningCluster.rackOf(controller + 1);
            PromiseReader inLost = load.readerIn(lost);
            PromiseReader inKept = load.readerIn(kept);
            load.awaitProgress(1_000);
            awaitReadingInRack(inLost, lost);
            awaitReadingInRack(inKept, kept);

            load.strike(lost + " is cut off", () -> {
                // Clients still reach the rack, so its followers must send their consumer away.
                for (int inside : nodesOf(lost))
                    for (int outside = 1; outside <= NODES; outside++)
                        if (!nodesOf(lost).contains(outside)) lan.cutBothWays(inside, outside);
                load.awaitProgress(2_000);
                awaitMoreRecords(inLost);
                awaitReadingInRack(inKept, kept);

                nodesOf(lost).forEach(node -> load.topic.node(node).close());
                load.awaitProgress(1_000);
                awaitMoreRecords(inLost);
                lan.heal();
            });
            load.endAndCompare();
        }
    }

    private static List<Integer> nodesOf(String rack) {
        return IntStream.rangeClosed(1, NODES)
                .filter(node -> RunningCluster.rackOf(node).equals(rack))
                .boxed()
                .toList();
    }

    private static void awaitReadingInRack(PromiseReader reader, String rack) {
        Eventually.holds("a consumer is sent to a follower", ReplicatedTopic.HEALED_WITHIN, () -> !reader.followers()
                .isEmpty());
        awaitMoreRecords(reader);
        assertThat(reader.followers()).isSubsetOf(nodesOf(rack));
    }

    private static void awaitMoreRecords(PromiseReader reader) {
        long[] before = IntStream.range(0, PARTITIONS).mapToLong(reader::next).toArray();
        Eventually.holds(
                "more records of each partition", ReplicatedTopic.HEALED_WITHIN, () -> IntStream.range(0, PARTITIONS)
                        .allMatch(partition -> reader.next(partition) > before[partition] + 50));
    }
}
