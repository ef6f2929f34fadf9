package akkord.actors.group;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.testkit.typed.javadsl.ActorTestKit;
import akka.actor.testkit.typed.javadsl.TestProbe;
import akka.actor.typed.ActorRef;
import akka.persistence.testkit.PersistenceTestKitPlugin;
import akka.persistence.testkit.PersistenceTestKitSnapshotPlugin;
import akkord.actors.door.Silence;
import akkord.actors.group.core.GroupLimits;
import akkord.protocol.config.BrokerSettings;
import akkord.protocol.config.GroupConfigs;
import akkord.protocol.domain.TopicId;
import akkord.protocol.domain.TopicPartition;
import akkord.protocol.group.DirectoryCommand.Announce;
import akkord.protocol.group.GroupCommand;
import akkord.protocol.group.GroupPhase;
import akkord.protocol.group.GroupReply;
import akkord.protocol.group.GroupRequest;
import akkord.protocol.metadata.MetadataImage;
import akkord.protocol.transaction.TransactionAccess;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** A client learns that a group was created or deleted only when lists agree. The test plays the directory, and sets the clock. */
class GroupListingTest {

    private static final Duration PATIENCE = Duration.ofSeconds(20);

    private final Config config = PersistenceTestKitPlugin.config()
            .withFallback(PersistenceTestKitSnapshotPlugin.config())
            .withFallback(ConfigFactory.load());
    private final ActorTestKit kit = ActorTestKit.create("listing", config);
    private final GroupSettings settings = GroupSettings.from(config.getConfig("akkord.group"));
    private final TestProbe<Object> seen = kit.createTestProbe();
    private volatile long nowMillis = 1_000_000;
    private final GroupContext context = new GroupContext(
            7,
            GroupLimits.of(BrokerSettings.DEFAULTS, 300_000, 100, settings.pace(), settings.closing()),
            settings,
            new Silence(),
            () -> nowMillis,
            (group, command) -> seen.getRef().tell(command),
            share -> {},
            () -> MetadataImage.EMPTY,
            GroupConfigs.ofNode(BrokerSettings.DEFAULTS),
            new WakeCounts(),
            () -> TransactionAccess.NONE);
    private final ActorRef<GroupCommand> group = kit.spawn(GroupCoordinator.create(context, "g", self -> {}));

    @AfterEach
    void stop() {
        kit.shutdownTestKit();
    }

    @Test
    void theRepliesToTheFirstCommitAndToTheDeletionFollowTheDirectorysConfirmation() {
        commit();
        Directories.confirm(seen.expectMessageClass(Announce.class, PATIENCE));
        next(GroupReply.OffsetsCommitted.class);

        group.tell(new GroupCommand.Delete(seen.getRef().narrow()));
        Announce deletion = seen.expectMessageClass(Announce.class, PATIENCE);
        assertThat(deletion.listing().phase()).isEqualTo(GroupPhase.DEAD);
        Directories.confirm(deletion);
        assertThat(next(GroupReply.Deleted.class).why()).isNull();
    }

    @Test
    void aDirectoryThatIsAwayOnlyDelaysTheReply() {
        commit();
        seen.expectMessageClass(Announce.class, PATIENCE);
        nowMillis += 60_000;
        assertThat(next(GroupReply.OffsetsCommitted.class).refusals()).containsOnlyNulls();
    }

    /** Passes over repeated announcements. */
    private <T> T next(Class<T> type) {
        Object message = seen.receiveMessage(PATIENCE);
        return message instanceof Announce ? next(type) : type.cast(message);
    }

    private void commit() {
        var offset = new GroupRequest.OffsetToCommit(new TopicPartition("t", 0), TopicId.ZERO, 5, 0, "", -1);
        group.tell(new GroupCommand.CommitOffsets(
                new GroupRequest.CommitOffsets("", null, -1, List.of(offset)),
                seen.getRef().narrow()));
    }
}
