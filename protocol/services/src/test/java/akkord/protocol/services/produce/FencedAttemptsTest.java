package akkord.protocol.services.produce;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static org.assertj.core.api.Assertions.assertThat;

import akkord.protocol.domain.ErrorCode;
import akkord.protocol.domain.Refusal;
import akkord.protocol.domain.TopicPartition;
import akkord.protocol.partition.AppendResult;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class FencedAttemptsTest {

    @Test
    void aProducerRetriesAfterALeaderChangeOnlyWhileTheFenceAllowsIt() {
        AtomicInteger sent = new AtomicInteger();
        AppendResult moved =
                new AppendResult.NotAppended(new Refusal(ErrorCode.NOT_LEADER_OR_FOLLOWER, "another node leads"));
        FencedAttempts attempts = new FencedAttempts(
                () -> completedFuture(sent.incrementAndGet() < 5 ? moved : new AppendResult.Appended(0, -1, 0)),
                () -> completedFuture(sent.get() < 3));

        AppendResult result = new StreamProducer(1, Duration.ofMillis(1))
                .append(new TopicPartition("doors", 0), ByteBuffer.allocate(0), Long.MAX_VALUE, attempts)
                .join();

        assertThat(result).isInstanceOf(AppendResult.NotAppended.class);
        assertThat(sent).hasValue(3);
    }
}
