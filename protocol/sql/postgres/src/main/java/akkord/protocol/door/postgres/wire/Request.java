package akkord.protocol.door.postgres.wire;

import akkord.protocol.sql.SqlFailure;
import akkord.protocol.sql.SqlState;
import com.google.common.base.Utf8;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/** A client's message, read field by field. Each method throws a protocol violation if the message is too short. */
public final class Request {

    /** The type of the messages that have none: the startup message, and the requests for TLS and to cancel. */
    public static final char UNTYPED = '\0';

    private final char type;
    private final ByteBuffer body;

    public Request(char type, byte[] body) {
        this.type = type;
        this.body = ByteBuffer.wrap(body);
    }

    public char type() {
        return type;
    }

    public int size() {
        return body.capacity();
    }

    public char letter() {
        return (char) need(1).get();
    }

    /** Unsigned, 16 bits. */
    public int count() {
        return Short.toUnsignedInt(need(Short.BYTES).getShort());
    }

    public int int32() {
        return need(Integer.BYTES).getInt();
    }

    /** Ended by a zero byte. */
    public String string() {
        int start = body.position();
        while (letter() != 0) continue;
        return utf8(Arrays.copyOfRange(body.array(), start, body.position() - 1));
    }

    /** Preceded by its length; null for NULL. */
    public byte @Nullable [] value() {
        int length = int32();
        return length == -1 ? null : bytes(length);
    }

    public byte[] rest() {
        return bytes(body.remaining());
    }

    public static String utf8(byte[] bytes) {
        if (!Utf8.isWellFormed(bytes))
            throw new SqlFailure(SqlState.CHARACTER_NOT_IN_REPERTOIRE, "invalid byte sequence for encoding \"UTF8\"");
        return new String(bytes, StandardCharsets.UTF_8);
    }

    private byte[] bytes(int length) {
        need(length);
        byte[] bytes = new byte[length];
        body.get(bytes);
        return bytes;
    }

    private ByteBuffer need(int bytes) {
        if (bytes < 0 || body.remaining() < bytes)
            throw new SqlFailure(SqlState.PROTOCOL_VIOLATION, "invalid message format");
        return body;
    }
}
