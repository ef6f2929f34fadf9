package akkord.sharding.group;

import akka.actor.testkit.typed.javadsl.ActorTestKit;
import akka.actor.testkit.typed.javadsl.TestProbe;
import akka.cluster.ClusterEvent.UnreachableMember;
import akka.cluster.typed.Cluster;
import com.typesafe.config.ConfigFactory;
import java.time.Duration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class GroupWatchTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    private final ActorTestKit kit =
            ActorTestKit.create("group-watch", ConfigFactory.parseString("""
            akka.actor.provider = cluster
            akka.remote.artery.canonical { hostname = "127.0.0.1", port = 0 }
            akka.cluster.jmx.enabled = off
            """).withFallback(ConfigFactory.load()));

    @AfterEach
    void end() {
        kit.shutdownTestKit();
    }

    @Test
    void sweepsPeriodicallyAndReportsAnUnreachableNode() {
        TestProbe<String> sweeps = kit.createTestProbe();
        TestProbe<String> losses = kit.createTestProbe();
        kit.spawn(GroupWatch.create(() -> sweeps.ref().tell("sweep"), Duration.ofMillis(50), () -> losses.ref()
                .tell("lost")));
        sweeps.receiveSeveralMessages(2, TIMEOUT);

        // repeated, because the actor subscribes asynchronously
        UnreachableMember event =
                new UnreachableMember(Cluster.get(kit.system()).selfMember());
        losses.awaitAssert(TIMEOUT, () -> {
            kit.system().classicSystem().eventStream().publish(event);
            return losses.expectMessage(Duration.ofMillis(100), "lost");
        });
    }
}
