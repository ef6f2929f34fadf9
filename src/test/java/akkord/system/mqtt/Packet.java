package akkord.system.mqtt;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** A packet from the node. Fields that its type lacks are 0 or empty. */
public final class Packet {

    public static final int CLOSED = -1;
    public static final int CONNACK = 2;
    public static final int PUBLISH = 3;
    public static final int PUBACK = 4;
    public static final int PUBREC = 5;
    public static final int PUBREL = 6;
    public static final int PUBCOMP = 7;
    public static final int SUBACK = 9;
    public static final int UNSUBACK = 11;
    public static final int PINGRESP = 13;
    public static final int DISCONNECT = 14;

    public final int type;
    public final int flags;
    public final List<Integer> codes = new ArrayList<>();

    /** By identifier, each value as text; a user property as {@code name=value}. */
    public final Map<Integer, List<String>> properties = new TreeMap<>();

    public boolean isSessionPresent;
    public int id;
    public String topic = "";
    public String payload = "";

    Packet(int firstByte, ByteBuffer body, boolean isV5) {
        type = firstByte >> 4;
        flags = firstByte & 0xF;
        if (type == CONNACK) isSessionPresent = body.get() == 1;
        if (type == PUBLISH) topic = text(body);
        if (type == PUBLISH ? qos() > 0 : type >= PUBACK && type <= UNSUBACK) id = body.getShort() & 0xFFFF;
        if (type != PUBLISH && type != SUBACK && type != UNSUBACK && body.hasRemaining()) codes.add(body.get() & 0xFF);
        if (isV5 && body.hasRemaining()) readProperties(body);
        if (type == PUBLISH) payload = UTF_8.decode(body).toString();
        while (body.hasRemaining()) codes.add(body.get() & 0xFF);
    }

    public int qos() {
        return flags >> 1 & 3;
    }

    public boolean isRetained() {
        return (flags & 1) != 0;
    }

    public boolean isDup() {
        return (flags & 8) != 0;
    }

    public int code() {
        return codes.isEmpty() ? 0 : codes.get(0);
    }

    public String property(int identifier) {
        return String.join(",", properties.getOrDefault(identifier, List.of()));
    }

    public String reason() {
        return property(0x1F);
    }

    @Override
    public String toString() {
        return "type %d, flags %d, id %d, codes %s, %s %s %.100s"
                .formatted(type, flags, id, codes, properties, topic, payload);
    }

    private void readProperties(ByteBuffer body) {
        int end = variable(body);
        for (end += body.position(); body.position() < end; ) {
            int identifier = body.get();
            Object value =
                    switch (identifier) {
                        case 0x01 -> body.get();
                        case 0x13, 0x21, 0x22, 0x23 -> body.getShort() & 0xFFFF;
                        case 0x02, 0x11, 0x27 -> body.getInt();
                        case 0x0B -> variable(body);
                        case 0x26 -> text(body) + "=" + text(body);
                        default -> text(body);
                    };
            properties.computeIfAbsent(identifier, first -> new ArrayList<>()).add(value.toString());
        }
    }

    private static int variable(ByteBuffer body) {
        int next = body.get();
        return next >= 0 ? next : next & 0x7F | variable(body) << 7;
    }

    private static String text(ByteBuffer body) {
        byte[] bytes = new byte[body.getShort() & 0xFFFF];
        body.get(bytes);
        return new String(bytes, UTF_8);
    }
}
