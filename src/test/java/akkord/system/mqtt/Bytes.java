package akkord.system.mqtt;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayOutputStream;

/** Builds the fields and packets of MQTT, without the node's own encoder. */
public final class Bytes {

    private final ByteArrayOutputStream out = new ByteArrayOutputStream();

    public static Bytes of(int... bytes) {
        return new Bytes().add(bytes);
    }

    public Bytes add(int... bytes) {
        for (int each : bytes) out.write(each);
        return this;
    }

    public Bytes two(int value) {
        return add(value >> 8, value);
    }

    public Bytes four(int value) {
        return two(value >> 16).two(value);
    }

    public Bytes text(String text) {
        return two(text.getBytes(UTF_8).length).raw(text.getBytes(UTF_8));
    }

    public Bytes raw(byte[] bytes) {
        out.writeBytes(bytes);
        return this;
    }

    /** Adds the other bytes after their length as a variable byte integer. */
    public Bytes sized(Bytes other) {
        return variable(other.out.size()).raw(other.array());
    }

    public Bytes variable(int value) {
        int rest = value;
        for (; rest >= 0x80; rest >>= 7) add(rest & 0x7F | 0x80);
        return add(rest);
    }

    /** These bytes as the body of a packet. */
    public Bytes packet(int firstByte) {
        return of(firstByte).sized(this);
    }

    public byte[] array() {
        return out.toByteArray();
    }
}
