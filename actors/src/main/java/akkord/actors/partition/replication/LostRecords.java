package akkord.actors.partition.replication;

import akkord.protocol.domain.TopicPartition;

/**
 * Remembers that a replica has lost stored records, in case the node dies before the controller has recorded the loss.
 */
public interface LostRecords {

    /** Ignores losses. */
    LostRecords UNHEARD = new LostRecords() {
        @Override
        public long lost(TopicPartition partition) {
            return 0;
        }

        @Override
        public void lossIsRecorded(TopicPartition partition, long loss) {}

        @Override
        public void countsNoMore(TopicPartition partition) {}

        @Override
        public boolean mayLoseUnflushed() {
            return true;
        }
    };

    /**
     * Notes a loss, so that the next process on this node's data knows of it. Called from any thread; must be quick.
     *
     * @return the number of the loss, so that confirming an earlier loss does not clear a later one
     */
    long lost(TopicPartition partition);

    /** The controller has recorded the loss. Called from any thread. */
    void lossIsRecorded(TopicPartition partition, long loss);

    /** The controller no longer relies on this node's replica, so its losses are irrelevant. Called from any thread. */
    void countsNoMore(TopicPartition partition);

    /**
     * Notes that a replica is about to count unflushed records as written, so that the node does not claim to have all its records
     * after a power failure. Returns false if that could not be stored. Called from any thread.
     */
    boolean mayLoseUnflushed();
}
