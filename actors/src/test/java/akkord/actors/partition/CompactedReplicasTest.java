package akkord.actors.partition;

import static org.assertj.core.api.Assertions.assertThat;

import akkord.actors.partition.core.TestBatch;
import akkord.actors.partition.replication.LeaderBatches;
import akkord.persistence.log.CompactionBudget;
import akkord.persistence.log.LogBounds;
import akkord.persistence.log.LogCompaction;
import akkord.persistence.log.LogEnvironment;
import akkord.persistence.log.PageCache;
import akkord.persistence.log.PartitionLog;
import akkord.persistence.log.file.DiskRate;
import akkord.protocol.batch.RecordBatch;
import akkord.protocol.codec.BatchReader;
import akkord.protocol.config.BrokerSettings;
import akkord.protocol.config.TopicConfigSchema;
import akkord.protocol.config.TopicSettings;
import akkord.protocol.domain.TopicId;
import akkord.protocol.domain.TopicPartition;
import akkord.protocol.partition.FollowerAgreement;
import akkord.protocol.partition.LogReader;
import akkord.protocol.partition.LogSlice;
import com.google.protobuf.ByteString;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Clock;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Three replicas that lead in turn, start anew, lose their ends and are compacted by chance, each for itself: who is in sync has
 * the latest committed record of each key, and who is not gets there.
 */
class CompactedReplicasTest {

    private static final long SEED = Long.getLong("seed", new Random().nextLong());
    private static final int ROUNDS = Integer.getInteger("rounds", 3);
    private static final int STEPS = 400;
    private static final int REPLICAS = 3;
    private static final int FETCHES_MAX = 5_000;
    private static final TopicPartition PARTITION = new TopicPartition("orders", 0);
    private static final TopicId TOPIC = new TopicId(1, 2);
    private static final TopicSettings SETTINGS = settings();
    private static final CompactionBudget MEANS =
            new CompactionBudget(1 << 20, 0.9, 1 << 14, 1 << 20, DiskRate.of(() -> Double.MAX_VALUE));

    @TempDir
    Path folder;

    private Random random = new Random(SEED);
    private final List<Replica> replicas = new ArrayList<>();

    /** Of the present history, by offset. */
    private final TreeMap<Long, String> written = new TreeMap<>();

    private final Set<Integer> inSync = new TreeSet<>();
    private final Map<Integer, Long> progress = new HashMap<>();
    private int leader;
    private int epoch;
    private long epochStart;
    private int minInSync;
    private long committed;

    /** What lies below may be deleted by now. */
    private long begins;

    private String what = "";

    private static TopicSettings settings() {
        TopicSettings s = TopicConfigSchema.resolve(
                Map.of("cleanup.policy", "compact", "min.cleanable.dirty.ratio", "0", "index.interval.bytes", "100"),
                BrokerSettings.of(Map.of()));
        return new TopicSettings(
                800,
                s.segmentMillis(),
                s.segmentJitterMillis(),
                s.segmentIndexBytes(),
                s.indexIntervalBytes(),
                s.retentionMillis(),
                s.retentionBytes(),
                s.maxMessageBytes(),
                s.timestampType(),
                s.timestampBeforeMaxMillis(),
                s.timestampAfterMaxMillis(),
                s.compressionType(),
                s.compressionLevel(),
                s.maxDecompressedRecordBytes(),
                s.minInsyncReplicas(),
                s.cleanupPolicy(),
                s.uncleanLeaderElection(),
                s.flushMessages(),
                s.flushMillis(),
                s.fileDeleteDelayMillis(),
                s.preallocate(),
                s.compaction());
    }

    private final class Replica {
        final int id;
        final Path data;
        LogEnvironment node;
        PartitionLog log;
        long highWatermark;

        Replica(int id, Path data) throws IOException {
            this.id = id;
            this.data = data;
            open();
        }

        void open() throws IOException {
            node = LogEnvironment.open(
                    data,
                    new LogBounds(8, 100),
                    (batch, time, from) -> Optional.empty(),
                    Clock.systemUTC(),
                    PageCache.KEPT);
            log = node.openLog(PARTITION, TOPIC, SETTINGS);
        }

        void compact() throws IOException {
            log.compaction()
                    .run(
                            new LogCompaction.Owner() {
                                @Override
                                public <T> T inTurn(LogCompaction.Step<T> step) throws IOException {
                                    return step.run(highWatermark);
                                }
                            },
                            MEANS);
        }

        void cut(long offset) throws IOException {
            log.truncateTo(offset);
            highWatermark = Math.min(highWatermark, log.logEndOffset());
        }
    }

