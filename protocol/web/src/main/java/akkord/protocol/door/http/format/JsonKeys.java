package akkord.protocol.door.http.format;

import akkord.protocol.door.http.HttpError;
import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import java.io.IOException;

/**
 * How a key in the format {@code json} is stored. Its bytes decide its partition, and which keys compaction treats as
 * equal.
 */
public enum JsonKeys {
    /** As written but for white space. */
    AS_WRITTEN,
    /** Parsed and written again by Jackson, as the REST Proxy does: escapes, numbers and repeated fields get one spelling. */
    REST_PROXY;

    /** A tree takes many times the memory of its text. */
    private static final long TOKENS_MAX = 10_000;

    private static final ObjectMapper MAPPER = new ObjectMapper(JsonFactory.builder()
            .disable(JsonFactory.Feature.INTERN_FIELD_NAMES)
            .streamReadConstraints(
                    StreamReadConstraints.builder().maxTokenCount(TOKENS_MAX).build())
            .build());

    /** @param normalize the value of {@code akkord.http.produce.normalize-json-keys} */
    public static JsonKeys of(boolean normalize) {
        return normalize ? REST_PROXY : AS_WRITTEN;
    }

    /** @param key valid JSON */
    ByteString stored(ByteString key) {
        if (this == AS_WRITTEN) return key;
        try {
            return UnsafeByteOperations.unsafeWrap(MAPPER.writeValueAsBytes(MAPPER.readTree(key.toByteArray())));
        } catch (IOException tooLarge) {
            throw new HttpError(
                    413,
                    "a key cannot be normalized (akkord.http.produce.normalize-json-keys): " + tooLarge.getMessage());
        }
    }
}
