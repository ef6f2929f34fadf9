package akkord.actors.group;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.testkit.typed.javadsl.ActorTestKit;
import akka.actor.testkit.typed.javadsl.TestProbe;
import akka.actor.typed.ActorRef;
import akka.actor.typed.javadsl.AskPattern;
import akka.persistence.testkit.PersistenceTestKitPlugin;
import akka.persistence.testkit.PersistenceTestKitSnapshotPlugin;
import akka.persistence.testkit.javadsl.PersistenceTestKit;
import akka.serialization.Serialization;
import akka.serialization.SerializationExtension;
import akka.serialization.Serializers;
import akkord.actors.door.Silence;
import akkord.actors.group.core.GroupLimits;
import akkord.protocol.config.BrokerSettings;
import akkord.protocol.config.GroupConfigs;
import akkord.protocol.domain.ErrorCode;
import akkord.protocol.domain.Refusal;
import akkord.protocol.domain.RefusedException;
import akkord.protocol.domain.TopicId;
import akkord.protocol.domain.TopicPartition;
import akkord.protocol.group.GroupCommand;
import akkord.protocol.group.GroupReply;
import akkord.protocol.group.GroupReply.KnownOffset;
import akkord.protocol.group.GroupReply.OffsetsFetched;
import akkord.protocol.group.GroupRequest;
import akkord.protocol.group.GroupRequest.OffsetToCommit;
import akkord.protocol.metadata.MetadataImage;
import akkord.protocol.transaction.TransactionAccess;
import akkord.protocol.transaction.TransactionCommand;
import akkord.protocol.transaction.TransactionListing;
import akkord.protocol.transaction.TransactionMarker;
import akkord.protocol.transaction.TransactionReply;
import akkord.protocol.transaction.TransactionRequest;
import akkord.protocol.transaction.TransactionalProducer;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** The shell of offsets in transactions: who is asked when, and that nothing is answered before it is on record. */
class TransactionalCommitTest {

    private static final Duration PATIENCE = Duration.ofSeconds(20);
    private static final int TRANSACTION = 4;

    private final Config config = ConfigFactory.parseString("""
                    akka.log-dead-letters = off
                    akka.persistence.testkit.events.serialize = on
                    akka.persistence.testkit.snapshots.serialize = on
                    """)
            .withFallback(PersistenceTestKitPlugin.config())
            .withFallback(PersistenceTestKitSnapshotPlugin.config())
            .withFallback(ConfigFactory.load());
    private final ActorTestKit kit = ActorTestKit.create("transactional", config);
    private final PersistenceTestKit journal = PersistenceTestKit.create(kit.system());
    private final TestProbe<TransactionCommand> coordinator = kit.createTestProbe();
    private final GroupSettings settings = GroupSettings.from(config.getConfig("akkord.group"));
    private volatile boolean answers = true;
    private final GroupContext context = new GroupContext(
            7,
            GroupLimits.of(BrokerSettings.DEFAULTS, 300_000, 100, settings.pace(), settings.closing()),
            settings,
            new Silence(),
            System::currentTimeMillis,
            (group, command) -> Directories.confirm(command),
            share -> {},
            () -> MetadataImage.EMPTY,
            GroupConfigs.ofNode(BrokerSettings.DEFAULTS),
            new WakeCounts(),
            Coordinators::new);
    private ActorRef<GroupCommand> group = started();

    private final class Coordinators implements TransactionAccess {
        @Override
        public <R> CompletionStage<R> ask(
                String transactionalId, Duration atMost, Function<ActorRef<R>, TransactionCommand> command) {
            assertThat(transactionalId).isEqualTo("payments");
            return answers
                    ? AskPattern.ask(
                            coordinator.getRef(),
                            command::apply,
                            atMost,
                            kit.system().scheduler())
                    : CompletableFuture.failedFuture(new RefusedException(ErrorCode.NOT_COORDINATOR, "nobody"));
        }

        @Override
        public <R> CompletionStage<R> ask(String transactionalId, Function<ActorRef<R>, TransactionCommand> command) {
            return ask(transactionalId, PATIENCE, command);
        }

        @Override
        public CompletionStage<List<TransactionListing>> list() {
            return CompletableFuture.completedFuture(List.of());
        }

        @Override
        public CompletionStage<List<TransactionListing>> listHere() {
            return list();
        }
    }

    private ActorRef<GroupCommand> started() {
        return kit.spawn(GroupCoordinator.create(context, "g", self -> {}));
    }

    @AfterEach
    void stop() {
        kit.shutdownTestKit();
    }

    @Test
    void offsetsWaitForTheEndOfTheirTransactionWhereverTheGroupIsCoordinated() {
        TestProbe<GroupReply.OffsetsCommitted> committed = commit(5, false);
        TransactionCommand.AddGroup asked = coordinator.expectMessageClass(TransactionCommand.AddGroup.class, PATIENCE);
        assertThat(asked.request()).isEqualTo(new TransactionRequest.AddGroup(9, (short) 2, "g", true));
        committed.expectNoMessage(Duration.ofMillis(20));
        asked.replyTo().tell(new TransactionReply.Joined(null, TRANSACTION));
        assertThat(committed.receiveMessage(PATIENCE).refusals()).containsExactly((Refusal) null);
        restart();
        assertThat(fetch().offsets()).isEmpty();
        assertThat(fetch().pending()).extracting(KnownOffset::offset).containsExactly(5L);

        assertThat(end()).isNull();
        assertThat(end()).as("said again").isNull();

        restart();
        assertThat(fetch().offsets()).extracting(KnownOffset::offset).containsExactly(5L);
        assertThat(fetch().pending()).isNull();
    }

