package akkord.sharding.node;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.ActorSystem;
import akka.actor.ExtendedActorSystem;
import akka.actor.Identify;
import akka.pattern.Patterns;
import akkord.sharding.settings.ConfigLayers;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.time.Duration;
import java.util.List;
import java.util.Properties;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class RemotingFirstTest {

    private static final Duration PATIENCE = Duration.ofSeconds(60);
    private static final int TASK_MILLIS = 2;

    private static final Config CONFIG = ConfigFactory.parseString("""
                    akka.actor.provider = remote
                    akka.remote.warn-about-direct-use = off
                    akka.remote.artery.canonical { hostname = 127.0.0.1, port = 0 }
                    akkord.grpc-dispatcher.fork-join-executor.parallelism-max = 1
                    """)
            .withFallback(ConfigLayers.load(null, List.of(), new Properties()).effective());

    @Test
    void anotherNodeGetsResponsesWhileTheWorkOfClientsIsQueued() {
        ActorSystem busy = ActorSystem.create("busy", CONFIG);
        ActorSystem other = ActorSystem.create("other", CONFIG);
        CountDownLatch over = new CountDownLatch(1);
        try {
            assertAnswers(busy, other);
            Executor shared = busy.dispatchers().lookup("akkord.grpc-dispatcher");
            for (long i = 0; i < 2 * PATIENCE.toMillis() / TASK_MILLIS; i++) shared.execute(() -> work(over));

            for (int i = 0; i < 10; i++) assertAnswers(busy, other);
        } finally {
            over.countDown();
            other.terminate();
            busy.terminate();
        }
        assertThat(other.getWhenTerminated()).succeedsWithin(PATIENCE);
        assertThat(busy.getWhenTerminated()).succeedsWithin(PATIENCE);
    }

    private static void assertAnswers(ActorSystem asked, ActorSystem asker) {
        String guardian = ((ExtendedActorSystem) asked).provider().getDefaultAddress() + "/user";
        assertThat(Patterns.ask(asker.actorSelection(guardian), new Identify(1), PATIENCE))
                .succeedsWithin(PATIENCE);
    }

    private static void work(CountDownLatch over) {
        try {
            over.await(TASK_MILLIS, TimeUnit.MILLISECONDS);
        } catch (InterruptedException stopped) {
            Thread.currentThread().interrupt();
        }
    }
}
