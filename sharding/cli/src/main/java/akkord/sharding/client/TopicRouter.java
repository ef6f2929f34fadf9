package akkord.sharding.client;

import akkord.protocol.codec.PartitionHash;
import akkord.protocol.grpc.v1.BatchesMethods;
import akkord.protocol.grpc.v1.LocateTopicRequest;
import akkord.protocol.grpc.v1.NewRecord;
import akkord.protocol.grpc.v1.TopicLayout;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;

/**
 * Chooses partitions and default timestamps for one topic's records as a node would, from the topic's cached layout. Used by one
 * thread at a time.
 */
public final class TopicRouter {

    private final String topic;
    private final Duration refreshEvery;
    private TopicLayout layout = TopicLayout.getDefaultInstance();
    private boolean isExpired = true;
    private long locatedNanos;

    /** How far the node's clock is certainly ahead of this process's. */
    private long clockOffsetMillis;

    /** The next partition for records without a key; -1 until a node has named the first. */
    private int keylessTurn = -1;

    public TopicRouter(String topic, Duration refreshEvery) {
        this.topic = topic;
        this.refreshEvery = refreshEvery;
    }

    /** The last layout that a node gave. */
    public TopicLayout layout() {
        return layout;
    }

    /** Makes the next {@link #refresh} ask the node. */
    public void expire() {
        isExpired = true;
    }

    /** Asks the node for the layout if the cached one has expired, or if a producer id is wanted. This may create the topic. */
    public void refresh(AkkordClient node, boolean wantsProducerId) throws InterruptedException {
        if (!wantsProducerId && !isExpired && System.nanoTime() - locatedNanos < refreshEvery.toNanos()) return;
        LocateTopicRequest.Builder request = LocateTopicRequest.newBuilder().setNewProducerId(wantsProducerId);
        // The node's choice for an empty record starts the turns, so that short-lived producers use all partitions.
        if (keylessTurn < 0) request.addRecords(NewRecord.getDefaultInstance());
        locate(node, request);
        if (keylessTurn < 0) keylessTurn = layout.getRecordPartitions(0);
    }

    /**
     * The partition of each record. The node applies a topic's routing rule, which takes a call. Otherwise all records without a key
     * go to the partition whose turn it is. As at a node, the turns skip other nodes' partitions if the node that gave the layout
     * leads any, so such records do not wait for a node that is down.
     */
    public int[] partitions(AkkordClient node, List<NewRecord> records) throws InterruptedException {
        int[] partitions = new int[records.size()];
        if (layout.getHasRoutingRule() && !records.isEmpty()) {
            locate(node, LocateTopicRequest.newBuilder().addAllRecords(records));
            Arrays.setAll(partitions, layout::getRecordPartitions);
            return partitions;
        }
        int keyless = -1;
        for (int i = 0; i < partitions.length; i++) {
            NewRecord record = records.get(i);
            if (!record.hasKey() && keyless < 0) keyless = nextKeyless();
            partitions[i] = record.hasKey()
                    ? PartitionHash.partition(record.getKey().toByteArray(), layout.getLeadersCount())
                    : keyless;
        }
        return partitions;
    }

    /** An encoder for records that are sent now. */
    public BatchEncoder encoder() {
        return new BatchEncoder(layout.getBatchBytesMax(), System.currentTimeMillis() + clockOffsetMillis);
    }

    private int nextKeyless() {
        int count = layout.getLeadersCount();
        int skipped = 0;
        while (skipped < count && layout.getLeaders((keylessTurn + skipped) % count) != layout.getNode()) skipped++;
        int partition = (keylessTurn + skipped) % count;
        keylessTurn = partition + 1;
        return partition;
    }

    private void locate(AkkordClient node, LocateTopicRequest.Builder request) throws InterruptedException {
        long sentMillis = System.currentTimeMillis();
        layout = node.call(BatchesMethods.LOCATE, request.setTopic(topic).build());
        long nodeMillis = layout.getTimeMs();
        clockOffsetMillis = nodeMillis - Math.max(sentMillis, Math.min(System.currentTimeMillis(), nodeMillis));
        locatedNanos = System.nanoTime();
        isExpired = false;
    }
}
