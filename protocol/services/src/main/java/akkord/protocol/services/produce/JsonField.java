package akkord.protocol.services.produce;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonPointer;
import com.fasterxml.jackson.core.JsonToken;
import com.google.protobuf.ByteString;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/** Reads one field of JSON documents, without building a tree and without reading past the field. Thread-safe. */
final class JsonField {

    /** Without a shared table of field names, which would keep clients' data on the heap. */
    private static final JsonFactory JSON = JsonFactory.builder()
            .disable(JsonFactory.Feature.CANONICALIZE_FIELD_NAMES)
            .build();

    /** A schema registry's serializers put a zero byte and a four-byte schema id before the document. */
    private static final int SCHEMA_PREFIX_BYTES = 5;

    private final JsonPointer pointer;

    JsonField(String pointer) {
        this.pointer = JsonPointer.compile(pointer);
    }

    /**
     * A string's content in UTF-8, or a number or boolean as it is written. Null if the field is missing, null, an object or an
     * array, or if the document is malformed before the field.
     */
    @Nullable
    ByteString in(ByteString document) {
        boolean hasSchemaId = document.size() > SCHEMA_PREFIX_BYTES && document.byteAt(0) == 0;
        ByteString json = hasSchemaId ? document.substring(SCHEMA_PREFIX_BYTES) : document;
        try (JsonParser parser = JSON.createParser(json.toStringUtf8())) {
            parser.nextToken();
            for (JsonPointer step = pointer; !step.matches(); step = step.tail()) if (!enter(parser, step)) return null;
            JsonToken found = parser.currentToken();
            if (found == null || !found.isScalarValue() || found == JsonToken.VALUE_NULL) return null;
            return ByteString.copyFromUtf8(parser.getText());
        } catch (IOException malformed) {
            return null;
        }
    }

    /** Moves from the start of an object or array to the member that {@code step} names. False if there is none. */
    private static boolean enter(JsonParser parser, JsonPointer step) throws IOException {
        if (parser.currentToken() == JsonToken.START_OBJECT) {
            for (String name = parser.nextFieldName(); name != null; name = parser.nextFieldName()) {
                parser.nextToken();
                if (step.matchesProperty(name)) return true;
                parser.skipChildren();
            }
        } else if (parser.currentToken() == JsonToken.START_ARRAY) {
            for (int index = 0; parser.nextToken() != JsonToken.END_ARRAY; index++) {
                if (step.matchesElement(index)) return true;
                parser.skipChildren();
            }
        }
        return false;
    }
}
