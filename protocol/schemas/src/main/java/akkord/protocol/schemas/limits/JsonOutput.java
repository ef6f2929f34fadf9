package akkord.protocol.schemas.limits;

import akkord.protocol.schemas.InvalidPayloadException;
import akkord.protocol.schemas.SchemaLimits;
import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.json.JsonWriteFeature;
import java.io.ByteArrayOutputStream;
import java.io.IOException;

/** Writes a payload as JSON in UTF-8, up to {@link SchemaLimits#decodedBytesMax}. */
public final class JsonOutput {

    private static final JsonFactory GENERATORS = JsonFactory.builder()
            .enable(JsonWriteFeature.COMBINE_UNICODE_SURROGATES_IN_UTF8)
            .build();

    @FunctionalInterface
    public interface Content {
        void writeTo(JsonGenerator out) throws IOException;
    }

    private JsonOutput() {}

    public static byte[] write(SchemaLimits limits, Content content) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream(256) {
            @Override
            public void write(byte[] more, int from, int length) {
                if (count + length > limits.decodedBytesMax())
                    throw new InvalidPayloadException("it is too large as JSON; "
                            + SchemaLimits.limit("max-decoded-size", limits.decodedBytesMax()));
                super.write(more, from, length);
            }
        };
        try (JsonGenerator out = GENERATORS.createGenerator(bytes)) {
            content.writeTo(out);
        } catch (IOException unwritable) {
            throw new InvalidPayloadException("it cannot be written as JSON: " + unwritable.getMessage());
        }
        return bytes.toByteArray();
    }
}
