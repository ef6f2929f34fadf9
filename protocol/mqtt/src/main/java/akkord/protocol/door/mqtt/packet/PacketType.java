package akkord.protocol.door.mqtt.packet;

/** The packet types, in the order of their numbers (2.1.2). */
enum PacketType {
    RESERVED,
    CONNECT,
    CONNACK,
    PUBLISH,
    PUBACK,
    PUBREC,
    PUBREL,
    PUBCOMP,
    SUBSCRIBE,
    SUBACK,
    UNSUBSCRIBE,
    UNSUBACK,
    PINGREQ,
    PINGRESP,
    DISCONNECT,
    AUTH;

    private static final PacketType[] ALL = values();

    static PacketType of(int firstByte) {
        return ALL[firstByte >>> 4];
    }

    /** With the fixed flags of every type but PUBLISH. */
    int firstByte() {
        return ordinal() << 4 | (this == PUBREL || this == SUBSCRIBE || this == UNSUBSCRIBE ? 0b0010 : 0);
    }
}
