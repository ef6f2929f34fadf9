package akkord.actors.group;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.testkit.typed.javadsl.ActorTestKit;
import akka.actor.testkit.typed.javadsl.FishingOutcomes;
import akka.actor.testkit.typed.javadsl.TestProbe;
import akka.actor.typed.ActorRef;
import akka.persistence.testkit.JournalOperation;
import akka.persistence.testkit.PersistenceTestKitPlugin;
import akka.persistence.testkit.PersistenceTestKitSnapshotPlugin;
import akka.persistence.testkit.ProcessingPolicy;
import akka.persistence.testkit.ProcessingResult;
import akka.persistence.testkit.ProcessingSuccess;
import akka.persistence.testkit.StorageFailure;
import akka.persistence.testkit.WriteEvents;
import akka.persistence.testkit.javadsl.PersistenceTestKit;
import akkord.actors.door.Silence;
import akkord.actors.gather.Reminder;
import akkord.actors.group.core.GroupLimits;
import akkord.protocol.config.BrokerSettings;
import akkord.protocol.config.GroupConfigs;
import akkord.protocol.domain.ErrorCode;
import akkord.protocol.domain.TopicId;
import akkord.protocol.domain.TopicPartition;
import akkord.protocol.group.DirectoryCommand.Announced;
import akkord.protocol.group.GroupCommand;
import akkord.protocol.group.GroupListing;
import akkord.protocol.group.GroupPhase;
import akkord.protocol.group.GroupReply;
import akkord.protocol.group.GroupRequest;
import akkord.protocol.group.GroupRequest.MemberProtocol;
import akkord.protocol.group.GroupRequest.OffsetToCommit;
import akkord.protocol.group.GroupType;
import akkord.protocol.metadata.MetadataImage;
import akkord.protocol.transaction.TransactionAccess;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** A group whose journal takes its time, or never answers. */
class SlowWriteTest {

    private static final Duration PATIENCE = Duration.ofSeconds(20);
    private static final int MANY = 300;

    private final Config config = ConfigFactory.parseString("""
                    akkord.group.stop-timeout = 300 ms
                    akka.log-dead-letters = off
                    """)
            .withFallback(PersistenceTestKitPlugin.config())
            .withFallback(PersistenceTestKitSnapshotPlugin.config())
            .withFallback(ConfigFactory.load());
    private final ActorTestKit kit = ActorTestKit.create("slow", config);
    private final HeldJournal journal = new HeldJournal();
    private final GroupSettings settings = GroupSettings.from(config.getConfig("akkord.group"));
    private final TestProbe<GroupListing> listings = kit.createTestProbe();
    private volatile long sleptMillis;
    private final ActorRef<GroupCommand> group = started();

    private ActorRef<GroupCommand> started() {
        PersistenceTestKit.create(kit.system()).withPolicy(journal);
        GroupContext context = new GroupContext(
                7,
                GroupLimits.of(
                        BrokerSettings.of(Map.of("group.initial.rebalance.delay.ms", "50")),
                        300_000,
                        100,
                        settings.pace(),
                        settings.closing()),
                settings,
                new Silence(),
                () -> System.currentTimeMillis() + sleptMillis,
                (group, command) -> listings.getRef().tell(Directories.confirm(command)),
                share -> {},
                () -> MetadataImage.EMPTY,
                GroupConfigs.ofNode(BrokerSettings.DEFAULTS),
                new WakeCounts(),
                () -> TransactionAccess.NONE);
        return kit.spawn(GroupCoordinator.create(context, "g", self -> {}));
    }

    @AfterEach
    void stop() {
        journal.mayWrite.release(MANY);
        kit.shutdownTestKit();
    }

    @Test
    void whatIsAskedWhileHundredsOfAnswersComeAtOnceIsAnsweredToo() throws InterruptedException {
        TestProbe<GroupReply.Joined> joined = join();
        journal.writes.acquire(); // the generation, which nobody has asked for just now
        GroupListing listing = new GroupListing("g", "consumer", GroupPhase.PREPARING_REBALANCE, GroupType.CLASSIC);
        for (int i = 0; i < MANY; i++) group.unsafeUpcast().tell(new Announced(listing));
        TestProbe<GroupReply.Located> located = kit.createTestProbe();
        group.tell(GroupCommand.Locate.of(located.getRef()));
        journal.mayWrite.release();
        assertThat(joined.receiveMessage(PATIENCE).why()).isNull();
        assertThat(located.receiveMessage(PATIENCE).node()).isEqualTo(7);
    }

