package akkord.protocol.services.sql;

import static org.assertj.core.api.Assertions.assertThat;

import akka.NotUsed;
import akka.actor.ActorSystem;
import akka.stream.javadsl.Sink;
import akka.stream.javadsl.Source;
import akkord.protocol.security.Caller;
import com.typesafe.config.ConfigFactory;
import java.net.InetAddress;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class QueryTurnsTest {
    @Test
    void readsBeyondTheLimitWaitUntilAnotherIsCancelled() throws Exception {
        ActorSystem system = ActorSystem.create("turns", ConfigFactory.parseString("akka.actor.provider = local"));
        QueryTurns turns = new QueryTurns(1);
        Caller caller = Caller.anonymous(InetAddress.getLoopbackAddress());
        AtomicInteger running = new AtomicInteger();
        Source<Integer, NotUsed> read = Source.lazySingle(running::incrementAndGet)
                .flatMapConcat(count -> Source.single(count).initialDelay(Duration.ofMillis(100)))
                .map(count -> running.getAndDecrement())
                .concat(Source.never());
        try {
            List<Integer> counts = Source.range(1, 3)
                    .flatMapMerge(3, number -> turns.inTurn(caller, read).take(1))
                    .runWith(Sink.seq(), system)
                    .toCompletableFuture()
                    .get(25, TimeUnit.SECONDS);

            assertThat(counts).containsExactly(1, 1, 1);
        } finally {
            system.terminate();
        }
    }
}
