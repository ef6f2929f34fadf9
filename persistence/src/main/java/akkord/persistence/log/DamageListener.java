package akkord.persistence.log;

import akkord.protocol.domain.TopicPartition;
import akkord.protocol.partition.DamagedLogException;

/** Receives the damage that the scrubber finds. Called on any thread; must return quickly. */
@FunctionalInterface
public interface DamageListener {

    /** @param offset the offset of the first damaged batch, or an earlier one */
    void damaged(TopicPartition partition, long offset, DamagedLogException what);
}