    @Test
    void whoIsInSyncHasTheLatestOfEachKey() throws IOException {
        System.out.println("-Dseed=" + SEED);
        for (int round = 0; round < ROUNDS; round++) {
            random = new Random(SEED + round);
            begin(round);
            for (int step = 0; step < STEPS; step++) {
                what = "seed " + SEED + ", round " + round + ", step " + step + ": ";
                what += step();
                for (int node : inSync) check(replicas.get(node));
            }
            what = "seed " + SEED + ", round " + round + ", at the end: ";
            heal();
            for (Replica each : replicas) check(each);
            for (Replica each : replicas) each.node.close();
        }
    }

    private void begin(int round) throws IOException {
        replicas.clear();
        written.clear();
        inSync.clear();
        leader = 0;
        epoch = 0;
        committed = 0;
        begins = 0;
        minInSync = 1 + random.nextInt(2);
        for (int id = 0; id < REPLICAS; id++) {
            replicas.add(new Replica(id, folder.resolve("round-" + round + "-" + id)));
            inSync.add(id);
        }
        lead(0);
    }

    /** What was not committed is now what this one has. */
    private void lead(int id) throws IOException {
        leader = id;
        epoch++;
        progress.clear();
        epochStart = replicas.get(id).log.logEndOffset();
        assertThat(epochStart).as(what).isGreaterThanOrEqualTo(committed);
        written.tailMap(committed, true).clear();
        written.putAll(read(replicas.get(id), committed, epochStart));
        advance();
    }

    private String step() throws IOException {
        int id = random.nextInt(REPLICAS);
        Replica one = replicas.get(id);
        switch (random.nextInt(20)) {
            case 0 -> {
                List<Integer> able = List.copyOf(inSync);
                lead(able.get(random.nextInt(able.size())));
                return leader + " leads";
            }
            case 1 -> {
                one.node.close();
                one.open();
                one.highWatermark = 0;
                if (id == leader) lead(id);
                return id + " starts anew";
            }
            case 2 -> {
                if (id == leader || inSync.size() == 1) return "nothing";
                inSync.remove(id);
                advance();
                return id + " is not in sync any more";
            }
            case 3 -> {
                if (id == leader) return "nothing";
                inSync.remove(id);
                progress.remove(id);
                long end = one.log.logEndOffset();
                one.cut(end == 0 ? 0 : random.nextLong(end));
                advance();
                return id + " has lost its end and goes up to " + one.log.logEndOffset();
            }
            case 4, 5, 6 -> {
                one.compact();
                return id + " is compacted";
            }
            case 7, 8, 9, 10, 11 -> {
                return write();
            }
            case 12 -> {
                return random.nextInt(8) == 0 ? delete() : "nothing";
            }
            default -> {
                return fetch(one);
            }
        }
    }

    private String delete() throws IOException {
        Replica leads = replicas.get(leader);
        long start = leads.log.logStartOffset();
        if (leads.highWatermark <= start) return "nothing";
        long deleted = leads.log.advanceLogStart(start + random.nextLong(leads.highWatermark - start + 1));
        begins = Math.max(begins, deleted);
        return leader + " begins with " + deleted;
    }

    private String write() throws IOException {
        PartitionLog log = replicas.get(leader).log;
        long offset = log.logEndOffset();
        TestBatch batch = new TestBatch();
        int count = 1 + random.nextInt(3);
        for (int i = 0; i < count; i++) {
            String key = "k" + random.nextInt(random.nextBoolean() ? 2 : 12);
            String value = random.nextInt(5) == 0 ? null : "v" + epoch + "-" + (offset + i);
            batch.record(key, value);
            written.put(offset + i, key + "=" + value);
        }
        ByteBuffer bytes = batch.build();
        RecordBatch.setBaseOffset(bytes, 0, offset);
        RecordBatch.setPartitionLeaderEpoch(bytes, 0, epoch);
        log.append(new ByteBuffer[] {bytes}, epoch);
        advance();
        return leader + " writes " + count + " from " + offset + " on in epoch " + epoch;
    }

    private void advance() {
        Replica leads = replicas.get(leader);
        if (inSync.size() < minInSync) return;
        long onAll = leads.log.logEndOffset();
        for (int node : inSync) if (node != leader) onAll = Math.min(onAll, progress.getOrDefault(node, 0L));
        leads.highWatermark = Math.max(leads.highWatermark, onAll);
        committed = Math.max(committed, leads.highWatermark);
    }

