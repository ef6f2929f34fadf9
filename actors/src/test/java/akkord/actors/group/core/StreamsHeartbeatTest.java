package akkord.actors.group.core;

import static org.assertj.core.api.Assertions.assertThat;

import akkord.protocol.config.BrokerSettings;
import akkord.protocol.domain.ErrorCode;
import akkord.protocol.group.GroupPhase;
import akkord.protocol.group.GroupType;
import akkord.protocol.group.streams.Endpoint;
import akkord.protocol.group.streams.InternalTopic;
import akkord.protocol.group.streams.StreamsStatus.Kind;
import akkord.protocol.group.streams.Tasks;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** Members of a streams group are given tasks, give them up, and go; nobody runs what another one may still run. */
@Execution(ExecutionMode.CONCURRENT)
class StreamsHeartbeatTest {

    private static final int ASSIGNMENT_INTERVAL = 1_000;

    private final Hand group = new Hand();
    private final Topics topics = new Topics();
    private final HandStreamer a = new HandStreamer(group, "a");
    private final HandStreamer b = new HandStreamer(group, "b");

    @BeforeEach
    void aTopicOfFourPartitionsAndItsChangelog() {
        group.image = topics.with("t", 4).with("changelog", 4).image();
    }

    private void aWorks() {
        a.join();
        group.pass(Hand.INITIAL_DELAY);
        assertThat(a.beat()).isEqualTo("0_0 0_1 0_2 0_3");
        a.obey();
    }

    private void bothWork() {
        aWorks();
        b.join();
        group.pass(ASSIGNMENT_INTERVAL);
        a.beat();
        a.obey();
        b.beat();
        b.obey();
        assertThat(group.phase()).isEqualTo(GroupPhase.STABLE);
    }

    @Test
    void theFirstMembersWaitForOneAnother() {
        assertThat(a.join()).isEmpty();
        assertThat(a.status()).containsExactly(Kind.ASSIGNMENT_DELAYED);
        assertThat(a.epoch).isPositive();
        assertThat(group.phase()).isEqualTo(GroupPhase.ASSIGNING);
        group.pass(1_000);
        b.join();
        group.pass(Hand.INITIAL_DELAY - 1_000);

        assertThat(a.beat()).isEqualTo("0_0 0_2");
        assertThat(b.beat()).isEqualTo("0_1 0_3");
        assertThat(a.status()).isEmpty();
        assertThat(group.describe().type()).isEqualTo(GroupType.STREAMS);
    }

    @Test
    void aTaskIsRunByItsNextMemberWhenItsFormerOneHasSaidThatItDoesNot() {
        aWorks();
        b.join();
        group.pass(ASSIGNMENT_INTERVAL);
        assertThat(b.beat()).isNull();
        assertThat(a.beat()).isEqualTo("0_0 0_1");
        assertThat(b.beat()).as("a has only been told").isNull();
        a.say(a.epoch, a.runs);
        assertThat(b.beat()).as("a says that it still runs them").isNull();
        a.obey();

        assertThat(b.beat()).isEqualTo("0_2 0_3");
    }

    @Test
    void theWaitForLaterMembersIsChangedWhileTheNodeRuns() {
        aWorks();
        group.node = BrokerSettings.DEFAULTS.with(Map.of("group.streams.assignment.interval.ms", "0"));
        b.join();

        assertThat(a.beat()).isEqualTo("0_0 0_1");
    }

    @Test
    void oneThatWasJustGivenATaskIsToldNothingElseBeforeItRunsIt() {
        aWorks();
        b.join();
        group.pass(ASSIGNMENT_INTERVAL);
        a.beat();
        a.obey();
        assertThat(b.beat()).isEqualTo("0_2 0_3");
        HandStreamer c = new HandStreamer(group, "c");
        c.join();
        group.pass(ASSIGNMENT_INTERVAL);
        // b repeats what it ran before, since an answer was lost: it may be about to take up all the same
        b.say(b.epoch, Tasks.NONE);
        c.beat();

        assertThat(c.told).isEqualTo(Tasks.NONE);
        b.obey();
        assertThat(b.told.active()).as("now it is told").isNotEqualTo(b.runs.active());
        b.obey();
        c.beat();
        assertThat(HandStreamer.text(c.told.active())).isNotEmpty();
    }

    @Test
    void aLostAnswerIsGivenAgain() {
        a.join();
        group.pass(Hand.INITIAL_DELAY);
        int heard = a.heard;
        int epoch = a.epoch;
        a.beat();
        a.heard = heard;

        assertThat(a.say(epoch, Tasks.NONE)).isEqualTo("0_0 0_1 0_2 0_3");
    }

    @Test
    void aNewCoordinatorAsksWhatMembersRunIfItMustKnow() {
        aWorks();
        group.restart();
        a.beat();
        assertThat(a.code()).as("nothing changes").isNull();
        b.join();
        group.pass(Hand.INITIAL_DELAY);
        a.beat();
        assertThat(a.code()).isEqualTo(ErrorCode.COORDINATOR_LOAD_IN_PROGRESS);
        assertThat(a.say(a.epoch, a.runs)).isEqualTo("0_0 0_1");
    }

