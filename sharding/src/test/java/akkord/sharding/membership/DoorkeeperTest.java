package akkord.sharding.membership;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.testkit.typed.javadsl.ActorTestKit;
import akka.actor.testkit.typed.javadsl.TestProbe;
import akka.actor.typed.ActorRef;
import akka.actor.typed.Props;
import akka.actor.typed.javadsl.Behaviors;
import akka.cluster.typed.Cluster;
import akka.cluster.typed.Join;
import akka.cluster.typed.SelfUp;
import akka.cluster.typed.Subscribe;
import akkord.protocol.metadata.FeatureLevel;
import akkord.protocol.metadata.MetadataImage;
import akkord.sharding.membership.Handshake.Answer;
import akkord.sharding.membership.Handshake.Hello;
import akkord.sharding.membership.Handshake.Kind;
import akkord.sharding.settings.HostPort;
import akkord.sharding.settings.NodeSettings.Joining;
import com.typesafe.config.ConfigFactory;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** What a member says to nodes that ask for its cluster. */
@Execution(ExecutionMode.CONCURRENT)
class DoorkeeperTest {

    private final ActorTestKit kit = newKit();

    private final TestProbe<Answer> answers = kit.createTestProbe();

    private static ActorTestKit newKit() {
        return ActorTestKit.create("doorkeeper", ConfigFactory.parseString("""
            akka.actor.provider = cluster
            akka.remote.artery.canonical { hostname = "127.0.0.1", port = 0 }
            akka.cluster.roles = [node-1]
            akka.cluster.jmx.enabled = off
            """).withFallback(ConfigFactory.load()));
    }

    @AfterEach
    void end() {
        kit.shutdownTestKit();
    }

    @Test
    void nobodyIsLetIntoANewClusterBeforeItsJournalIsThere() {
        Cluster cluster = Cluster.get(kit.system());
        TestProbe<SelfUp> up = kit.createTestProbe();
        cluster.subscriptions().tell(Subscribe.create(up.ref(), SelfUp.class));
        cluster.manager().tell(Join.create(cluster.selfMember().address()));
        up.receiveMessage(Duration.ofSeconds(30));

        AtomicBoolean journalIsThere = new AtomicBoolean();
        ClusterJoin.LocalState local = new ClusterJoin.LocalState(
                () -> null,
                () -> FeatureLevel.FIRST,
                () -> MetadataImage.EMPTY,
                Set::of,
                new ForgottenVotes(),
                journalIsThere::get,
                journalIsThere::get);
        Admission admission = new Admission(1, "a:1", 7, Duration.ofMinutes(5), Duration.ofSeconds(10), false, false);
        ActorRef<Hello> doorkeeper =
                kit.spawn(Doorkeeper.create(admission, local, () -> true, caller -> {}, Clock.systemUTC()));

        Answer early = ask(doorkeeper);
        assertThat(early.kind()).isEqualTo(Kind.NOT_IN_A_CLUSTER);
        assertThat(early.bound())
                .as("it does not count among those who may form one")
                .isTrue();
        journalIsThere.set(true);
        assertThat(ask(doorkeeper).kind()).isEqualTo(Kind.COME_IN);
    }

    /** The others would take back the vote of one that says so, as soon as it stops. */
    @Test
    void aNodeThatWasTakenInSaysNoMoreThatItHasForgottenHowItVoted() {
        ActorTestKit other = newKit();
        try {
            TestProbe<Hello> heard = kit.createTestProbe();
            other.system()
                    .systemActorOf(
                            Behaviors.<Hello>receiveMessage(hello -> {
                                heard.ref().tell(hello);
                                return Behaviors.same();
                            }),
                            Doorkeeper.NAME,
                            Props.empty());
            HostPort there = HostPort.parse(
                    Doorkeeper.hostPort(Cluster.get(other.system()).selfMember().address()));
            ClusterJoin.Start start = new ClusterJoin.Start(1, List.of(there), new Formation.AtOnce(), true);
            ClusterJoin.LocalState local = new ClusterJoin.LocalState(
                    () -> "ours",
                    () -> FeatureLevel.NEWEST,
                    () -> MetadataImage.EMPTY,
                    () -> Set.of(1, 2),
                    new ForgottenVotes(),
                    () -> true,
                    () -> false);
            Duration second = Duration.ofSeconds(1);
            Joining bounds = new Joining(
                    Duration.ofMinutes(1),
                    Duration.ofMinutes(1),
                    second,
                    second,
                    second,
                    Duration.ofMinutes(5),
                    second);
            ClusterJoin.join(kit.system(), start, bounds, Clock.systemUTC(), local);
            Hello hello = heard.receiveMessage(Duration.ofSeconds(30));
            assertThat(hello.votesAnew()).isFalse();
            assertThat(hello.clusterId()).isEqualTo("ours");
        } finally {
            other.shutdownTestKit();
        }
    }

    private Answer ask(ActorRef<Hello> doorkeeper) {
        doorkeeper.tell(new Hello(
                Handshake.PROTOCOL_VERSION, 2, "b:1", null, System.currentTimeMillis(), true, false, 1, answers.ref()));
        return answers.receiveMessage(Duration.ofSeconds(30));
    }
}
