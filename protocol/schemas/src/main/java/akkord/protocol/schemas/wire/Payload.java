package akkord.protocol.schemas.wire;

import akkord.protocol.schemas.JsonStyle;
import akkord.protocol.schemas.PayloadType;
import java.nio.ByteBuffer;

/** A key or value without its schema id and message indexes, and the type that these name. */
public record Payload(PayloadType type, ByteBuffer bytes) {

    public void check() {
        type.check(bytes);
    }

    public byte[] toJson(JsonStyle style) {
        return type.toJson(bytes, style);
    }
}
