package akkord.protocol.call;

/** The kinds of short calls. Their codes are sent between nodes, and never change. */
public enum CallKind {
    LOG_ENDS(1),
    NEXT_RECORDS(2),
    APPEND(3),
    MQTT_SHARDS(4);

    private final byte code;

    CallKind(int code) {
        this.code = (byte) code;
    }

    public byte code() {
        return code;
    }
}
