package akkord.protocol.share;

import akkord.protocol.domain.TopicIdPartition;

/** A share-partition: one partition as one share group reads it. */
public record ShareKey(String group, TopicIdPartition partition) {

    @Override
    public String toString() {
        return partition + " of share group " + group;
    }
}
