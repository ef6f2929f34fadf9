package akkord.sharding.node;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.ActorSystem;
import akkord.sharding.settings.ConfigLayers;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.time.Duration;
import java.util.List;
import java.util.Properties;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.junit.jupiter.api.Test;

class InArrivalOrderTest {

    private static final Duration PATIENCE = Duration.ofSeconds(60);

    private static final Config CONFIG = ConfigFactory.parseString("""
                    akka.actor.provider = local
                    akkord.journal-dispatcher.fork-join-executor.parallelism-max = 1
                    """)
            .withFallback(ConfigLayers.load(null, List.of(), new Properties()).effective());

    @Test
    void aTaskFromOutsideRunsWhileTheJournalsThreadKeepsItselfBusy() {
        ActorSystem system = ActorSystem.create("busy", CONFIG);
        CompletableFuture<String> outside = new CompletableFuture<>();
        try {
            Executor journal = system.dispatchers().lookup("akkord.journal-dispatcher");
            resubmitUntil(outside, journal);
            journal.execute(() -> outside.complete("ran"));

            assertThat(outside).succeedsWithin(PATIENCE);
        } finally {
            outside.cancel(false);
            system.terminate();
        }
    }

    private static void resubmitUntil(CompletableFuture<?> over, Executor executor) {
        if (!over.isDone()) executor.execute(() -> resubmitUntil(over, executor));
    }
}