    private String fetch(Replica follower) throws IOException {
        if (follower.id == leader) return "nothing";
        Replica leads = replicas.get(leader);
        long end = follower.log.logEndOffset();
        FollowerAgreement agreement = FollowerAgreement.check(
                leads.log.reader()::endOffsetForEpoch,
                leads.log.logStartOffset(),
                leads.log.logEndOffset(),
                end,
                follower.log.latestEpoch());
        String who = follower.id + ", which ends at " + end + " in epoch " + follower.log.latestEpoch() + ", ";
        if (agreement instanceof FollowerAgreement.Diverging diverging) {
            LogReader.EpochEnd leaders = diverging.leaders();
            LogReader.EpochEnd own = follower.log.reader().endOffsetForEpoch(leaders.leaderEpoch());
            long to = own.leaderEpoch() < 0 ? follower.log.logStartOffset() : own.endOffset();
            if (own.leaderEpoch() == leaders.leaderEpoch()) to = Math.min(to, leaders.endOffset());
            follower.cut(Math.min(to, end));
            if (inSync.contains(follower.id))
                assertThat(follower.log.logEndOffset())
                        .as(what + who + "is cut: " + leaders + " " + own)
                        .isGreaterThanOrEqualTo(committed);
            return who + "is cut to " + follower.log.logEndOffset();
        }
        if (agreement instanceof FollowerAgreement.OutOfRange) {
            long start = leads.log.logStartOffset();
            if (inSync.contains(follower.id)) assertThat(start).as(what + who).isGreaterThanOrEqualTo(committed);
            assertThat(start).as(what + who).isLessThanOrEqualTo(Math.max(begins, committed));
            follower.log.truncateFullyAndStartAt(start);
            follower.highWatermark = start;
            return who + "begins anew";
        }
        progress.put(follower.id, end);
        advance();
        if (end >= leads.highWatermark && end >= epochStart) inSync.add(follower.id);
        try (LogSlice slice = leads.log.reader().read(end, leads.log.logEndOffset(), random.nextInt(600), true)) {
            if (slice.length() == 0) return who + "has all";
            ByteBuffer bytes = ByteBuffer.allocate(slice.length());
            slice.copyTo(bytes);
            bytes.flip();
            if (follower.log.logStartOffset() == end && LeaderBatches.isInsideFirst(bytes, end))
                follower.log.truncateFullyAndStartAt(RecordBatch.baseOffset(bytes, 0));
            assertThat(LeaderBatches.fault(
                            bytes, follower.log.logEndOffset(), follower.log.latestEpoch(), epoch, leads.highWatermark))
                    .as(what + who)
                    .isNull();
            for (ByteBuffer run : LeaderBatches.byEpoch(bytes))
                follower.log.append(new ByteBuffer[] {run}, LeaderBatches.epoch(run, run.position()));
        }
        follower.log.advanceLogStart(Math.min(leads.log.logStartOffset(), follower.log.logEndOffset()));
        long known = Math.min(leads.highWatermark, follower.log.logEndOffset());
        follower.highWatermark = Math.max(follower.highWatermark, known);
        return who + "copies up to " + follower.log.logEndOffset();
    }

    /** Everybody gets everything, however far behind. */
    private void heal() throws IOException {
        int fetches = 0;
        while (inSync.size() < REPLICAS || committed < replicas.get(leader).log.logEndOffset()) {
            for (Replica each : replicas) fetch(each);
            assertThat(++fetches).as(what).isLessThan(FETCHES_MAX);
        }
    }

    private void check(Replica one) throws IOException {
        Map<String, String> latest = new HashMap<>();
        read(one, Math.max(begins, one.log.logStartOffset()), committed).forEach((offset, record) -> {
            assertThat(record)
                    .as(what + ", replica " + one.id + " at " + offset)
                    .isEqualTo(written.get(offset));
            latest.put(key(record), record);
        });
        Map<String, String> truth = new HashMap<>();
        for (String record :
                written.subMap(Math.min(begins, committed), committed).values()) truth.put(key(record), record);
        assertThat(latest).as(what + ", replica " + one.id).isEqualTo(truth);
    }

    private static String key(String record) {
        return record.substring(0, record.indexOf('='));
    }

    private static TreeMap<Long, String> read(Replica one, long from, long below) throws IOException {
        TreeMap<Long, String> found = new TreeMap<>();
        long next = from;
        while (next < below) {
            try (LogSlice slice = one.log.reader().read(next, below, 2000, true)) {
                if (slice.length() == 0) break;
                ByteBuffer bytes = ByteBuffer.allocate(slice.length());
                slice.copyTo(bytes);
                BatchReader records = new BatchReader(bytes.flip(), 1 << 20);
                while (records.next()) {
                    String key = text(records.key());
                    if (records.offset() >= from) found.put(records.offset(), key + "=" + text(records.value()));
                }
                next = records.nextOffset();
            }
        }
        return found;
    }

    private static String text(@Nullable ByteString bytes) {
        return bytes == null ? "null" : bytes.toStringUtf8();
    }
}
