package akkord.persistence.log;

import static akkord.persistence.log.ProducerBatches.batch;
import static akkord.persistence.log.ProducerBatches.inTransaction;
import static akkord.persistence.log.ProducerBatches.marker;
import static org.assertj.core.api.Assertions.assertThat;

import akkord.persistence.log.producers.ProducerEntry;
import akkord.protocol.config.TopicSettings;
import akkord.protocol.partition.AbortedTransaction;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Logs with transactions that are written, cut, deleted from, stopped, killed and left without power by chance. Whoever reads
 * what is committed, as Kafka's clients do, finds all of it and nothing else.
 */
@Tag("slow")
final class TransactionHistoryTest {

    private static final long SEED = Long.getLong("seed", new Random().nextLong());
    private static final int ROUNDS = Integer.getInteger("rounds", 25);
    private static final int STEPS = 60;
    private static final int PRODUCERS = 4;
    private static final TopicSettings SETTINGS =
            TestLogs.settings("segment.bytes", "900", "retention.bytes", "9000", "retention.ms", "-1");

    @TempDir
    private Path folder;

    private final int[] sequences = new int[PRODUCERS];
    private Random random = new Random();
    private PowerLoss power = new PowerLoss();
    private LogEnvironment node;
    private PartitionLog log;
    private Path data;
    private long highWatermark;
    private int number;
    private int copies;

    @Test
    void committedReadersFindWhatIsCommittedAndNothingElse() throws IOException {
        System.out.println("-Dseed=" + SEED);
        for (int round = 0; round < ROUNDS; round++) {
            random = new Random(SEED + round);
            data = Files.createDirectory(folder.resolve("round-" + round));
            highWatermark = 0;
            open();
            for (int step = 0; step < STEPS; step++) {
                String what = step();
                power.observe();
                check("seed %d, round %d, step %d: %s".formatted(SEED, round, step, what));
            }
            node.close();
            LogFixture.remove(data);
        }
    }

    private void open() throws IOException {
        power = new PowerLoss();
        power.trust(data);
        node = TestLogs.environment(data, power);
        log = node.openLog(TestLogs.PARTITION, TestLogs.TOPIC, SETTINGS);
        highWatermark = Math.min(highWatermark, log.logEndOffset());
    }

    private String step() throws IOException {
        switch (random.nextInt(30)) {
            case 0 -> {
                node.close();
                open();
                return "a restart";
            }
            case 1, 2 -> {
                leave(random.nextBoolean());
                return "a crash";
            }
            case 3, 4 -> {
                long cut = Math.max(log.logStartOffset(), log.logEndOffset() - random.nextInt(12));
                log.truncateTo(cut);
                highWatermark = Math.min(highWatermark, log.logEndOffset());
                return "a cut to " + cut;
            }
            case 5 -> {
                node.checkpoint();
                log.checkpointProducers();
                return "a checkpoint";
            }
            case 6 -> {
                log.advanceLogStart(log.logStartOffset() + random.nextInt(4));
                return "a deletion";
            }
            case 7 -> {
                log.clean(1, log.producers().lastStableOffset(highWatermark));
                return "retention";
            }
            default -> {
                return append();
            }
        }
    }

    /** What a killed process or a loss of power leaves. */
    private void leave(boolean withoutPower) throws IOException {
        Path after = folder.resolve("copy-" + copies++);
        if (withoutPower) power.strike(data, after, random, random.nextBoolean() ? 0 : random.nextDouble());
        else LogFixture.copy(data, after);
        node.close();
        LogFixture.remove(data);
        data = after;
        open();
    }

    private String append() throws IOException {
        int producer = random.nextInt(PRODUCERS);
        long offset = log.logEndOffset();
        int sequence = sequences[producer]++;
        ProducerEntry known = log.producers().find(producer);
        boolean isOpen = known != null && known.isInTransaction();
        if (isOpen && random.nextInt(3) == 0 || random.nextInt(20) == 0) {
            boolean commits = random.nextInt(3) == 0;
            append(marker(log, producer, 0, ++number, commits));
            return "producer " + producer + (commits ? " commits" : " aborts");
        }
        boolean transactional = isOpen || producer > 0;
        append(
                transactional
                        ? inTransaction(offset, 1, producer, 0, sequence)
                        : batch(offset, 1, producer, 0, sequence));
        return "producer " + producer + " writes";
    }

    private void append(ByteBuffer batch) throws IOException {
        log.append(new ByteBuffer[] {batch}, 0);
        highWatermark += random.nextInt((int) (log.logEndOffset() - highWatermark) + 1);
    }

    private void check(String what) throws IOException {
        highWatermark = Math.max(highWatermark, log.logStartOffset());
        CommittedRecords truth = CommittedRecords.of(log);
        long stable = Math.max(log.logStartOffset(), log.producers().lastStableOffset(highWatermark));
        assertThat(stable).as(what).isBetween(log.logStartOffset(), highWatermark);
        assertThat(stable).as(what).isLessThanOrEqualTo(truth.decidedBelow(highWatermark));
        boolean isOpen = log.producers().entries().stream().anyMatch(ProducerEntry::isInTransaction);
        if (!isOpen && highWatermark == log.logEndOffset())
            assertThat(stable).as(what).isEqualTo(highWatermark);
        long from = log.logStartOffset() + random.nextInt((int) (stable - log.logStartOffset()) + 1);
        long below = from + random.nextInt((int) (stable - from) + 1);
        List<AbortedTransaction> aborted = log.reader().abortedTransactions(from, below);
        assertThat(truth.asRead(from, below, aborted))
                .as("%s; %d to %d, %s", what, from, below, aborted)
                .isEqualTo(truth.committed(from, below));
    }
}
