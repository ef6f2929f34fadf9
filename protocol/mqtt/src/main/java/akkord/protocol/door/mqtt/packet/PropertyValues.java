package akkord.protocol.door.mqtt.packet;

import static akkord.protocol.door.mqtt.packet.ProtocolViolation.malformed;
import static akkord.protocol.door.mqtt.packet.ProtocolViolation.protocolError;

import akkord.protocol.door.mqtt.packet.Message.UserProperty;
import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The properties of one packet from a client. */
record PropertyValues(Map<Property, Object> values, List<UserProperty> user) {

    static final PropertyValues NONE = new PropertyValues(Map.of(), List.of());

    /** @param allowed user properties are allowed everywhere */
    static PropertyValues read(Fields packet, Set<Property> allowed, int userPropertiesMax) {
        int length = packet.variable();
        if (length == 0) return NONE;
        Fields in = packet.section(length);
        PropertyValues read = new PropertyValues(new EnumMap<>(Property.class), new ArrayList<>());
        while (in.hasMore()) {
            int id = in.variable();
            Property property = Property.of(id);
            if (property == null || (property != Property.USER_PROPERTY && !allowed.contains(property)))
                throw malformed("the property " + id + " is not allowed in this packet");
            Object value = value(property, in);
            if (value instanceof UserProperty pair) read.user.add(pair);
            else if (read.values.put(property, value) != null)
                throw protocolError("the property " + property + " is repeated");
            if (read.user.size() > userPropertiesMax)
                throw new ProtocolViolation(
                        ReasonCode.QUOTA_EXCEEDED,
                        "a packet has at most " + userPropertiesMax
                                + " user properties (akkord.mqtt.user-properties-max)");
        }
        return read;
    }

    private static Object value(Property property, Fields in) {
        return switch (property.type) {
            case FLAG -> {
                long flag = in.oneByte();
                if (flag > 1) throw protocolError("the property " + property + " must be 0 or 1");
                yield flag;
            }
            case TWO_BYTES -> (long) in.twoBytes();
            case FOUR_BYTES -> in.fourBytes();
            case VARIABLE -> (long) in.variable();
            case TEXT -> in.text();
            case BINARY -> in.binary();
            case PAIR -> new UserProperty(in.text(), in.text());
        };
    }

    boolean has(Property property) {
        return values.containsKey(property);
    }

    long number(Property property, long absent) {
        return values.get(property) instanceof Long number ? number : absent;
    }

    long nonZero(Property property, long absent) {
        if (number(property, 1) == 0) throw protocolError("the property " + property + " must not be 0");
        return number(property, absent);
    }

    @Nullable
    String text(Property property) {
        return (String) values.get(property);
    }

    @Nullable
    ByteString binary(Property property) {
        return (ByteString) values.get(property);
    }
}
