package akkord.actors.partition;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.testkit.typed.javadsl.ActorTestKit;
import akka.actor.typed.ActorRef;
import akkord.actors.partition.replication.ControllerChannel;
import akkord.actors.partition.replication.LostRecords;
import akkord.actors.partition.replication.Replication;
import akkord.actors.partition.storage.SegmentLogs;
import akkord.actors.tier.Tiers;
import akkord.persistence.log.LogBounds;
import akkord.persistence.log.LogEnvironment;
import akkord.protocol.config.BrokerSettings;
import akkord.protocol.config.Durability;
import akkord.protocol.config.LiveSettings;
import akkord.protocol.controller.ControllerCommand.IsrChange;
import akkord.protocol.controller.ControllerCommand.IsrChanged;
import akkord.protocol.controller.ControllerCommand.ReplicaNews;
import akkord.protocol.controller.ControllerCommand.ReplicaReport;
import akkord.protocol.domain.ErrorCode;
import akkord.protocol.domain.Refusal;
import akkord.protocol.domain.TopicId;
import akkord.protocol.domain.TopicPartition;
import akkord.protocol.metadata.PartitionImage;
import akkord.protocol.partition.Acks;
import akkord.protocol.partition.AppendResult;
import akkord.protocol.partition.AppendResult.Appended;
import akkord.protocol.partition.AppendResult.NotAppended;
import akkord.protocol.partition.BatchBytes;
import akkord.protocol.partition.LocalPartition;
import akkord.protocol.partition.PartitionCommand;
import akkord.protocol.partition.PartitionView;
import akkord.protocol.partition.PendingFetch;
import akkord.protocol.queue.ledger.LedgerAccess;
import akkord.protocol.replica.ReplicaFetchers;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** One node's replicas around logs that can be made to fail, spoken to as the doors and the controller do. */
final class PartitionFixture implements AutoCloseable {

    static final Duration PATIENCE = Duration.ofSeconds(30);
    static final int NODE = 1;
    static final int OTHER_NODE = 2;
    static final TopicPartition PARTITION = new TopicPartition("orders", 0);

    final ActorTestKit kit = ActorTestKit.create();
    final PartitionRegistry registry = new PartitionRegistry();
    final RecordedEvents events = new RecordedEvents();
    final FaultyLogs logs;
    final PartitionContext context;
    final TopicId topicId;

    /** How many buffers were handed out and how many times one was given back. */
    final AtomicInteger taken = new AtomicInteger();

    final AtomicInteger released = new AtomicInteger();

    /** What the replica has told of itself. */
    final List<ReplicaReport> reports = new CopyOnWriteArrayList<>();

    /** What has become of the losses that were noted; the number is that of the loss. */
    final List<String> losses = new CopyOnWriteArrayList<>();

    /** Decides what a report of damage is answered with; null: it is answered like any other. */
    volatile @Nullable Function<ReplicaReport, PartitionImage> doWithout;

    /** Reports are not answered until it is complete. */
    volatile CompletableFuture<Void> reportGate = CompletableFuture.completedFuture(null);

    volatile LedgerAccess copyLedger = LedgerAccess.NONE;

    private final AtomicInteger answeredTwice = new AtomicInteger();
    final ActorRef<PartitionCommand> partition;

    final FailingForce disk = new FailingForce();

    final FakeCoordinators coordinators = new FakeCoordinators();

    /** Somebody has set the machine's clock. */
    volatile Duration clockSetBy = Duration.ZERO;

    private final LogEnvironment environment;

    /** False for a node that cannot store that it acknowledges unflushed records. */
    volatile boolean canNoteUnflushed = true;

    PartitionFixture(Path dataFolder, Durability durability) {
        this(dataFolder, durability, TopicId.random());
    }

    /** A node started again on the files of a topic. */
    PartitionFixture(Path dataFolder, Durability durability, TopicId topicId) {
        this(dataFolder, durability, topicId, Duration.ofMillis(200));
    }

    PartitionFixture(Path dataFolder, Durability durability, TopicId topicId, Duration closingLinger) {
        this(dataFolder, durability, topicId, closingLinger, Duration.ofMillis(50));
    }

