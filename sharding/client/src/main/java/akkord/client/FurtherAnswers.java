package akkord.client;

import akkord.sharding.client.AnswerStream;
import akkord.sharding.client.ServerRefusedException;
import com.google.protobuf.MessageLite;
import java.lang.System.Logger.Level;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * Takes the responses that follow the first one in a poll. While records trickle in, responses are small and queue up
 * in the connection's buffers. A consumer that took only one per poll, and processed it more slowly than they arrive,
 * would never catch up.
 */
final class FurtherAnswers {

    /** The time gRPC needs to hand over a response that has already arrived. */
    private static final Duration NEXT_WITHIN = Duration.ofMillis(1);

    private static final int COUNT_MAX = 200;
    private static final int BYTES_MAX = 1 << 20;

    private int count;
    private long bytes;

    /**
     * Returns null when the poll should end. Never throws, because the poll already holds records; the next poll sees
     * the failure or interrupt.
     */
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
