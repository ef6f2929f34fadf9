package akkord.protocol.services.consume;

import akkord.protocol.domain.TopicPartition;
import akkord.protocol.grpc.v1.Failure;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/**
 * Tracks the partitions that a member cannot read, so that each is reported to the client once: permanent errors at
 * once, transient ones only if they persist. Changed by its actor only.
 */
final class UnreadablePartitions {

    /** Failures before an unavailable leader is reported; a new one is usually elected soon. */
    private static final int TRIES_BEFORE_REPORT = 10;

    private static final int UNAVAILABLE = 14;

    private final Map<TopicPartition, Integer> tries = new HashMap<>();
    private final Set<TopicPartition> reported = new HashSet<>();

    /**
     * Counts a failed read.
     *
     * @return whether to report it to the client
     */
    boolean tell(TopicPartition partition, Failure why) {
        int count = tries.merge(partition, 1, Integer::sum);
        return (why.getCode() != UNAVAILABLE || count >= TRIES_BEFORE_REPORT) && reported.add(partition);
    }

    void isReadable(TopicPartition partition) {
        tries.remove(partition);
        reported.remove(partition);
    }

    void clear() {
        tries.clear();
        reported.clear();
    }
}
