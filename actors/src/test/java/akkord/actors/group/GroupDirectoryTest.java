package akkord.actors.group;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.testkit.typed.javadsl.ActorTestKit;
import akka.actor.testkit.typed.javadsl.TestProbe;
import akka.actor.typed.ActorRef;
import akka.persistence.testkit.PersistenceTestKitPlugin;
import akka.persistence.testkit.PersistenceTestKitSnapshotPlugin;
import akka.persistence.testkit.javadsl.PersistenceTestKit;
import akka.serialization.SerializationExtension;
import akkord.protocol.domain.ListParts;
import akkord.protocol.group.DirectoryCommand;
import akkord.protocol.group.DirectoryCommand.Announce;
import akkord.protocol.group.DirectoryCommand.Announced;
import akkord.protocol.group.DirectoryCommand.Groups;
import akkord.protocol.group.DirectoryCommand.ListGroups;
import akkord.protocol.group.DirectoryCommand.SweepDue;
import akkord.protocol.group.GroupListing;
import akkord.protocol.group.GroupPhase;
import akkord.protocol.group.GroupType;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.time.Duration;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** What groups say of themselves all at once is written down together, and none of it is lost. */
class GroupDirectoryTest {

    private static final Duration PATIENCE = Duration.ofSeconds(20);
    private static final int MANY = 5000;
    private static final int FRAME_BYTES = 256 << 10;

    private final Config config = ConfigFactory.parseString("""
                    akka.persistence.testkit.events.serialize = on
                    akka.persistence.testkit.snapshots.serialize = on
                    """)
            .withFallback(PersistenceTestKitPlugin.config())
            .withFallback(PersistenceTestKitSnapshotPlugin.config())
            .withFallback(ConfigFactory.load());
    private final ActorTestKit kit = ActorTestKit.create("directory", config);
    private final PersistenceTestKit journal = PersistenceTestKit.create(kit.system());
    private final TestProbe<Announced> confirmed = kit.createTestProbe();
    private final TestProbe<Set<String>> compared = kit.createTestProbe();
    private final TestProbe<String> swept = kit.createTestProbe();
    private ActorRef<DirectoryCommand> directory = started();

    private ActorRef<DirectoryCommand> started() {
        return kit.spawn(GroupDirectory.create(
                "0",
                GroupSettings.from(config.getConfig("akkord.group")),
                swept.getRef()::tell,
                compared.getRef()::tell));
    }

    @AfterEach
    void stop() {
        kit.shutdownTestKit();
    }

    @Test
    void thousandsOfGroupsMadeAtOnceAreAllListed() {
        Set<String> names = IntStream.range(0, MANY).mapToObj(i -> "g-" + i).collect(Collectors.toSet());
        names.forEach(name -> announce(name, GroupPhase.EMPTY));
        Set<String> confirmedNames = new HashSet<>();
        for (int i = 0; i < MANY; i++)
            confirmedNames.add(confirmed.receiveMessage(PATIENCE).listing().group());
        assertThat(confirmedNames).isEqualTo(names);
        assertThat(listed()).isEqualTo(names);
        restart();
        assertThat(listed()).as("after a restart").isEqualTo(names);
    }

    @Test
    void ofWhatAGroupSaysInOneWriteTheLastCounts() {
        announce("first", GroupPhase.EMPTY); // the others wait for it
        announce("gone", GroupPhase.STABLE);
        announce("gone", GroupPhase.DEAD);
        announce("back", GroupPhase.DEAD);
        announce("back", GroupPhase.STABLE);
        for (int i = 0; i < 5; i++) confirmed.receiveMessage(PATIENCE);
        assertThat(listed()).containsExactlyInAnyOrder("first", "back");
        restart();
        assertThat(listed()).as("after a restart").containsExactlyInAnyOrder("first", "back");
        announce("back", GroupPhase.DEAD);
        confirmed.receiveMessage(PATIENCE);
        assertThat(listed()).containsExactly("first");
    }

    @Test
    void whatIsKnownIsNotWrittenAgain() {
        announce("g", GroupPhase.PREPARING_REBALANCE);
        confirmed.receiveMessage(PATIENCE);
        journal.expectNextPersistedClass("group-directory|0", DirectoryEvent.Listed.class);
        announce("g", GroupPhase.STABLE);
        confirmed.receiveMessage(PATIENCE);
        journal.expectNothingPersisted("group-directory|0");
    }

    @Test
    void afterARestartGroupsWithMembersAreNotShownAsEmptyAndAreAskedForTheirPhase() {
        announce("idle", GroupPhase.EMPTY);
        announce("busy", GroupPhase.STABLE);
        confirmed.receiveSeveralMessages(2, PATIENCE);
        restart();
        assertThat(listed("").toCompletableFuture().join().entries())
                .extracting(listing -> listing.group() + " " + listing.phase())
                .containsExactly("busy STABLE", "idle EMPTY");
        swept.expectMessage(PATIENCE, "busy");
    }

    /** It may list groups that are gone, and others may be there: whoever knows what is stored finds out. */
    @Test
    void whatIsListedIsComparedNowAndThen() {
        announce("g", GroupPhase.EMPTY);
        directory.tell(new SweepDue(1));
        assertThat(compared.receiveMessage(PATIENCE)).containsExactly("g");
    }

    private void announce(String group, GroupPhase phase) {
        GroupListing listing = new GroupListing(group, "consumer", phase, GroupType.CLASSIC);
        directory.tell(new Announce(listing, Long.MAX_VALUE, confirmed.getRef()));
    }

    /** As other nodes ask, who must be able to send and to take each message. */
    private Set<String> listed() {
        return ListParts.all(this::listed, GroupListing::group).toCompletableFuture().join().stream()
                .map(GroupListing::group)
                .collect(Collectors.toSet());
    }

    private CompletionStage<ListParts.Part<GroupListing>> listed(String after) {
        TestProbe<Groups> answer = kit.createTestProbe();
        directory.tell(new ListGroups(after, answer.getRef()));
        Groups part = answer.receiveMessage(PATIENCE);
        assertThat(SerializationExtension.get(kit.system()).serialize(part).get())
                .hasSizeLessThan(FRAME_BYTES);
        return CompletableFuture.completedFuture(new ListParts.Part<>(part.groups(), part.more()));
    }

    private void restart() {
        TestProbe<Object> watching = kit.createTestProbe();
        directory.tell(DirectoryCommand.Stop.STOP);
        watching.expectTerminated(directory, PATIENCE);
        directory = started();
    }
}
