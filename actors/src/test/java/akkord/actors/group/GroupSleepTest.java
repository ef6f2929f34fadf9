package akkord.actors.group;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.testkit.typed.javadsl.ActorTestKit;
import akka.actor.testkit.typed.javadsl.TestProbe;
import akka.actor.typed.ActorRef;
import akka.persistence.testkit.PersistenceTestKitPlugin;
import akka.persistence.testkit.PersistenceTestKitSnapshotPlugin;
import akkord.actors.door.Silence;
import akkord.actors.gather.Reminder;
import akkord.actors.group.core.GroupLimits;
import akkord.protocol.config.BrokerSettings;
import akkord.protocol.config.GroupConfigs;
import akkord.protocol.domain.ErrorCode;
import akkord.protocol.group.DirectoryCommand;
import akkord.protocol.group.GroupCommand;
import akkord.protocol.group.GroupListing;
import akkord.protocol.group.GroupReply;
import akkord.protocol.group.GroupRequest;
import akkord.protocol.group.GroupRequest.MemberProtocol;
import akkord.protocol.metadata.MetadataImage;
import akkord.protocol.transaction.TransactionAccess;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Which groups sleep soon and which stay awake for a while. A while is an hour here. */
class GroupSleepTest {

    private static final Duration PATIENCE = Duration.ofSeconds(20);
    private static final Duration MUCH_LONGER_THAN_A_MOMENT = Duration.ofMillis(500);

    private final Config config = ConfigFactory.parseString("""
                    akkord.group.passivate-after = 1 h
                    akkord.group.passivate-after-request = 50 ms
                    akkord.group.wakings-max = 3
                    """)
            .withFallback(PersistenceTestKitPlugin.config())
            .withFallback(PersistenceTestKitSnapshotPlugin.config())
            .withFallback(ConfigFactory.load());
    private final ActorTestKit kit = ActorTestKit.create("sleep", config);
    private final GroupSettings settings = GroupSettings.from(config.getConfig("akkord.group"));
    private final TestProbe<String> slept = kit.createTestProbe();
    private volatile long laterMillis;
    private final ActorRef<DirectoryCommand> directory =
            kit.spawn(GroupDirectory.create("0", settings, name -> {}, listed -> {}));
    private final GroupContext context = new GroupContext(
            7,
            GroupLimits.of(
                    BrokerSettings.of(Map.of("group.initial.rebalance.delay.ms", "0")),
                    300_000,
                    100,
                    settings.pace(),
                    settings.closing()),
            settings,
            new Silence(),
            () -> System.currentTimeMillis() + laterMillis,
            (group, command) -> directory.tell(command),
            share -> {},
            () -> MetadataImage.EMPTY,
            GroupConfigs.ofNode(BrokerSettings.DEFAULTS),
            new WakeCounts(),
            () -> TransactionAccess.NONE);

    @AfterEach
    void stop() {
        kit.shutdownTestKit();
    }

    @Test
    void aGroupThatIsOnlyAskedSleepsAtOnceUntilItIsWokenAgainAndAgain() {
        for (int waking = 1; waking <= settings.wakingsMax(); waking++) {
            ActorRef<GroupCommand> group = woken("g");
            slept.expectMessage(PATIENCE, "g sleeps");
            kit.stop(group, PATIENCE);
        }
        woken("g");
        slept.expectNoMessage(MUCH_LONGER_THAN_A_MOMENT);
        woken("another");
        slept.expectMessage(PATIENCE, "another sleeps");
    }

    @Test
    void aGroupWhoseMembersHaveLeftStaysAwakeForThoseWhoComeBack() {
        ActorRef<GroupCommand> group = woken("g");
        TestProbe<GroupReply.Joined> joined = kit.createTestProbe();
        group.tell(join("", false, joined));
        String member = joined.receiveMessage(PATIENCE).memberId();
        TestProbe<GroupReply.Left> left = kit.createTestProbe();
        group.tell(new GroupCommand.Leave(
                new GroupRequest.Leave(List.of(new GroupRequest.Leaver(member, null, ""))), left.getRef()));
        assertThat(left.receiveMessage(PATIENCE).why()).isNull();
        slept.expectNoMessage(MUCH_LONGER_THAN_A_MOMENT);
    }

    @Test
    void aGroupWhoseOnlyMemberNeverCameBackWithItsNewIdIsListedNoMore() {
        ActorRef<GroupCommand> group = woken("g");
        TestProbe<GroupReply.Joined> joined = kit.createTestProbe();
        group.tell(join("", true, joined));
        assertThat(joined.receiveMessage(PATIENCE).why().code()).isEqualTo(ErrorCode.MEMBER_ID_REQUIRED);
        joined.awaitAssert(PATIENCE, () -> assertThat(listed()).containsExactly("g"));
        laterMillis = 600_000;
        group.unsafeUpcast().tell(Reminder.DEADLINE);
        joined.awaitAssert(PATIENCE, () -> assertThat(listed()).hasSize(0));
    }

    private List<String> listed() {
        TestProbe<DirectoryCommand.Groups> answer = kit.createTestProbe();
        directory.tell(new DirectoryCommand.ListGroups("", answer.getRef()));
        return answer.receiveMessage(PATIENCE).groups().stream()
                .map(GroupListing::group)
                .toList();
    }

    private static GroupCommand join(String member, boolean needsId, TestProbe<GroupReply.Joined> joined) {
        return new GroupCommand.Join(
                new GroupRequest.Join(
                        member,
                        null,
                        "client",
                        "/127.0.0.1",
                        10_000,
                        60_000,
                        "consumer",
                        List.of(new MemberProtocol("range", new byte[] {1})),
                        needsId,
                        true,
                        ""),
                joined.getRef());
    }

    /** Started anew and asked something. */
    private ActorRef<GroupCommand> woken(String name) {
        ActorRef<GroupCommand> group = kit.spawn(
                GroupCoordinator.create(context, name, self -> slept.getRef().tell(name + " sleeps")));
        TestProbe<GroupReply.Located> answer = kit.createTestProbe();
        group.tell(GroupCommand.Locate.of(answer.getRef()));
        answer.receiveMessage(PATIENCE);
        return group;
    }
}