    /** @param reopenInterval after which a replica also reports its trouble again */
    PartitionFixture(
            Path dataFolder, Durability durability, TopicId topicId, Duration closingLinger, Duration reopenInterval) {
        this.topicId = topicId;
        environment = open(dataFolder);
        logs = new FaultyLogs(new SegmentLogs(environment));
        PartitionSettings settings = new PartitionSettings(
                durability,
                64,
                1 << 20,
                10,
                1 << 20,
                1 << 18,
                1_000,
                1_000,
                reopenInterval,
                closingLinger,
                Duration.ofMillis(100),
                Duration.ofMillis(10),
                Duration.ofMillis(2),
                Duration.ofMillis(20));
        context = new PartitionContext(
                NODE,
                logs,
                new LiveSettings(NODE, BrokerSettings.DEFAULTS),
                settings,
                registry,
                events,
                new SetClock(),
                new Replication(ReplicaFetchers.NONE, new Granting()),
                new Ledger(),
                () -> coordinators,
                Tiers.NONE,
                claim -> copyLedger.ask(claim));
        partition = kit.spawn(Partition.create(context, PARTITION), Partition.dispatcher());
    }

    private final class SetClock extends Clock {
        @Override
        public ZoneId getZone() {
            return ZoneOffset.UTC;
        }

        @Override
        public Clock withZone(ZoneId zone) {
            return this;
        }

        @Override
        public Instant instant() {
            return Instant.now().plus(clockSetBy);
        }
    }

    /** A controller that gives a replica which comes back its next leader epoch. */
    private final class Granting implements ControllerChannel {
        @Override
        public CompletionStage<IsrChanged> propose(IsrChange change) {
            return CompletableFuture.failedFuture(new UnsupportedOperationException("there is one replica"));
        }

        @Override
        public CompletionStage<IsrChanged> report(ReplicaReport report) {
            reports.add(report);
            Function<ReplicaReport, PartitionImage> others = doWithout;
            if (others != null && report.news() == ReplicaNews.DAMAGED)
                return CompletableFuture.completedFuture(new IsrChanged(topicId, 0, others.apply(report), null));
            int epoch = report.leaderEpoch() + 1;
            PartitionImage decided = image(NODE, epoch, epoch);
            return reportGate.thenApply(open -> {
                if (report.news() == ReplicaNews.REOPENED || report.news() == ReplicaNews.REOPENED_WITH_LOSSES)
                    assign(decided, Map.of());
                return new IsrChanged(topicId, 0, decided, null);
            });
        }
    }

    private final class Ledger implements LostRecords {

        @Override
        public boolean mayLoseUnflushed() {
            return canNoteUnflushed;
        }

        private final AtomicInteger count = new AtomicInteger();

        @Override
        public long lost(TopicPartition partition) {
            int loss = count.incrementAndGet();
            losses.add("lost " + loss);
            return loss;
        }

        @Override
        public void lossIsRecorded(TopicPartition partition, long loss) {
            losses.add("recorded " + loss);
        }

        @Override
        public void countsNoMore(TopicPartition partition) {
            losses.add("counts no more");
        }
    }

    PartitionFixture leading() {
        assign(image(NODE, 1, 1), Map.of());
        awaitView(view -> view.role() == PartitionView.Role.LEADER);
        return this;
    }

    void assign(PartitionImage image, Map<String, String> config) {
        partition.tell(new PartitionCommand.Assign(PARTITION, topicId, image, config));
    }

    static PartitionImage image(int leader, int leaderEpoch, int partitionEpoch) {
        return new PartitionImage(leader, leaderEpoch, partitionEpoch, List.of(NODE), List.of(leader));
    }

    CompletableFuture<AppendResult> append(ByteBuffer batches, Acks acks) {
        return append(batches, acks, Duration.ofMinutes(1));
    }

    CompletableFuture<AppendResult> append(ByteBuffer batches, Acks acks, Duration within) {
        return append(batches, acks, within, null);
    }

    CompletableFuture<AppendResult> appendRefused(ByteBuffer batches, Refusal ofDoor) {
        return append(batches, Acks.ALL, Duration.ofMinutes(1), ofDoor);
    }