    @Test
    void topicsOfTheApplicationAreMadeAndWaitedFor() {
        group.image = topics.without("changelog").image();
        a.join();
        assertThat(a.status()).contains(Kind.MISSING_INTERNAL_TOPICS);
        assertThat(group.made)
                .containsExactly(new InternalTopic("changelog", 4, 0, Map.of("cleanup.policy", "compact")));
        group.core.topicsMade(Map.of("changelog", "no disk has room"));
        a.beat();
        assertThat(a.last.status().toString()).contains("changelog=no disk has room");
        group.pass(Hand.INITIAL_DELAY);
        assertThat(a.beat()).isNull();
        assertThat(group.phase()).isEqualTo(GroupPhase.NOT_READY);
        group.pass(5_000);
        a.beat();
        assertThat(group.made).as("asked again").hasSize(2);
        group.image = topics.with("changelog", 4).image();

        assertThat(a.beat()).isEqualTo("0_0 0_1 0_2 0_3");
    }

    @Test
    void whoReadsATopicThatIsNotThereHasTimeToWaitForIt() {
        group.image = topics.without("t").image();
        a.join();

        assertThat(a.status()).contains(Kind.MISSING_SOURCE_TOPICS);
        assertThat(a.last.heartbeatIntervalMillis()).isEqualTo(5_000);
        assertThat(group.made).isEmpty();
    }

    @Test
    void tasksOfWhoLeavesOrFallsSilentAreTheOthers() {
        bothWork();
        b.leave();
        assertThat(a.beat()).isEqualTo("0_0 0_1 0_2 0_3");
        a.obey();
        b.join();
        group.pass(ASSIGNMENT_INTERVAL);
        a.beat();
        a.obey();
        b.beat();
        for (int i = 0; i < 4; i++) {
            group.pass(Hand.SESSION / 4);
            b.beat();
        }

        assertThat(b.beat()).as("a is gone").isNull();
        assertThat(b.obey()).isEqualTo("0_0 0_1 0_2 0_3");
        a.beat();
        assertThat(a.code()).isEqualTo(ErrorCode.UNKNOWN_MEMBER_ID);
    }

    @Test
    void whoDoesNotGiveUpInTimeIsAMemberNoMore() {
        aWorks();
        b.join();
        group.pass(ASSIGNMENT_INTERVAL);
        a.beat();
        for (long passed = 0; passed < Hand.REBALANCE; passed += 5_000) {
            group.pass(5_000);
            a.beat();
            b.beat();
        }

        assertThat(a.code()).isEqualTo(ErrorCode.UNKNOWN_MEMBER_ID);
        assertThat(HandStreamer.text(b.told.active())).isEqualTo("0_0 0_1 0_2 0_3");
    }

    @Test
    void aStaticMemberThatIsBackGoesOnWithItsTasks() {
        a.instance = "i";
        bothWork();
        String had = HandStreamer.text(a.runs.active());
        a.leaveForNow();
        b.beat();
        assertThat(b.last.tasks()).as("nobody notices").isNull();
        HandStreamer back = new HandStreamer(group, "a2");
        back.instance = "i";
        back.process = a.process;

        assertThat(back.join()).isEqualTo(had);
        a.beat();
        assertThat(a.code()).isEqualTo(ErrorCode.FENCED_INSTANCE_ID);
        HandStreamer third = new HandStreamer(group, "a3");
        third.instance = "i";
        third.join();
        assertThat(third.code()).isEqualTo(ErrorCode.UNRELEASED_INSTANCE_ID);
    }

    @Test
    void whoComesBackWithAnotherTopologyIsToldNothingOfTheFormerOne() {
        a.instance = "i";
        aWorks();
        a.leaveForNow();
        HandStreamer back = new HandStreamer(group, "a2");
        back.instance = "i";
        back.topology = HandStreamer.topology(1, "t", "u");

        assertThat(back.join()).as("u is still to be made").isEmpty();
        assertThat(back.status()).contains(Kind.MISSING_SOURCE_TOPICS);
        group.restart();
        back.say(back.epoch, back.runs);
        group.image = topics.with("u", 2).image();
        assertThat(back.beat()).isEqualTo("0_0 0_1 0_2 0_3");
    }

    @Test
    void aGroupRunsOneTopologyAtATime() {
        aWorks();
        b.topology = HandStreamer.topology(0, "t", "u");
        b.join();
        assertThat(b.code()).isEqualTo(ErrorCode.STREAMS_INVALID_TOPOLOGY_EPOCH);
        b.topology = HandStreamer.topology(-1, "t", "u");
        b.join();
        assertThat(b.code()).isEqualTo(ErrorCode.STREAMS_TOPOLOGY_FENCED);
        a.leave();
        group.image = topics.with("u", 5).without("changelog").image();
        b.join();

        assertThat(b.code()).isNull();
        assertThat(group.made.get(0).partitions()).isEqualTo(5);
    }

