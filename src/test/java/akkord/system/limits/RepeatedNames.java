package akkord.system.limits;

import java.nio.ByteBuffer;
import java.util.stream.IntStream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.types.BoundField;
import org.apache.kafka.common.protocol.types.Schema;
import org.apache.kafka.common.protocol.types.Struct;
import org.apache.kafka.common.protocol.types.Type;

/** The ways in which the names and numbers of a long list can make a hash table slow. No name is valid for a topic. */
enum RepeatedNames {
    ALL_THE_SAME,
    EQUAL_HASH_CODES,
    /** A table with linear probing holds these in one run. */
    CONSECUTIVE_HASH_CODES,
    /** The names have different hash codes, but each pair of a name and its partition has the same one in Kafka's classes. */
    EQUAL_WITH_THEIR_PARTITIONS;

    String name(int index) {
        return switch (this) {
            case ALL_THE_SAME -> "?";
            // "Aa" and "BB" have the same hash code.
            case EQUAL_HASH_CODES ->
                "?" + Integer.toBinaryString(1 << 16 | index).replace("0", "Aa").replace("1", "BB");
            case CONSECUTIVE_HASH_CODES -> withHashCodeAbove(index);
            case EQUAL_WITH_THEIR_PARTITIONS -> withHashCodeAbove(31 * (100_000 - index));
        };
    }

    boolean isRefusedOrMerged() {
        return this == ALL_THE_SAME || this == EQUAL_HASH_CODES;
    }

    int number(int index) {
        return this == ALL_THE_SAME ? 0 : index;
    }

    /** Returns a Kafka request whose arrays at this level of nesting have many elements, and the others one. */
    Struct request(Schema schema, int level, int count) {
        return (Struct) value(schema, level, count, 0);
    }

    private Object value(Type type, int level, int count, int index) {
        if (type.isArray())
            return IntStream.range(0, level == 1 ? count : 1)
                    .mapToObj(i -> value(type.arrayElementType().orElseThrow(), level - 1, count, index + i))
                    .toArray();
        if (type instanceof Schema schema) {
            Struct struct = new Struct(schema);
            for (BoundField field : schema.fields()) struct.set(field, value(field.def.type, level, count, index));
            return struct;
        }
        if (type.toString().endsWith("STRING")) return name(index);
        if (type.equals(Type.UUID)) return id(index);
        if (type.equals(Type.INT32)) return number(index);
        if (type.equals(Type.INT16)) return (short) 1;
        // Zero or empty: a compact length is one more than the size.
        return type.read(
                ByteBuffer.allocate(Long.BYTES).put(0, (byte) (type.toString().startsWith("COMPACT") ? 1 : 0)));
    }

    private Uuid id(int index) {
        return switch (this) {
            case EQUAL_HASH_CODES -> new Uuid(index + 1, index + 1);
            case EQUAL_WITH_THEIR_PARTITIONS -> new Uuid(0, 100_000 - index);
            default -> new Uuid(0, 2 + number(index));
        };
    }

    /** Returns a name whose hash code exceeds that of the first such name by this much. */
    private static String withHashCodeAbove(int difference) {
        StringBuilder digits = new StringBuilder();
        for (int left = difference; digits.length() < 5; left /= 31) digits.append((char) ('A' + left % 31));
        return digits.append('?').reverse().toString();
    }
}
