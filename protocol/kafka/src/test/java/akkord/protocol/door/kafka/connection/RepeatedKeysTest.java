package akkord.protocol.door.kafka.connection;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.nio.ByteBuffer;
import java.util.UUID;
import java.util.stream.IntStream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.RequestHeaderData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.MessageUtil;
import org.apache.kafka.common.protocol.types.BoundField;
import org.apache.kafka.common.protocol.types.Schema;
import org.apache.kafka.common.protocol.types.Struct;
import org.apache.kafka.common.protocol.types.Type;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

class RepeatedKeysTest {

    private static final int MANY = RepeatedKeys.REPEATS_MAX + 2;
    private static final int ELEMENTS_MAX = 200_000;

    @ParameterizedTest
    @CsvSource({
        "PRODUCE,1",
        "ELECT_LEADERS,1",
        "DESCRIBE_PRODUCERS,1",
        "ALTER_SHARE_GROUP_OFFSETS,1",
        "OFFSET_FOR_LEADER_EPOCH,1",
        "UPDATE_FEATURES,1",
        "JOIN_GROUP,1",
        "CREATE_PARTITIONS,1",
        "DESCRIBE_LOG_DIRS,1",
        "CREATE_TOPICS,2",
        "ALTER_CONFIGS,2",
        "INCREMENTAL_ALTER_CONFIGS,2",
        "SHARE_FETCH,2",
        "SHARE_ACKNOWLEDGE,2",
        "ALTER_REPLICA_LOG_DIRS,2",
        "OFFSET_DELETE,2",
        "DELETE_RECORDS,2",
        "ADD_PARTITIONS_TO_TXN,2"
    })
    void everyVersionTakesDifferentKeysAndRefusesRepeatedOnes(ApiKeys key, int levels) {
        for (short version : key.allVersions())
            for (int level = 1; level <= levels; level++) {
                assertThat(decode(key, request(key, version, level, false)).elements())
                        .isGreaterThanOrEqualTo(MANY);
                ByteBuf repeating = request(key, version, level, true);
                assertThatThrownBy(() -> decode(key, repeating)).hasMessageContaining("list each once");
            }
    }

    @ParameterizedTest
    @CsvSource({"FETCH,1", "PRODUCE,2", "SHARE_ACKNOWLEDGE,4", "CREATE_ACLS,1"})
    void plainListsMayRepeat(ApiKeys key, int level) {
        assertThat(decode(key, request(key, key.latestVersion(), level, true)).elements())
                .isGreaterThanOrEqualTo(MANY);
    }

    @ParameterizedTest
    @EnumSource(names = {"METADATA", "DELETE_TOPICS", "DELETE_GROUPS", "DESCRIBE_TOPIC_PARTITIONS"})
    void repeatedNamesReachTheHandlerButNoErrorResponse(ApiKeys key) {
        for (short version : key.allVersions()) {
            ByteBuf repeating = request(key, version, 1, true);
            int bodyAt = decode(key, repeating).bodyAt();
            assertThatThrownBy(() -> RequestDecoder.parseAgain(repeating, bodyAt, row(key)))
                    .hasMessageContaining("list each once");
            assertThat(RequestDecoder.parseAgain(request(key, version, 1, false), bodyAt, row(key))
                            .apiKey())
                    .isEqualTo(key);
        }
    }

    private static RequestDecoder.Decoded decode(ApiKeys key, ByteBuf frame) {
        return RequestDecoder.decode(frame, row(key), ELEMENTS_MAX);
    }

    private static RequestRow row(ApiKeys key) {
        return new RequestRow(
                key, key.oldestVersion(), key.latestVersion(), RequestRow.Where.EVENT_LOOP, (call, request) -> {});
    }

    /** The arrays at this level have many elements, and the others one. */
    private static ByteBuf request(ApiKeys key, short version, int level, boolean repeats) {
        Struct body = (Struct) value(key.messageType.requestSchemas()[version], level, repeats, 0);
        ByteBuffer bytes = ByteBuffer.allocate(body.sizeOf());
        body.writeTo(bytes);
        RequestHeaderData header =
                new RequestHeaderData().setRequestApiKey(key.id).setRequestApiVersion(version);
        return Unpooled.wrappedBuffer(
                MessageUtil.toByteBufferAccessor(header, key.requestHeaderVersion(version))
                        .buffer(),
                bytes.flip());
    }

    private static Object value(Type type, int level, boolean repeats, int index) {
        if (type.isArray())
            return IntStream.range(0, level == 1 ? MANY : 1)
                    .mapToObj(i -> value(type.arrayElementType().orElseThrow(), level - 1, repeats, repeats ? 0 : i))
                    .toArray();
        if (type instanceof Schema schema) {
            Struct struct = new Struct(schema);
            for (BoundField field : schema.fields()) struct.set(field, value(field.def.type, level, repeats, index));
            return struct;
        }
        if (type.toString().endsWith("STRING")) return new UUID(index, index).toString();
        if (type.equals(Type.UUID)) return new Uuid(1, index);
        if (type.equals(Type.INT32)) return index;
        // Zero or empty: a compact length is one more than the size.
        return type.read(
                ByteBuffer.allocate(Long.BYTES).put(0, (byte) (type.toString().startsWith("COMPACT") ? 1 : 0)));
    }
}
