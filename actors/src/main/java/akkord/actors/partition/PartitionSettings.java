package akkord.actors.partition;

import akkord.protocol.config.Durability;
import com.typesafe.config.Config;
import java.time.Duration;

/**
 * The bounds of all partition replicas of a node: the block {@code akkord.partition}, explained in
 * {@code reference.conf}.
 *
 * @param readableBatchBytesMax the largest batch that the node's own readers decompress, and so the largest that a queue can deliver
 */
public record PartitionSettings(
        Durability durability,
        int appendsPerWriteMax,
        int bytesPerWriteMax,
        int preparationsMax,
        int decompressedBatchBytesMax,
        int readableBatchBytesMax,
        int ackWaitersMax,
        int fetchWaitersMax,
        Duration reopenInterval,
        Duration closingLinger,
        Duration isrRetryInterval,
        Duration isrSettleInterval,
        Duration followRetryIntervalMin,
        Duration followRetryInterval) {

    /**
     * @param config the whole configuration of the node
     * @param durability the value of {@code akkord.durability}
     */
    public static PartitionSettings from(Config config, Durability durability) {
        Config partition = config.getConfig("akkord.partition");
        return new PartitionSettings(
                durability,
                partition.getInt("appends-per-write-max"),
                (int) Math.min(partition.getBytes("bytes-per-write-max"), Integer.MAX_VALUE),
                partition.getInt("preparations-max"),
                (int) Math.min(partition.getBytes("decompressed-batch-bytes-max"), Integer.MAX_VALUE),
                (int) Math.min(config.getBytes("akkord.grpc.batch-decompressed-size-max"), Integer.MAX_VALUE),
                partition.getInt("ack-waiters-max"),
                partition.getInt("fetch-waiters-max"),
                partition.getDuration("reopen-interval"),
                partition.getDuration("closing-linger"),
                partition.getDuration("isr-retry-interval"),
                partition.getDuration("isr-settle-interval"),
                partition.getDuration("follow-retry-interval-min"),
                partition.getDuration("follow-retry-interval"));
    }
}
