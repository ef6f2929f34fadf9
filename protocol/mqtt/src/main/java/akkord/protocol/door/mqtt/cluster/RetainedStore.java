package akkord.protocol.door.mqtt.cluster;

import akkord.protocol.domain.TopicId;
import akkord.protocol.domain.TopicIdPartition;
import akkord.protocol.door.mqtt.packet.Message;
import akkord.protocol.door.mqtt.packet.MessageRecords;
import akkord.protocol.door.mqtt.packet.Reason;
import akkord.protocol.door.mqtt.packet.ReasonCode;
import akkord.protocol.door.mqtt.state.RetainedMessage;
import akkord.protocol.door.mqtt.state.RetainedMessages;
import akkord.protocol.grpc.v1.FetchedRecord;
import akkord.protocol.grpc.v1.Header;
import akkord.protocol.services.fanout.SharedReader;
import akkord.protocol.services.fanout.TopicFollower;
import com.google.protobuf.ByteString;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/** The node's copy of the topic of retained messages. Any thread. */
public final class RetainedStore implements TopicFollower.Listener {

    private final RetainedMessages messages = new RetainedMessages();
    private final long bytesMax;
    private volatile @Nullable TopicFollower follower;
    private volatile long endOffset;

    RetainedStore(long bytesMax) {
        this.bytesMax = bytesMax;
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

    /** At the limit a message is refused, never dropped. One that replaces a message of at least its size is always accepted. */
    public @Nullable Reason refusal(Message message) {
        if (message.payload().isEmpty() || messages.bytes() + message.weight() <= bytesMax) return null;
        RetainedMessage replaced = messages.get(message.topic());
        long growth =
                message.weight() - (replaced == null ? 0 : replaced.message().weight());
        if (growth <= 0 || messages.bytes() + growth <= bytesMax) return null;
        return new Reason(
                ReasonCode.QUOTA_EXCEEDED,
                "the retained messages have reached their limit of " + bytesMax
                        + " bytes (akkord.mqtt.retained-size-max)");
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
                    message.hasExpired(nowMillis)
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
