package akkord.protocol.schemas.avro;

import static java.nio.charset.StandardCharsets.UTF_8;

import akkord.protocol.schemas.InvalidPayloadException;
import akkord.protocol.schemas.SchemaLimits;
import akkord.protocol.schemas.limits.Steps;
import java.util.List;
import org.apache.avro.Schema;

/** Checks that bytes are exactly one value of a schema, without building the value. */
final class AvroCheck {

    private final AvroInput in;
    private final Steps steps;
    private final int depthMax;

    private AvroCheck(byte[] payload, SchemaLimits limits) {
        this.in = new AvroInput(payload);
        this.steps = new Steps(limits, payload.length);
        this.depthMax = limits.payloadDepthMax();
    }

    static void check(Schema schema, byte[] payload, SchemaLimits limits) {
        AvroCheck check = new AvroCheck(payload, limits);
        try {
            check.value(schema, 0);
        } catch (Steps.Exhausted exhausted) {
            throw new InvalidPayloadException("checking it " + exhausted.getMessage());
        }
        int left = check.in.remaining();
        if (left > 0)
            throw new InvalidPayloadException(
                    left + (left == 1 ? " byte follows" : " bytes follow") + " the last field");
    }

    /** The depth inside a record, array or map that is at {@code depth}. */
    static int deeper(int depth, int depthMax) {
        if (depth >= depthMax)
            throw new InvalidPayloadException(
                    "it is nested too deeply; " + SchemaLimits.limit("max-payload-depth", depthMax));
        return depth + 1;
    }

    private void value(Schema type, int depth) {
        // Null and empty records take no bytes, so the payload's size does not bound their number.
        steps.take();
        switch (type.getType()) {
            case NULL -> {}
            case BOOLEAN -> in.flag();
            case INT -> in.int32();
            case LONG -> in.int64();
            case FLOAT -> in.skip(Float.BYTES);
            case DOUBLE -> in.skip(Double.BYTES);
            case STRING -> in.skipText();
            case BYTES -> in.skip(in.length());
            case FIXED -> in.skip(type.getFixedSize());
            case ENUM -> in.index(type.getEnumSymbols().size(), "symbols of the enum");
            case UNION -> value(type.getTypes().get(in.index(type.getTypes().size(), "branches of the union")), depth);
            case RECORD -> fields(type.getFields(), deeper(depth, depthMax));
            case ARRAY -> elements(type.getElementType(), deeper(depth, depthMax));
            case MAP -> entries(type.getValueType(), deeper(depth, depthMax));
        }
    }

    private void fields(List<Schema.Field> fields, int depth) {
        for (int i = 0; i < fields.size(); i++) {
            try {
                value(fields.get(i).schema(), depth);
            } catch (InvalidPayloadException wrong) {
                throw wrong.inField(fields.get(i).name());
            }
        }
    }

    private void elements(Schema type, int depth) {
        long index = 0;
        for (long count = in.block(); count > 0; count = in.block()) {
            int size = in.blockSize();
            int start = in.position();
            for (long i = 0; i < count; i++, index++) {
                try {
                    value(type, depth);
                } catch (InvalidPayloadException wrong) {
                    throw wrong.inElement(index);
                }
            }
            requireBlockSize(size, start);
        }
    }

    private void entries(Schema type, int depth) {
        for (long count = in.block(); count > 0; count = in.block()) {
            int size = in.blockSize();
            int start = in.position();
            for (long i = 0; i < count; i++) {
                int key = in.position();
                in.skipText();
                try {
                    value(type, depth);
                } catch (InvalidPayloadException wrong) {
                    throw wrong.inField(new String(in.from(key).bytes(), UTF_8));
                }
            }
            requireBlockSize(size, start);
        }
    }

    /** A reader that does not need the field skips the block by its stated size. */
    private void requireBlockSize(int stated, int start) {
        int actual = in.position() - start;
        if (stated >= 0 && stated != actual)
            throw new InvalidPayloadException(
                    "a block states a size of " + stated + " bytes, but its items have " + actual);
    }
}
