package akkord.protocol.domain;

import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * The position of a request among those of its sender. A coordinator stores it with the state that the request changed, and
 * refuses an earlier request of that sender that arrives later (decision 10).
 *
 * @param sender identifies one series of requests
 * @param sequence grows with each request; a retry keeps it
 */
public record RequestNumber(long sender, long sequence) {

    /** From the fields of a gRPC request; null if the client set no sender. */
    public static @Nullable RequestNumber of(long sender, long sequence) {
        return sender == 0 ? null : new RequestNumber(sender, sequence);
    }

    /** Whether {@code other} is a later request of the same sender. */
    public boolean precedes(@Nullable RequestNumber other) {
        return other != null && other.sender == sender && other.sequence > sequence;
    }

    /** Numbers the requests of one sender, which has a random id. Thread-safe. */
    public static final class Series {
        private final long sender = ThreadLocalRandom.current().nextLong();
        private final AtomicLong sequence = new AtomicLong();

        public RequestNumber next() {
            return new RequestNumber(sender, sequence.incrementAndGet());
        }
    }
}
