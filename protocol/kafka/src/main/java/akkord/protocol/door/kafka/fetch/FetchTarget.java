package akkord.protocol.door.kafka.fetch;

import akkord.protocol.door.kafka.handler.PartitionKey;
import org.apache.kafka.common.message.FetchRequestData.FetchPartition;
import org.apache.kafka.common.message.FetchResponseData.PartitionData;

/** One partition of a fetch: its fetch position and, in a session, the offsets last sent to the client. */
final class FetchTarget {

    private final PartitionKey key;
    private final SentOffsets sent = new SentOffsets();
    private FetchPartition wanted;

    FetchTarget(PartitionKey key, FetchPartition wanted) {
        this.key = key;
        this.wanted = wanted;
    }

    PartitionKey key() {
        return key;
    }

    FetchPartition wanted() {
        return wanted;
    }

    /** Replaces the fetch position. */
    void update(FetchPartition newer) {
        wanted = newer;
    }

    /** Whether an incremental response must include {@code data}. Records it as sent. */
    boolean isNews(PartitionData data) {
        return sent.isNews(data);
    }
}