    @Test
    void aGroupWhoseWriteNeverEndsStopsAllTheSame() throws InterruptedException {
        TestProbe<GroupReply.Joined> joined = join();
        journal.writes.acquire();
        group.tell(GroupCommand.Stop.STOP);
        assertThat(joined.receiveMessage(PATIENCE).why().code()).isEqualTo(ErrorCode.NOT_COORDINATOR);
        kit.createTestProbe().expectTerminated(group, PATIENCE);
    }

    @Test
    void membersAreNotSilentWhileTheirGroupCannotHearThem() throws InterruptedException {
        TestProbe<GroupReply.Joined> joining = join();
        journal.mayWrite.release();
        GroupReply.Joined joined = joining.receiveMessage(PATIENCE);
        GroupRequest.Sync sync =
                new GroupRequest.Sync(joined.memberId(), null, joined.generation(), "consumer", "range", Map.of());
        TestProbe<GroupReply.Synced> synced = kit.createTestProbe();
        group.tell(new GroupCommand.Sync(sync, synced.getRef()));
        journal.writes.acquire(2);
        sleptMillis = 60_000;
        group.unsafeUpcast().tell(Reminder.DEADLINE);
        journal.mayWrite.release(MANY);
        assertThat(synced.receiveMessage(PATIENCE).why()).isNull();
        TestProbe<GroupReply.HeartbeatSeen> seen = kit.createTestProbe();
        group.tell(new GroupCommand.Heartbeat(
                new GroupRequest.Heartbeat(joined.memberId(), null, joined.generation()), seen.getRef()));
        assertThat(seen.receiveMessage(PATIENCE).why()).isNull();
    }

    @Test
    void aGroupThatIsDeletedWhileItsCoordinatorMovesIsTakenFromTheList() throws InterruptedException {
        TestProbe<GroupReply.OffsetsCommitted> committed = kit.createTestProbe();
        TestProbe<GroupReply.Deleted> deleted = kit.createTestProbe();
        OffsetToCommit offset = new OffsetToCommit(new TopicPartition("t", 0), TopicId.ZERO, 1, 0, "", -1);
        group.tell(new GroupCommand.CommitOffsets(
                new GroupRequest.CommitOffsets("", null, -1, List.of(offset)), committed.getRef()));
        journal.writes.acquire();
        group.tell(new GroupCommand.Delete(deleted.getRef()));
        group.tell(GroupCommand.Stop.STOP);
        journal.mayWrite.release(MANY);
        assertThat(deleted.receiveMessage(PATIENCE).why()).isNull();
        listings.fishForMessage(
                PATIENCE,
                listing -> listing.phase() == GroupPhase.DEAD
                        ? FishingOutcomes.complete()
                        : FishingOutcomes.continueAndIgnore());
    }

    /** A member would wait for as long as two rebalances may take. */
    @Test
    void nobodyWaitsForACoordinatorThatCannotReadWhereItWas() {
        journal.readable = false;
        ActorRef<GroupCommand> unread = started();
        TestProbe<GroupReply.Joined> joined = join(unread);
        journal.mayFail.release(MANY);
        assertThat(joined.receiveMessage(PATIENCE).why().code()).isEqualTo(ErrorCode.NOT_COORDINATOR);
        kit.createTestProbe().expectTerminated(unread, PATIENCE);
    }

    private TestProbe<GroupReply.Joined> join() {
        return join(group);
    }

    private TestProbe<GroupReply.Joined> join(ActorRef<GroupCommand> coordinator) {
        TestProbe<GroupReply.Joined> joined = kit.createTestProbe();
        coordinator.tell(new GroupCommand.Join(
                new GroupRequest.Join(
                        "",
                        null,
                        "client",
                        "/127.0.0.1",
                        10_000,
                        60_000,
                        "consumer",
                        List.of(new MemberProtocol("range", new byte[] {1})),
                        false,
                        true,
                        ""),
                joined.getRef()));
        return joined;
    }

    /** Writes when it is allowed to. */
    private static final class HeldJournal implements ProcessingPolicy<JournalOperation> {
        private final Semaphore writes = new Semaphore(0);
        private final Semaphore mayWrite = new Semaphore(0);
        private final Semaphore mayFail = new Semaphore(0);
        private volatile boolean readable = true;

        @Override
        public ProcessingResult tryProcess(String persistenceId, JournalOperation operation) {
            if (operation instanceof WriteEvents) {
                writes.release();
                mayWrite.acquireUninterruptibly();
                return ProcessingSuccess.getInstance();
            }
            if (readable) return ProcessingSuccess.getInstance();
            mayFail.acquireUninterruptibly();
            return StorageFailure.create();
        }
    }
}
