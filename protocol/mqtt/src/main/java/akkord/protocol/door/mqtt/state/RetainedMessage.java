package akkord.protocol.door.mqtt.state;

import akkord.protocol.door.mqtt.packet.Message;
import akkord.protocol.door.mqtt.packet.MessageRecords;

/**
 * @param sentAt for a QoS 2 message from a persistent session, the end of the topic of retained messages when it was first sent;
 *     otherwise {@link MessageRecords#UNDATED}
 */
public record RetainedMessage(Message message, long sentAt) {}
