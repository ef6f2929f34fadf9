package akkord.client;

import akkord.sharding.client.AnswerStream;
import akkord.sharding.client.ServerRefusedException;
import com.google.protobuf.MessageLite;
import java.lang.System.Logger.Level;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * The answers that one poll takes behind its first. Answers are small while records trickle in, and wait in the connection's buffers:
 * a consumer that took one in each poll, and spent longer on it than the next took to come, would never catch up.
 */
final class FurtherAnswers {

    /** What gRPC takes to hand over an answer that has arrived. */
    private static final Duration NEXT_WITHIN = Duration.ofMillis(1);

    private static final int COUNT_MAX = 200;
    private static final int BYTES_MAX = 1 << 20;

    private int count;
    private long bytes;

    /** Null where the poll is to end. Throws nothing, as the poll holds records: the next one meets a failure or an interrupt. */
    <R extends MessageLite> @Nullable R next(@Nullable AnswerStream<?, R> stream) {
        if (stream == null || count >= COUNT_MAX || bytes >= BYTES_MAX) return null;
        try {
            R answer = Failover.pollAnswer(stream, NEXT_WITHIN.toNanos());
            if (answer == null) return null;
            count++;
            bytes += answer.getSerializedSize();
            return answer;
        } catch (ServerRefusedException ended) {
            Failover.LOG.log(Level.DEBUG, "A stream has ended during a poll: {0}", ended.getMessage());
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        }
        return null;
    }
}
