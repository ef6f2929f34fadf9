package akkord.protocol.door.mqtt.cluster;

import static java.nio.charset.StandardCharsets.UTF_8;

import akkord.protocol.codec.RecordHeader;
import akkord.protocol.config.TopicName;
import akkord.protocol.door.mqtt.packet.Message;
import akkord.protocol.door.mqtt.packet.MessageRecords;
import akkord.protocol.queue.MessageHeaders;
import akkord.protocol.queue.QueueName;
import akkord.protocol.services.fanout.core.SharedRecord;
import akkord.protocol.services.queue.QueueMessage;
import com.google.common.hash.Hashing;
import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/** The names and the messages of the durable queues of shared subscriptions. */
public final class ShareQueues {

    private static final String PREFIX = "mqtt:";

    private ShareQueues() {}

    /** The queue's topic begins with {@link TopicName#MQTT_SHARE_PREFIX}, which wildcard ACLs do not open. */
    public static String name(String sharedFilter) {
        String name = PREFIX + sharedFilter;
        return QueueName.refusal(name).isEmpty()
                ? name
                : PREFIX + "$share/" + Hashing.sha256().hashString(sharedFilter, UTF_8);
    }

    public static Message message(QueueMessage queued) {

        String topic = MessageRecords.topic("mqtt", Objects.requireNonNullElse(queued.key(), ByteString.EMPTY));
        return MessageRecords.message(topic, queued.body(), queued.headers());
    }

    static QueueMessage queued(SharedRecord shared) {
        List<RecordHeader> headers =
                new ArrayList<>(MessageRecords.forQueue(shared.record()).headers());
        // The queue would refuse the whole message for a malformed header of its own.
        if (MessageHeaders.problem(headers).isPresent())
            headers.removeIf(header -> MessageHeaders.problem(List.of(header)).isPresent());
        return new QueueMessage(
                ByteString.copyFromUtf8(shared.name()), shared.record().valueOrEmpty(), headers);
    }
}
