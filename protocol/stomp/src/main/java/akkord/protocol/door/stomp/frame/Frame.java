package akkord.protocol.door.stomp.frame;

import com.google.common.primitives.Longs;
import com.google.protobuf.ByteString;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A client's frame. The accessors of headers throw {@link StompException} for a missing or malformed value.
 *
 * @param headers unescaped and in their order; of a repeated header, the first
 * @param sizeInBytes on the wire
 */
public record Frame(Command command, Map<String, String> headers, ByteString body, int sizeInBytes) {

    /** The objects of a decoded header. */
    private static final int HEADER_BYTES = 200;

    public @Nullable String header(String name) {
        return headers.get(name);
    }

    public String required(String name) {
        String value = headers.get(name);
        if (value == null) throw StompException.invalid(command + " needs the header " + name);
        return value;
    }

    public boolean flag(String name, boolean otherwise) {
        String value = headers.get(name);
        if (value == null) return otherwise;
        if (value.equalsIgnoreCase("true") || value.equalsIgnoreCase("false")) return Boolean.parseBoolean(value);
        throw wrong(name, "true or false");
    }

    /** A whole number from 0 to {@code max}. */
    public long number(String name, long max, long otherwise) {
        String value = headers.get(name);
        if (value == null) return otherwise;
        Long number = Longs.tryParse(value.strip());
        if (number == null || number < 0 || number > max) throw wrong(name, "a whole number from 0 to " + max);
        return number;
    }

    /** The error for a header whose value is not {@code expected}. */
    public StompException wrong(String name, String expected) {
        return StompException.invalid(
                "the header " + name + " must be " + expected + ", not " + StompException.quoted(required(name)));
    }

    /** An estimate of the heap that the frame holds, or a message that is made of it. */
    public long heapBytes() {
        return sizeInBytes + (long) HEADER_BYTES * (1 + headers.size());
    }
}
