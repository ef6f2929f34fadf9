package akkord.protocol.door.kafka.fetch;

import akkord.protocol.door.kafka.handler.PartitionKey;
import org.apache.kafka.common.message.FetchRequestData.FetchPartition;
import org.apache.kafka.common.message.FetchResponseData.PartitionData;

/** One partition of a fetch: where to read from, and, in a session, what the client was last told. */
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

    /** The client has moved on in this partition. */
    void update(FetchPartition newer) {
        wanted = newer;
    }

    /** Whether an incremental answer must hold {@code data}; remembers it as told if so. */
    boolean isNews(PartitionData data) {
        return sent.isNews(data);
    }
}