    @Test
    void anEndThatCannotBeWrittenIsNotAnsweredAsDoneAndCanBeSaidAgain() {
        TestProbe<GroupReply.OffsetsCommitted> committed = commit(5, true);
        TransactionCommand.AddGroup asked = coordinator.expectMessageClass(TransactionCommand.AddGroup.class, PATIENCE);
        assertThat(asked.request().onlyCheck()).isFalse();
        asked.replyTo().tell(new TransactionReply.Joined(null, TRANSACTION));
        committed.receiveMessage(PATIENCE);

        journal.failNextPersisted("group|g");
        assertThat(end().code()).isEqualTo(ErrorCode.NOT_COORDINATOR);
        kit.createTestProbe().expectTerminated(group, PATIENCE);
        group = started();
        assertThat(fetch().offsets()).isEmpty();
        assertThat(end()).isNull();
        assertThat(fetch().offsets()).extracting(KnownOffset::offset).containsExactly(5L);
    }

    @Test
    void whoeverWaitsForTheCoordinatorOfTheTransactionIsToldToAskAgainWhenTheGroupStops() {
        TestProbe<GroupReply.OffsetsCommitted> committed = commit(5, true);
        TransactionCommand.AddGroup asked = coordinator.expectMessageClass(TransactionCommand.AddGroup.class, PATIENCE);
        restart();
        assertThat(code(committed)).isEqualTo(ErrorCode.NOT_COORDINATOR);
        asked.replyTo().tell(new TransactionReply.Joined(null, TRANSACTION));
        assertThat(fetch().pending()).isNull();

        answers = false;
        assertThat(code(commit(6, true))).as("nobody to ask").isEqualTo(ErrorCode.NOT_COORDINATOR);
    }

    @Test
    void whatCrossesNodesSurvivesIt() {
        ActorRef<GroupReply.OffsetsCommitted> replyTo =
                kit.<GroupReply.OffsetsCommitted>createTestProbe().getRef();
        GroupCommand commit = command(5, true, replyTo);
        assertThat(crossed(commit)).isEqualTo(commit);
        GroupCommand end = new GroupCommand.EndTransaction(
                marker(), kit.<GroupReply.TransactionEnded>createTestProbe().getRef());
        assertThat(crossed(end)).isEqualTo(end);
        KnownOffset known = new KnownOffset(new TopicPartition("t", 0), TopicId.ZERO, 5, 0, "note");
        OffsetsFetched fetched = new OffsetsFetched(null, List.of(known), List.of(known));
        assertThat(crossed(fetched)).isEqualTo(fetched);
    }

    private Object crossed(Object message) {
        Serialization serialization = SerializationExtension.get(kit.system());
        byte[] bytes = serialization.serialize(message).get();
        int id = serialization.findSerializerFor(message).identifier();
        String manifest = Serializers.manifestFor(serialization.findSerializerFor(message), message);
        return serialization.deserialize(bytes, id, manifest).get();
    }

    private void restart() {
        kit.stop(group, PATIENCE);
        group = started();
    }

    private static GroupCommand command(long offset, boolean joins, ActorRef<GroupReply.OffsetsCommitted> replyTo) {
        OffsetToCommit one = new OffsetToCommit(new TopicPartition("t", 0), TopicId.ZERO, offset, 0, "note", -1);
        return new GroupCommand.CommitInTransaction(
                new GroupRequest.CommitOffsets("", null, -1, List.of(one)),
                new TransactionalProducer("payments", joins),
                9,
                (short) 2,
                replyTo);
    }

    private TestProbe<GroupReply.OffsetsCommitted> commit(long offset, boolean joins) {
        TestProbe<GroupReply.OffsetsCommitted> answer = kit.createTestProbe();
        group.tell(command(offset, joins, answer.getRef()));
        return answer;
    }

    private static ErrorCode code(TestProbe<GroupReply.OffsetsCommitted> committed) {
        return committed.receiveMessage(PATIENCE).refusals().get(0).code();
    }

    private static TransactionMarker marker() {
        return new TransactionMarker(9, (short) 3, TRANSACTION, true);
    }

    private Refusal end() {
        TestProbe<GroupReply.TransactionEnded> answer = kit.createTestProbe();
        group.tell(new GroupCommand.EndTransaction(marker(), answer.getRef()));
        return answer.receiveMessage(PATIENCE).why();
    }

    private OffsetsFetched fetch() {
        TestProbe<OffsetsFetched> answer = kit.createTestProbe();
        group.tell(new GroupCommand.FetchOffsets(
                GroupRequest.FetchOffsets.toResume(List.of(new TopicPartition("t", 0))), answer.getRef()));
        return answer.receiveMessage(PATIENCE);
    }
}
