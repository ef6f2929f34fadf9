package akkord.actors.transaction;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.testkit.typed.javadsl.ActorTestKit;
import akka.actor.testkit.typed.javadsl.TestProbe;
import akka.actor.typed.ActorRef;
import akka.persistence.testkit.PersistenceTestKitPlugin;
import akka.persistence.testkit.PersistenceTestKitSnapshotPlugin;
import akka.persistence.testkit.javadsl.PersistenceTestKit;
import akka.serialization.Serialization;
import akka.serialization.SerializationExtension;
import akka.serialization.Serializers;
import akkord.actors.transaction.core.ProducerIdentity;
import akkord.actors.transaction.core.TransactionEvent;
import akkord.actors.transaction.core.TransactionState;
import akkord.protocol.config.BrokerSettings;
import akkord.protocol.domain.ErrorCode;
import akkord.protocol.domain.Refusal;
import akkord.protocol.domain.RequestNumber;
import akkord.protocol.domain.TopicId;
import akkord.protocol.domain.TopicIdPartition;
import akkord.protocol.event.ClusterEvent;
import akkord.protocol.event.ClusterEvents;
import akkord.protocol.transaction.DirectoryEntry;
import akkord.protocol.transaction.MarkersAnswered;
import akkord.protocol.transaction.TransactionCommand;
import akkord.protocol.transaction.TransactionDirectoryCommand;
import akkord.protocol.transaction.TransactionMarker;
import akkord.protocol.transaction.TransactionPhase;
import akkord.protocol.transaction.TransactionReply.Described;
import akkord.protocol.transaction.TransactionReply.Ended;
import akkord.protocol.transaction.TransactionReply.Joined;
import akkord.protocol.transaction.TransactionReply.ProducerGiven;
import akkord.protocol.transaction.TransactionRequest;
import akkord.protocol.transaction.WriteMarkers;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** The shell: what is persisted when, and that everything survives serialization, a restart and a long sleep. */
class TransactionCoordinatorTest {

    private static final Duration PATIENCE = Duration.ofSeconds(20);
    private static final String STORED = "transaction|t";
    private static final TopicIdPartition PARTITION = new TopicIdPartition(new TopicId(3, 4), 5);

    private final Config config = ConfigFactory.parseString("""
                    akka.log-dead-letters = off
                    akka.persistence.testkit.events.serialize = on
                    akka.persistence.testkit.snapshots.serialize = on
                    """)
            .withFallback(PersistenceTestKitPlugin.config())
            .withFallback(PersistenceTestKitSnapshotPlugin.config())
            .withFallback(ConfigFactory.load());
    private final ActorTestKit kit = ActorTestKit.create("transaction", config);
    private final PersistenceTestKit journal = PersistenceTestKit.create(kit.system());
    private final TransactionSettings settings = TransactionSettings.from(config.getConfig("akkord.transaction"));
    private final TransactionSettings sleepy = TransactionSettings.from(
            ConfigFactory.parseString("passivate-after = 200 ms").withFallback(config.getConfig("akkord.transaction")));
    private final TestProbe<String> told = kit.createTestProbe();
    private final TestProbe<String> wokenLater = kit.createTestProbe();
    private final TestProbe<Sent> markers = kit.createTestProbe();
    private final AtomicLong producerIds = new AtomicLong(7);
    private final ActorRef<TransactionDirectoryCommand> directory = kit.spawn(
            TransactionDirectory.create("0", settings, id -> told.getRef().tell("wake " + id)));
    private volatile long pausedMillis;
    private ActorRef<TransactionCommand> coordinator = started(settings);

    private record Sent(
            TransactionMarker marker, List<TopicIdPartition> partitions, ActorRef<MarkersAnswered> replyTo) {

        void answer() {
            replyTo.tell(new MarkersAnswered(marker.transaction(), partitions, List.of(), null));
        }
    }

    private ActorRef<TransactionCommand> started(TransactionSettings settings) {
        TransactionContext context = new TransactionContext(
                1,
                settings.limits(BrokerSettings.DEFAULTS),
                settings,
                new ClusterEvents() {
                    @Override
                    public void tell(String kind, String message, Map<String, String> details) {
                        told.getRef().tell(kind);
                    }

                    @Override
                    public akka.stream.javadsl.Source<ClusterEvent, akka.NotUsed> watch(int last) {
                        return akka.stream.javadsl.Source.empty();
                    }
                },
                () -> System.currentTimeMillis() + pausedMillis,
                () -> CompletableFuture.completedFuture(producerIds.getAndIncrement()),
                (marker, partitions, groups, replyTo) -> markers.getRef().tell(new Sent(marker, partitions, replyTo)),
                (id, command) -> directory.tell(command),
                id -> told.getRef().tell("wake elsewhere " + id),
                id -> wokenLater.getRef().tell(id));
        return kit.spawn(TransactionCoordinator.create(
                context, "t", self -> told.getRef().tell("sleep")));
    }

