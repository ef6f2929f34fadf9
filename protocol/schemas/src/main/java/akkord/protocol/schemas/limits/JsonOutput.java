package akkord.protocol.schemas.limits;

import akkord.protocol.memory.MemoryAccount;
import akkord.protocol.memory.core.Pool;
import akkord.protocol.schemas.InvalidPayloadException;
import akkord.protocol.schemas.SchemaLimits;
import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.StreamWriteFeature;
import com.fasterxml.jackson.core.json.JsonWriteFeature;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/** Writes a payload as JSON in UTF-8, up to {@link SchemaLimits#decodedBytesMax}. */
public final class JsonOutput {

    private static final JsonFactory GENERATORS = JsonFactory.builder()
            .enable(JsonWriteFeature.COMBINE_UNICODE_SURROGATES_IN_UTF8)
            .disable(StreamWriteFeature.AUTO_CLOSE_TARGET)
            .build();

    @FunctionalInterface
    public interface Content {
        void writeTo(JsonGenerator out) throws IOException;
    }

    private JsonOutput() {}

    /** Blocks until the memory budget has room, if the JSON turns out to be large. */
    public static byte[] write(SchemaLimits limits, Content content) {
        try (Buffer bytes = new Buffer(limits)) {
            try (JsonGenerator out = GENERATORS.createGenerator(bytes)) {
                content.writeTo(out);
            } catch (IOException unwritable) {
                throw new InvalidPayloadException("it cannot be written as JSON: " + unwritable.getMessage());
            }
            return bytes.toByteArray();
        }
    }

    /** A few bytes of a payload can expand to the limit, so the size is not known in advance. */
    private static final class Buffer extends ByteArrayOutputStream {

        private static final int SMALL_BYTES_MAX = 256 << 10;

        /** The buffer can have twice the size of its content, and is copied once. */
        private static final long COPIES = 3;

        private final SchemaLimits limits;
        private @Nullable MemoryAccount memory;

        Buffer(SchemaLimits limits) {
            super(256);
            this.limits = limits;
        }

        @Override
        public void write(byte[] more, int from, int length) {
            if (count + length > limits.decodedBytesMax())
                throw new InvalidPayloadException(
                        "it is too large as JSON; " + SchemaLimits.limit("max-decoded-size", limits.decodedBytesMax()));
            if (memory == null && count + length > SMALL_BYTES_MAX) {
                memory = limits.memory().open(Pool.PAYLOAD_JSON);
                memory.reserve(COPIES * limits.decodedBytesMax()).join();
            }
            super.write(more, from, length);
        }

        @Override
        public void close() {
            if (memory != null) memory.close();
        }
    }
}
