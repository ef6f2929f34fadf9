package akkord.protocol.door.kafka.connection;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.Set;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.types.BoundField;
import org.apache.kafka.common.protocol.types.CompactArrayOf;
import org.apache.kafka.common.protocol.types.Schema;
import org.apache.kafka.common.protocol.types.TaggedFields;
import org.apache.kafka.common.protocol.types.Type;
import org.jspecify.annotations.Nullable;

/**
 * Refuses a request that repeats a topic, a partition or another key very often. Kafka's message classes keep some arrays in hash
 * tables, whose growth takes time in the cube of the number of equal keys. Decoding fills those tables, so this reads the bytes.
 */
final class RepeatedKeys {

    /** So many repeats already take seconds, but a lower bound would refuse requests that earlier releases answered. */
    static final int REPEATS_MAX = 1000;

    private static final Set<Type> STRINGS =
            Set.of(Type.STRING, Type.COMPACT_STRING, Type.NULLABLE_STRING, Type.COMPACT_NULLABLE_STRING);

    private final ByteBuffer bytes;
    private final BoundedReader in;
    private int repeats;

    private RepeatedKeys(ByteBuffer body, int elementsMax) {
        bytes = body.duplicate();
        in = new BoundedReader(bytes, elementsMax);
    }

    /** Checks the levels of arrays that are hash tables in the request or in its response. */
    static void check(ApiKeys key, short version, ByteBuffer body, int elementsMax) {
        int levels =
                switch (key) {
                    case PRODUCE,
                            ELECT_LEADERS,
                            DESCRIBE_PRODUCERS,
                            ALTER_SHARE_GROUP_OFFSETS,
                            OFFSET_FOR_LEADER_EPOCH,
                            UPDATE_FEATURES,
                            JOIN_GROUP,
                            CREATE_PARTITIONS,
                            DESCRIBE_LOG_DIRS -> 1;
                    case CREATE_TOPICS,
                            ALTER_CONFIGS,
                            INCREMENTAL_ALTER_CONFIGS,
                            SHARE_FETCH,
                            SHARE_ACKNOWLEDGE,
                            ALTER_REPLICA_LOG_DIRS,
                            OFFSET_DELETE,
                            DELETE_RECORDS -> 2;
                    case ADD_PARTITIONS_TO_TXN -> 3;
                    default -> 0;
                };
        if (levels > 0) new RepeatedKeys(body, elementsMax).read(key.messageType.requestSchemas()[version], levels);
    }

    /** The handlers of these requests drop repeated names, but Kafka's error responses keep them. The request was decoded before. */
    static void checkForErrorResponse(ApiKeys key, short version, ByteBuffer body) {
        switch (key) {
            case METADATA, DELETE_TOPICS, DELETE_GROUPS, DESCRIBE_TOPIC_PARTITIONS ->
                new RepeatedKeys(body, Integer.MAX_VALUE)
                        .read(key.messageType.requestSchemas()[version].get(0).def.type, 1);
            default -> {}
        }
    }

    /** Reads a value and returns its key. */
    private @Nullable Object read(Type type, int levels) {
        if (type instanceof Schema struct) return readStruct(struct, levels);
        if (type.isArray()) readArray(type, levels);
        else if (type instanceof TaggedFields) skipTaggedFields();
        else return type.read(bytes);
        return null;
    }

    /** A struct's key is its first string, or its first field if it has no string. */
    private @Nullable Object readStruct(Schema struct, int levels) {
        Object key = null;
        boolean isNamed = false;
        boolean isFirst = true;
        for (BoundField field : struct.fields()) {
            Object value = read(field.def.type, levels);
            boolean isName = !isNamed && STRINGS.contains(field.def.type);
            if (isFirst || isName) key = value;
            isNamed |= isName;
            isFirst = false;
        }
        return key;
    }

    private void readArray(Type array, int levels) {
        int size = array instanceof CompactArrayOf ? in.readUnsignedVarint() - 1 : in.readInt();
        if (size > in.remaining()) throw new InvalidRequestException("an array is longer than the request");
        Type element = array.arrayElementType().orElseThrow();
        Set<@Nullable Object> keys = new HashSet<>();
        for (int i = 0; i < size; i++) {
            Object key = read(element, levels - 1);
            if (levels > 0 && !keys.add(key) && ++repeats > REPEATS_MAX)
                throw new InvalidRequestException("it repeats topics, partitions or other keys more than " + REPEATS_MAX
                        + " times; list each once");
        }
    }

    private void skipTaggedFields() {
        for (int left = in.readUnsignedVarint(); left > 0; left--)
            in.readUnknownTaggedField(new ArrayList<>(), in.readUnsignedVarint(), in.readUnsignedVarint());
    }
}
