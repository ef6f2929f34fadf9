package akkord.protocol.door.mqtt.cluster;

import akkord.protocol.domain.TopicId;
import akkord.protocol.domain.TopicIdPartition;
import akkord.protocol.door.mqtt.packet.Message;
import akkord.protocol.door.mqtt.packet.MessageRecords;
import akkord.protocol.door.mqtt.state.RetainedLimit;
import akkord.protocol.door.mqtt.state.RetainedMessages;
import akkord.protocol.grpc.v1.FetchedRecord;
import akkord.protocol.grpc.v1.Header;
import akkord.protocol.services.fanout.SharedReader;
import akkord.protocol.services.fanout.TopicFollower;
import com.google.protobuf.ByteString;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletionStage;
import java.util.function.IntSupplier;
import org.jspecify.annotations.Nullable;

/** The node's copy of the topic of retained messages. Any thread. */
public final class RetainedStore implements TopicFollower.Listener {

    private final RetainedMessages messages = new RetainedMessages();
    private final RetainedLimit limit;
    private volatile @Nullable TopicFollower follower;
    private volatile long endOffset;
    private volatile boolean isLoaded;

    RetainedStore(long bytesMax, IntSupplier nodes) {
        limit = new RetainedLimit(messages, bytesMax, nodes);
    }

    public RetainedMessages messages() {
        return messages;
    }

    /** The offset up to which this node has read. */
    public long endOffset() {
        return endOffset;
    }

    /** Completes when this node has all retained messages that are committed now. */
    public CompletionStage<Void> sync() {
        return Objects.requireNonNull(follower, "the store is started").sync();
    }

    RetainedLimit limit() {
        return limit;
    }

    /** The messages that are stored already are kept whatever the limit. */
    CompletionStage<Void> load() {
        return sync().thenRun(() -> isLoaded = true);
    }

    @Override
    public void opened(TopicIdPartition partition, long offset) {}

    @Override
    public void read(TopicIdPartition partition, List<FetchedRecord> records, long nextOffset) {
        long nowMillis = System.currentTimeMillis();
        for (FetchedRecord record : records) {
            List<Header> headers = record.getHeadersList().stream()
                    .map(header ->
                            header.toBuilder().setValue(copy(header.getValue())).build())
                    .toList();
            String topic = MessageRecords.topic(MqttTopics.RETAINED, record.getKey());
            Message message = MessageRecords.message(topic, copy(record.getValue()), headers);
            // The topic keeps expired messages, which no limit has counted, so together they may exceed the heap.
            messages.set(
                    message.hasExpired(nowMillis) || (isLoaded && !limit.arrived(message))
                            ? MessageRecords.message(topic, ByteString.EMPTY, List.of())
                            : message,
                    MessageRecords.sentAt(record));
        }
        endOffset = nextOffset;
    }

    @Override
    public void deleted(TopicId topic) {
        messages.clear();
        endOffset = 0;
    }

    void start(SharedReader reader) {
        follower = reader.replay(MqttTopics.RETAINED, this);
    }

    void close() {
        TopicFollower own = follower;
        if (own != null) own.close();
    }

    private static ByteString copy(ByteString view) {
        return ByteString.copyFrom(view.asReadOnlyByteBuffer());
    }
}