    @AfterEach
    void stop() {
        kit.shutdownTestKit();
    }

    private <R> R ask(Function<ActorRef<R>, TransactionCommand> command) {
        TestProbe<R> answer = kit.createTestProbe();
        coordinator.tell(command.apply(answer.getRef()));
        return answer.receiveMessage(PATIENCE);
    }

    private ProducerGiven init() {
        return ask(to ->
                new TransactionCommand.InitProducer(new TransactionRequest.InitProducer(60_000, -1, (short) -1), to));
    }

    private Joined join(int epoch) {
        return ask(to -> new TransactionCommand.AddPartitions(
                new TransactionRequest.AddPartitions(7, (short) epoch, List.of(PARTITION), false), to));
    }

    private Ended commit(int epoch) {
        return ask(to -> new TransactionCommand.End(new TransactionRequest.End(7, (short) epoch, true, true), to));
    }

    private TransactionPhase phase() {
        return this.<Described>ask(TransactionCommand.Describe::new).phase();
    }

    private void restart(TransactionSettings with) {
        kit.stop(coordinator, PATIENCE);
        coordinator = started(with);
    }

    @Test
    void whatHasBegunGoesOnAfterARestart() {
        assertThat(init()).isEqualTo(new ProducerGiven(null, 7, (short) 0));
        assertThat(join(0)).isEqualTo(new Joined(null, 0));
        restart(settings);
        assertThat(phase()).isEqualTo(TransactionPhase.ONGOING);
        assertThat(commit(0)).isEqualTo(new Ended(null, 7, (short) 1));
        Sent sent = markers.receiveMessage(PATIENCE);
        assertThat(sent.marker()).isEqualTo(new TransactionMarker(7, (short) 1, 0, true));
        restart(settings);
        Sent again = markers.receiveMessage(PATIENCE);
        assertThat(again.marker()).isEqualTo(sent.marker());
        assertThat(again.partitions()).containsExactly(PARTITION);
        again.answer();
        assertThat(join(1)).isEqualTo(new Joined(null, 1));
    }

    @Test
    void aCoordinatorThatKnowsNoProducerDoesNotRefuseTheProducerOfItsSuccessor() {
        assertThat(phase()).isEqualTo(TransactionPhase.DEAD);
        ActorRef<TransactionCommand> former = coordinator;
        coordinator = started(settings);
        init();
        coordinator = former;
        pausedMillis = 10_000;
        assertThat(join(0).why().code()).isEqualTo(ErrorCode.NOT_COORDINATOR);
    }

    @Test
    void aCoordinatorWithASuccessorDescribesNothing() {
        init();
        ActorRef<TransactionCommand> former = coordinator;
        coordinator = started(settings);
        join(0);
        pausedMillis = 10_000;
        TestProbe<Described> stale = kit.createTestProbe();
        former.tell(new TransactionCommand.Describe(stale.getRef()));
        stale.expectTerminated(former, PATIENCE);
        stale.expectNoMessage(Duration.ZERO);
    }

    @Test
    void whatCannotBeWrittenIsRefusedAndHasNotHappened() {
        init();
        journal.failNextPersisted(STORED);
        assertThat(join(0).why().code()).isEqualTo(ErrorCode.NOT_COORDINATOR);
        kit.createTestProbe().expectTerminated(coordinator, PATIENCE);
        coordinator = started(settings);
        assertThat(phase()).isEqualTo(TransactionPhase.EMPTY);
    }

    @Test
    void whatIsOpenIsLookedAfterAgainWhenTheJournalHasFailedThoughNobodyAsks() {
        init();
        join(0);
        journal.failNextPersisted(STORED);
        assertThat(commit(0).why().code()).isEqualTo(ErrorCode.NOT_COORDINATOR);
        wokenLater.expectMessage(PATIENCE, "t");
        journal.failNextRead(STORED);
        coordinator = started(settings);
        wokenLater.expectMessage(PATIENCE, "t");
    }

