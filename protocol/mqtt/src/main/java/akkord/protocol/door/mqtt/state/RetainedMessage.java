package akkord.protocol.door.mqtt.state;

import akkord.protocol.door.mqtt.packet.Message;

/** @param offset in the topic of retained messages; the message was not appended to its own topic before this offset was reached */
public record RetainedMessage(Message message, long offset) {}