    private CompletableFuture<AppendResult> append(
            ByteBuffer batches, Acks acks, Duration within, @Nullable Refusal ofDoor) {
        CompletableFuture<AppendResult> answer = new CompletableFuture<>();
        taken.incrementAndGet();
        BatchBytes bytes = new BatchBytes(batches, released::incrementAndGet);
        long deadlineMillis = System.currentTimeMillis() + within.toMillis();
        partition.tell(new PartitionCommand.Append(bytes, acks, deadlineMillis, this, null, ofDoor, result -> {
            if (!answer.complete(result)) answeredTwice.incrementAndGet();
        }));
        return answer;
    }

    CompletableFuture<Boolean> awaitRecords(long minBytes, long seenHighWatermark, int leaderEpoch) {
        CompletableFuture<Boolean> ready = new CompletableFuture<>();
        PendingFetch fetch = new PendingFetch(minBytes, () -> assertThat(ready.complete(true))
                .as("a fetch is completed once")
                .isTrue());
        partition.tell(new PartitionCommand.AwaitRecords(fetch, seenHighWatermark, leaderEpoch));
        return ready;
    }

    CompletableFuture<PartitionCommand.DeleteRecordsResult> deleteRecords(long beforeOffset) {
        CompletableFuture<PartitionCommand.DeleteRecordsResult> answer = new CompletableFuture<>();
        partition.tell(new PartitionCommand.DeleteRecords(
                beforeOffset, System.currentTimeMillis() + PATIENCE.toMillis(), answer::complete));
        return answer;
    }

    CompletableFuture<PartitionCommand.Closed> closePartition(boolean deleteFiles) {
        CompletableFuture<PartitionCommand.Closed> answer = new CompletableFuture<>();
        partition.tell(new PartitionCommand.Close(deleteFiles, answer::complete));
        return answer;
    }

    /** Comes back when everything sent before was handled: a fetch of a wrong epoch is answered at once. */
    void settle() {
        await(awaitRecords(1, 0, -99));
    }

    static <T> T await(CompletableFuture<T> answer) {
        return answer.orTimeout(PATIENCE.toSeconds(), TimeUnit.SECONDS).join();
    }

    static Appended appended(CompletableFuture<AppendResult> answer) {
        AppendResult result = await(answer);
        assertThat(result).isInstanceOf(Appended.class);
        return (Appended) result;
    }

    static NotAppended refused(CompletableFuture<AppendResult> answer, ErrorCode code) {
        AppendResult result = await(answer);
        assertThat(result).isInstanceOf(NotAppended.class);
        assertThat(((NotAppended) result).why().code()).as(result.toString()).isEqualTo(code);
        return (NotAppended) result;
    }

    PartitionView awaitView(Predicate<PartitionView> condition) {
        return kit.createTestProbe().awaitAssert(PATIENCE, () -> {
            LocalPartition found = registry.find(PARTITION);
            assertThat(found).isNotNull();
            assertThat(found.view()).matches(condition);
            return found.view();
        });
    }

    void awaitThat(Runnable assertion) {
        kit.createTestProbe().awaitAssert(PATIENCE, () -> {
            assertion.run();
            return null;
        });
    }

    PartitionView view() {
        return registry.find(PARTITION).view();
    }

    /** Nothing is kept and nothing was given back twice. */
    void assertEveryBufferReleasedOnce() {
        awaitThat(() -> assertThat(released).hasValue(taken.get()));
        assertThat(answeredTwice).hasValue(0);
    }

    @Override
    public void close() {
        kit.shutdownTestKit();
        try {
            environment.close();
        } catch (IOException trouble) {
            if (!disk.hasFailed) throw new UncheckedIOException(trouble);
        }
    }

    /** Nobody here asks by time. */
    private LogEnvironment open(Path dataFolder) {
        try {
            return LogEnvironment.open(
                    dataFolder,
                    new LogBounds(100, 100),
                    (batch, time, from) -> Optional.empty(),
                    Clock.systemUTC(),
                    disk);
        } catch (IOException trouble) {
            throw new UncheckedIOException(trouble);
        }
    }
}
