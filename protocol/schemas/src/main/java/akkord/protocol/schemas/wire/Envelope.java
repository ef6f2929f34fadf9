package akkord.protocol.schemas.wire;

import akkord.protocol.schema.SchemaType;
import akkord.protocol.schemas.InvalidPayloadException;
import akkord.protocol.schemas.ParsedSchema;
import akkord.protocol.schemas.PayloadType;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * A key or value that names its schema. The name is byte 0 and an id of 32 bits, or byte 1 and a GUID of 128 bits; for
 * Protobuf the message's indexes follow. It stands in front of the payload, or in a header of the record.
 */
public final class Envelope {

    public static final String KEY_HEADER = "__key_schema_id";
    public static final String VALUE_HEADER = "__value_schema_id";

    private static final int ID_BYTES = 1 + Integer.BYTES;
    private static final int GUID_BYTES = 1 + 2 * Long.BYTES;
    private static final int INDEXES_MAX = 100;
    private static final List<Integer> FIRST_MESSAGE = List.of(0);

    private final SchemaId schemaId;
    private final ByteBuffer data;
    private final @Nullable ByteBuffer header;

    private Envelope(SchemaId schemaId, ByteBuffer data, @Nullable ByteBuffer header) {
        this.schemaId = schemaId;
        this.data = data;
        this.header = header;
    }

    /**
     * Null if the key or value names no schema. Moves the position of neither buffer.
     *
     * @param header the value of the record's last {@link #KEY_HEADER} or {@link #VALUE_HEADER}, which takes precedence
     */
    public static @Nullable Envelope of(ByteBuffer data, @Nullable ByteBuffer header) {
        ByteBuffer name = header == null ? data : header;
        int at = name.position();
        if (name.remaining() >= ID_BYTES && name.get(at) == 0)
            return new Envelope(new SchemaId.Numeric(name.getInt(at + 1)), data, header);
        if (name.remaining() >= GUID_BYTES && name.get(at) == 1)
            return new Envelope(new SchemaId.Guid(new UUID(name.getLong(at + 1), name.getLong(at + 9))), data, header);
        return null;
    }

    /** The key or value for a payload, with the schema's id in front. */
    public static byte[] wrap(int schemaId, PayloadType type, byte[] payload) {
        ByteArrayOutputStream out = new ByteArrayOutputStream(payload.length + 8);
        out.writeBytes(
                ByteBuffer.allocate(ID_BYTES).put((byte) 0).putInt(schemaId).array());
        List<Integer> indexes = type.messageIndexes();
        if (indexes.equals(FIRST_MESSAGE)) out.write(0);
        else if (!indexes.isEmpty()) {
            writeZigZag(indexes.size(), out);
            for (int index : indexes) writeZigZag(index, out);
        }
        out.writeBytes(payload);
        return out.toByteArray();
    }

    public SchemaId schemaId() {
        return schemaId;
    }

    /** Whether the schema is named by a numeric id in the first five bytes, which other binary data may have by chance. */
    public boolean hasIdInFront() {
        return header == null && schemaId instanceof SchemaId.Numeric;
    }

    /**
     * @param schema the schema that {@link #schemaId} names
     * @throws InvalidPayloadException if the message indexes are truncated or name no message
     */
    public Payload open(ParsedSchema schema) {
        ByteBuffer rest = (header == null ? data : header).duplicate();
        rest.position(rest.position() + (schemaId instanceof SchemaId.Numeric ? ID_BYTES : GUID_BYTES));
        PayloadType type =
                schema.type() == SchemaType.PROTOBUF ? schema.payloadType(readIndexes(rest)) : schema.payloadType();
        return new Payload(type, header == null ? rest : data);
    }

    private static List<Integer> readIndexes(ByteBuffer in) {
        int count = readZigZag(in);
        if (count == 0) return FIRST_MESSAGE;
        if (count < 0 || count > INDEXES_MAX)
            throw new InvalidPayloadException(
                    "the schema id is followed by " + count + " message indexes, not by 0 to " + INDEXES_MAX);
        List<Integer> indexes = new ArrayList<>(count);
        for (int i = 0; i < count; i++) indexes.add(readZigZag(in));
        return indexes;
    }

    private static int readZigZag(ByteBuffer in) {
        int bits = 0;
        for (int shift = 0; shift < Integer.SIZE && in.hasRemaining(); shift += 7) {
            byte next = in.get();
            bits |= (next & 0x7f) << shift;
            if (next >= 0) return (bits >>> 1) ^ -(bits & 1);
        }
        throw new InvalidPayloadException("the message indexes after the schema id are truncated or malformed");
    }

    private static void writeZigZag(int value, ByteArrayOutputStream out) {
        int bits = value << 1;
        for (; (bits & ~0x7f) != 0; bits >>>= 7) out.write(bits & 0x7f | 0x80);
        out.write(bits);
    }
}
