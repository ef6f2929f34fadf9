package akkord.system;

import static org.assertj.core.api.Assertions.assertThat;

import akkord.system.Copier.Library;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Other people's clients copy a topic, each record exactly once, while nodes are killed, frozen and cut off, and while they are
 * killed themselves.
 */
@Tag("faults")
@Isolated("three nodes and the programs of four libraries")
final class ExactlyOnceTest {

    private static final Logger LOG = LoggerFactory.getLogger(ExactlyOnceTest.class);
    private static final int NODES = 3;
    private static final int PARTITIONS = 3;
    private static final long PAUSE_NANOS = 20_000_000;
    private static final Duration COPIED_WITHIN = Duration.ofSeconds(120);

    private final long seed = Long.getLong("akkord.faults.seed", System.nanoTime());
    private final long seconds = Long.getLong("akkord.faults.seconds", 0);
    private final Random random = new Random(seed);

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    Path folder;

    private enum Fault {
        KILL,
        FREEZE,
        CUT_OFF,
        KILL_COPIERS
    }

    @Test
    void whatIsReadWrittenAndCommittedTogetherIsThereOnceWhateverFails() throws Exception {
        LOG.info("repeat with -Dakkord.faults.seed={}", seed);
        try (Lan lan = Lan.of(NODES);
                PromisedLoad load = new PromisedLoad(
                        new ReplicatedTopic(RunningCluster.on(lan, folder, NODES), PARTITIONS, NODES, 2),
                        PAUSE_NANOS)) {
            createCopies(load.topic.servers());
            List<Copier> copiers = copiers(load.topic);
            try {
                copiers.forEach(Copier::start);
                load.awaitProgress(PARTITIONS * 100);
                long end = System.nanoTime() + Duration.ofSeconds(seconds).toNanos();
                int strikes = 0;
                while (strikes < Fault.values().length || System.nanoTime() < end) {
                    strike(Fault.values()[strikes++ % Fault.values().length], lan, load, copiers);
                    load.awaitProgress(PARTITIONS * 100);
                }
                load.end();
                compare(load.topic);
            } finally {
                copiers.forEach(Copier::close);
            }
            load.endAndCompare();
        }
    }

    private static void createCopies(String servers) throws Exception {
        try (Admin admin = Admin.create(Map.of("bootstrap.servers", servers))) {
            admin.createTopics(Stream.of(Library.values())
                            .map(library -> new NewTopic(library.topic(), PARTITIONS, (short) NODES)
                                    .configs(Map.of("min.insync.replicas", "2")))
                            .toList())
                    .all()
                    .get();
        }
    }

    private List<Copier> copiers(ReplicatedTopic topic) {
        List<Copier> copiers = new ArrayList<>();
        for (Library library : Library.values())
            for (int number = 1; number <= library.copiers; number++)
                copiers.add(new Copier(library, topic.servers(), topic.topic, number, folder));
        return copiers;
    }

    private void strike(Fault fault, Lan lan, PromisedLoad load, List<Copier> copiers) {
        RunningNode node = load.topic.nodes.get(random.nextInt(NODES));
        load.strike(fault + " of node " + node.nodeId(), () -> {
            switch (fault) {
                case KILL -> {
                    node.kill9();
                    rest(500, 3_000);
                    node.begin();
                }
                case FREEZE -> {
                    RunningCluster.signal(node, "STOP");
                    rest(3_000, 5_000);
                    RunningCluster.signal(node, "CONT");
                }
                case CUT_OFF -> {
                    lan.isolate(node.nodeId());
                    rest(2_000, 5_000);
                    lan.heal();
                }
                case KILL_COPIERS -> {
                    copiers.forEach(Copier::kill9);
                    rest(0, 1_000);
                    copiers.forEach(Copier::start);
                }
            }
        });
    }

    private void rest(int millisMin, int millisMax) {
        Pause.of(Duration.ofMillis(millisMin + random.nextInt(millisMax - millisMin)));
    }

    private void compare(ReplicatedTopic topic) {
        Map<Integer, List<String>> written;
        try (CommittedReader original = new CommittedReader(topic.servers(), topic.topic, PARTITIONS)) {
            Eventually.holds("all is read", COPIED_WITHIN, () -> {
                original.read();
                return original.isAtEnd();
            });
            written = original.read();
        }
        int count = written.values().stream().mapToInt(List::size).sum();
        for (Library library : Library.values()) {
            try (CommittedReader copy = new CommittedReader(topic.servers(), library.topic(), PARTITIONS)) {
                Eventually.holds(library + " has copied " + count + " records", COPIED_WITHIN, () -> {
                    copy.read();
                    return copy.count() >= count;
                });
                assertThat(copy.read())
                        .as(() -> library + ", whose logs are in " + folder)
                        .isEqualTo(written);
            }
        }
    }
}