    @Test
    void whoWaitsIsToldToAskElsewhereWhenTheCoordinatorStopsAndSomebodyGoesOnWithWhatIsOpen() {
        init();
        join(0);
        commit(0);
        markers.receiveMessage(PATIENCE);
        TestProbe<Joined> waits = kit.createTestProbe();
        coordinator.tell(new TransactionCommand.AddPartitions(
                new TransactionRequest.AddPartitions(7, (short) 1, List.of(PARTITION), false), waits.getRef()));
        coordinator.tell(TransactionCommand.Stop.STOP);
        assertThat(waits.receiveMessage(PATIENCE).why().code()).isEqualTo(ErrorCode.NOT_COORDINATOR);
        told.expectMessage(PATIENCE, "wake elsewhere t");
    }

    @Test
    void oneWithSomethingOpenDoesNotSleepAndIsWokenWhereItsNodeIsLost() {
        init();
        join(0);
        restart(sleepy);
        told.expectNoMessage(sleepy.passivateAfter().multipliedBy(3));
        directory.tell(new TransactionDirectoryCommand.WakeDue(10_000));
        told.expectMessage(PATIENCE, "wake t");
        commit(0);
        markers.receiveMessage(PATIENCE).answer();
        told.expectMessage(PATIENCE, "sleep");
        directory.tell(new TransactionDirectoryCommand.WakeDue(20_000));
        told.awaitAssert(PATIENCE, () -> {
            TestProbe<TransactionDirectoryCommand.Entries> listed = kit.createTestProbe();
            directory.tell(new TransactionDirectoryCommand.ListEntries("", listed.getRef()));
            DirectoryEntry entry = listed.receiveMessage(PATIENCE).entries().get(0);
            assertThat(entry.phase()).isEqualTo(TransactionPhase.COMPLETE_COMMIT);
            assertThat(entry.producerId()).isEqualTo(7);
            assertThat(entry.saysInUse()).isFalse();
            return null;
        });
    }

    /** All nodes had ended, so that none is missed: a directory that begins to run finds what they have left. */
    @Test
    void aDirectoryThatStartsHasThoseWokenThatWereInUse() {
        init();
        join(0);
        ActorRef<TransactionDirectoryCommand> next = kit.spawn(
                TransactionDirectory.create("0", settings, id -> told.getRef().tell("wake " + id)));
        next.tell(new TransactionDirectoryCommand.Start());
        told.expectMessage(PATIENCE, "wake t");
    }

    @Test
    void oneThatWasOnlyAskedForSleepsWithoutAWord() {
        restart(sleepy);
        assertThat(phase()).isEqualTo(TransactionPhase.DEAD);
        told.expectMessage(PATIENCE, "sleep");
        assertThat(journal.persistedInStorage(STORED)).isEmpty();
        assertThat(journal.persistedInStorage("transaction-directory|0")).isEmpty();
    }

    @Test
    void whatIsKeptOrSentSurvivesIt() {
        ProducerIdentity producer = new ProducerIdentity(7, (short) 3);
        TransactionMarker marker = new TransactionMarker(7, (short) 3, 12, true);
        for (Object each : List.of(
                new TransactionEvent.ProducerGiven(producer, null, 60_000, 5, null),
                new TransactionEvent.ProducerGiven(
                        producer, new ProducerIdentity(6, (short) 1), 60_000, 5, new RequestNumber(1, 2)),
                new TransactionEvent.Joined(12, List.of(PARTITION), List.of("g"), 6),
                new TransactionEvent.Decided(true, (short) 4, producer, 7),
                new TransactionEvent.Completed(8),
                new TransactionEvent.Expired(9),
                new TransactionState(
                        TransactionPhase.PREPARE_COMMIT,
                        producer,
                        producer,
                        60_000,
                        12,
                        6,
                        Set.of(PARTITION),
                        Set.of("g"),
                        new TransactionState.Outcome(producer, (short) 4, true),
                        7,
                        new RequestNumber(1, 2)),
                new TransactionDirectoryCommand.Start(),
                new TransactionDirectory.EntriesChanged(List.of(DirectoryEntry.inUse("t"))),
                new TransactionDirectory.Entries(Map.of("t", DirectoryEntry.gone("t"))),
                new WriteMarkers(
                        marker,
                        List.of(PARTITION),
                        5,
                        kit.<MarkersAnswered>createTestProbe().getRef()),
                new MarkersAnswered(
                        12, List.of(PARTITION), List.of("g"), new Refusal(ErrorCode.REQUEST_TIMED_OUT, "late"))))
            assertThat(crossed(each)).isEqualTo(each);
    }

    private Object crossed(Object message) {
        Serialization serialization = SerializationExtension.get(kit.system());
        akka.serialization.Serializer serializer = serialization.findSerializerFor(message);
        return serialization
                .deserialize(
                        serialization.serialize(message).get(),
                        serializer.identifier(),
                        Serializers.manifestFor(serializer, message))
                .get();
    }
}