    @Test
    void aTopologyThatCannotWorkIsRefused() {
        a.topology = HandStreamer.topology(0);
        a.join();

        assertThat(a.code()).isEqualTo(ErrorCode.STREAMS_INVALID_TOPOLOGY);
        assertThat(group.phase()).isEqualTo(GroupPhase.DEAD);
    }

    @Test
    void everybodyHearsThatOneWantsAllToEnd() {
        bothWork();
        a.endsAll = true;
        a.beat();
        b.beat();
        assertThat(b.status()).containsExactly(Kind.SHUTDOWN_APPLICATION);
        group.restart();
        b.beat();
        assertThat(b.status()).containsExactly(Kind.SHUTDOWN_APPLICATION);
        a.leave();
        b.leave();
        b.join();
        assertThat(b.status()).as("the application is started again").doesNotContain(Kind.SHUTDOWN_APPLICATION);
    }

    @Test
    void aLeavingMemberCanRequestTheShutdown() {
        bothWork();
        a.endsAll = true;
        a.leave();
        b.beat();
        assertThat(b.status()).contains(Kind.SHUTDOWN_APPLICATION);
    }

    @Test
    void anApplicationOfStaticMembersThatHasEndedCanBeStartedAgainAtOnce() {
        a.instance = "i";
        b.instance = "j";
        bothWork();
        a.endsAll = true;
        a.beat();
        a.leaveForNow();
        b.beat();
        assertThat(b.status()).contains(Kind.SHUTDOWN_APPLICATION);
        b.leaveForNow();
        HandStreamer back = new HandStreamer(group, "a2");
        back.instance = "i";
        back.join();

        assertThat(back.status()).isEmpty();
        group.restart();
    }

    @Test
    void everybodyHearsWhereStateCanBeAskedFor() {
        a.endpoint = new Endpoint("host", 80);
        bothWork();
        a.beat();
        b.beat();
        assertThat(b.last.endpoints()).as("it knows").isNull();
        HandStreamer c = new HandStreamer(group, "c");
        c.join();

        assertThat(c.last.endpoints()).hasSize(1);
        assertThat(c.last.endpoints().get(0).active()).isEqualTo(Map.of("t", List.of(0, 1)));
        a.leave();
        b.beat();
        assertThat(b.last.endpoints()).isEmpty();
    }

    @Test
    void copiesOfStateAreKeptAsTheGroupIsSet() {
        bothWork();
        group.config = Map.of("streams.num.standby.replicas", "1", "streams.rack.aware.assignment.tags", "zone");
        a.beat();
        b.beat();

        assertThat(HandStreamer.text(a.told.standby())).isEqualTo(HandStreamer.text(b.runs.active()));
        assertThat(HandStreamer.text(b.told.standby())).isEqualTo(HandStreamer.text(a.runs.active()));
        assertThat(a.status()).containsExactly(Kind.MISSING_CLIENT_TAGS);
    }

    @Test
    void commitsOfATaskCountFromTheEpochInWhichItWasGiven() {
        aWorks();
        int before = a.epoch;
        b.join();
        group.pass(ASSIGNMENT_INTERVAL);
        a.beat();
        assertThat(group.commit("a", before, "t", 3, 7))
                .as("what it is giving up")
                .isNull();
        a.obey();
        b.beat();
        assertThat(group.commit("a", before, "t", 0, 7)).as("what it has kept").isNull();
        assertThat(group.commit("a", before, "t", 3, 8)).isEqualTo(ErrorCode.STALE_MEMBER_EPOCH);
        assertThat(group.commit("b", b.epoch, "t", 3, 9)).isNull();
        assertThat(group.commit("x", 1, "t", 3, 9)).isEqualTo(ErrorCode.UNKNOWN_MEMBER_ID);

        assertThat(group.offsets()).isEqualTo(Map.of("t-0", 7L, "t-3", 9L));
    }

    @Test
    void otherProtocolsAreKeptOutWhileThereAreMembers() {
        aWorks();
        assertThat(Hand.code(group.join("", "t").get().why())).isEqualTo(ErrorCode.INCONSISTENT_GROUP_PROTOCOL);
        assertThat(group.delete()).isEqualTo(ErrorCode.NON_EMPTY_GROUP);
        HandMember consumer = new HandMember(group, "c");
        consumer.join("t");
        assertThat(consumer.code()).isEqualTo(ErrorCode.GROUP_ID_NOT_FOUND);
        a.leave();
        group.commit("", -1, "t", 0, 5);
        List<String> classic = group.stable(1);
        a.join();

        assertThat(a.code()).isEqualTo(ErrorCode.GROUP_ID_NOT_FOUND);
        group.leave(classic.get(0), null);
        a.join();
        assertThat(a.code()).isNull();
        assertThat(group.offsets()).isEqualTo(Map.of("t-0", 5L));
        group.restart();
        assertThat(group.describe().type()).isEqualTo(GroupType.STREAMS);
    }
}
