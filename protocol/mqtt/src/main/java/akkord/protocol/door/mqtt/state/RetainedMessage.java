package akkord.protocol.door.mqtt.state;

import akkord.protocol.codec.LogRecord;
import akkord.protocol.door.mqtt.packet.Message;
import akkord.protocol.door.mqtt.packet.MessageRecords;
import org.jspecify.annotations.Nullable;

/**
 * A topic's retained message.
 *
 * @param origin null for a message that was migrated from feature level 4
 */
public record RetainedMessage(Message message, @Nullable Origin origin) {

    /** The record for the topic of retained messages. */
    LogRecord record() {
        LogRecord record = MessageRecords.record(message);
        return origin == null ? record : origin.addTo(record);
    }
}
