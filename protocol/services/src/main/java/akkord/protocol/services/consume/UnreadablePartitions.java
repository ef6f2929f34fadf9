package akkord.protocol.services.consume;

import akkord.protocol.domain.TopicPartition;
import akkord.protocol.grpc.v1.Failure;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/**
 * The partitions that a member cannot read, so that its client is told once of each: at once of what does not pass by waiting, and
 * else of what lasts. Changed by its actor only.
 */
final class UnreadablePartitions {

    /** Without a word about a partition whose leader is away: there will be another one in a moment. */
    private static final int TRIES_IN_SILENCE = 10;

    private static final int UNAVAILABLE = 14;

    private final Map<TopicPartition, Integer> tries = new HashMap<>();
    private final Set<TopicPartition> reported = new HashSet<>();

    /** It could not be read. @return whether the client is to be told */
    boolean tell(TopicPartition partition, Failure why) {
        int count = tries.merge(partition, 1, Integer::sum);
        return (why.getCode() != UNAVAILABLE || count >= TRIES_IN_SILENCE) && reported.add(partition);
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
