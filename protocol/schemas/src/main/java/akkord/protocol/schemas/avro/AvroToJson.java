package akkord.protocol.schemas.avro;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import akkord.protocol.schemas.InvalidPayloadException;
import akkord.protocol.schemas.JsonStyle;
import akkord.protocol.schemas.limits.JsonInput;
import com.fasterxml.jackson.core.JsonGenerator;
import java.io.IOException;
import java.math.BigDecimal;
import java.math.BigInteger;
import org.apache.avro.LogicalTypes;
import org.apache.avro.Schema;

/** Writes a payload that has passed {@link AvroCheck} as JSON. */
final class AvroToJson {

    /** About a thousand digits. Printing a number takes more than linear time. */
    private static final int DECIMAL_BYTES_MAX = 400;

    private final AvroInput in;
    private final JsonGenerator out;
    private final boolean isPlain;

    AvroToJson(AvroInput in, JsonGenerator out, JsonStyle style) {
        this.in = in;
        this.out = out;
        this.isPlain = style == JsonStyle.PLAIN;
    }

    void write(Schema type) throws IOException {
        switch (type.getType()) {
            case NULL -> out.writeNull();
            case BOOLEAN -> out.writeBoolean(in.flag());
            case INT, LONG -> integer(type, in.int64());
            case FLOAT -> out.writeNumber(Float.intBitsToFloat((int) in.littleEndian(Float.BYTES)));
            case DOUBLE -> out.writeNumber(Double.longBitsToDouble(in.littleEndian(Double.BYTES)));
            case STRING -> text(in.bytes());
            case BYTES -> bytes(type, in.bytes());
            case FIXED -> bytes(type, in.fixed(type.getFixedSize()));
            case ENUM -> out.writeString(type.getEnumSymbols().get(in.int32()));
            case UNION -> branch(type.getTypes().get(in.int32()));
            case RECORD -> record(type);
            case ARRAY -> array(type.getElementType());
            case MAP -> map(type.getValueType());
        }
    }

    private void integer(Schema type, long number) throws IOException {
        AvroTime time = isPlain ? AvroTime.of(type) : null;
        String text = time == null ? null : time.format(number);
        if (text == null) out.writeNumber(number);
        else out.writeString(text);
    }

    private void text(byte[] utf8) throws IOException {
        out.writeUTF8String(utf8, 0, utf8.length);
    }

    private void bytes(Schema type, byte[] bytes) throws IOException {
        if (!isPlain) out.writeString(new String(bytes, ISO_8859_1));
        else if (type.getLogicalType() instanceof LogicalTypes.Decimal decimal) decimal(bytes, decimal.getScale());
        else out.writeBinary(bytes);
    }

    private void decimal(byte[] unscaled, int scale) throws IOException {
        if (unscaled.length > DECIMAL_BYTES_MAX || scale > JsonInput.EXPONENT_MAX)
            throw new InvalidPayloadException("a decimal has more than " + DECIMAL_BYTES_MAX
                    + " bytes, or a scale above " + JsonInput.EXPONENT_MAX);
        BigInteger digits = unscaled.length == 0 ? BigInteger.ZERO : new BigInteger(unscaled);
        out.writeNumber(new BigDecimal(digits, scale).toPlainString());
    }

    private void branch(Schema type) throws IOException {
        if (isPlain || type.getType() == Schema.Type.NULL) {
            write(type);
            return;
        }
        out.writeStartObject();
        out.writeFieldName(type.getFullName());
        write(type);
        out.writeEndObject();
    }

    private void record(Schema type) throws IOException {
        out.writeStartObject();
        for (Schema.Field field : type.getFields()) {
            out.writeFieldName(field.name());
            write(field.schema());
        }
        out.writeEndObject();
    }

    private void array(Schema element) throws IOException {
        out.writeStartArray();
        for (long count = in.block(); count > 0; count = in.block()) for (long i = 0; i < count; i++) write(element);
        out.writeEndArray();
    }

    private void map(Schema value) throws IOException {
        out.writeStartObject();
        for (long count = in.block(); count > 0; count = in.block())
            for (long i = 0; i < count; i++) {
                out.writeFieldName(new String(in.bytes(), UTF_8));
                write(value);
            }
        out.writeEndObject();
    }
}
