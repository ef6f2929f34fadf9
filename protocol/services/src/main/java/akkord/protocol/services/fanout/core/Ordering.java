package akkord.protocol.services.fanout.core;

import akkord.protocol.codec.LogRecord;
import akkord.protocol.domain.TopicIdPartition;
import java.util.List;

/** A door's order of records across partitions. Called under the dispatcher's lock, so it must not block. */
public interface Ordering {

    Ordering NONE = new Ordering() {
        @Override
        public List<Predecessor> predecessors(LogRecord record) {
            return List.of();
        }

        @Override
        public boolean willBeRead(TopicIdPartition partition) {
            return false;
        }
    };

    /** A subscriber gets its records of the partition up to and including the offset first. */
    record Predecessor(TopicIdPartition partition, long offset) {}

    List<Predecessor> predecessors(LogRecord record);

    /** Whether records should wait for a partition that the dispatcher does not have yet. */
    boolean willBeRead(TopicIdPartition partition);
}
