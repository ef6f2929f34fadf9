package akkord.actors.balance;

/**
 * The load of one partition.
 *
 * @param bytes on the disk of each replica
 * @param written bytes a second into each replica
 * @param read bytes a second out of the leader
 */
record PartitionLoad(long bytes, double written, double read) {
    static final PartitionLoad NONE = new PartitionLoad(0, 0, 0);
}
