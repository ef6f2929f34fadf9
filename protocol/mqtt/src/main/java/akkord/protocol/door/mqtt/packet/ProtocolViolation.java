package akkord.protocol.door.mqtt.packet;

/** A packet that ends its connection. */
public final class ProtocolViolation extends RuntimeException {

    private static final long serialVersionUID = 1L;

    private final ReasonCode code;
    private final String text;

    public ProtocolViolation(ReasonCode code, String text) {
        super(text, null, false, false);
        this.code = code;
        this.text = text;
    }

    static ProtocolViolation malformed(String text) {
        return new ProtocolViolation(ReasonCode.MALFORMED_PACKET, text);
    }

    public static ProtocolViolation protocolError(String text) {
        return new ProtocolViolation(ReasonCode.PROTOCOL_ERROR, text);
    }

    public Reason reason() {
        return new Reason(code, text);
    }
}
