package akkord.protocol.door.http;

import akka.http.javadsl.model.ContentType;
import akka.http.javadsl.model.ContentTypes;
import akka.http.javadsl.model.HttpResponse;
import akka.util.ByteString;
import akka.util.ByteStringBuilder;
import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;

/** Reads and writes the JSON of requests and responses. Invalid input throws an {@link HttpError}. */
public final class Json {

    public static final String TYPE = "application/json";

    /** A tree takes many times the memory of its text, so the body size limit is not enough. */
    private static final long TREE_TOKENS_MAX = 200_000;

    private static final JsonFactory STREAMS = JsonFactory.builder()
            .disable(JsonFactory.Feature.INTERN_FIELD_NAMES)
            .disable(JsonFactory.Feature.CHARSET_DETECTION)
            .build();

    private static final ObjectMapper TREES = new ObjectMapper(JsonFactory.builder()
                    .streamReadConstraints(StreamReadConstraints.builder()
                            .maxTokenCount(TREE_TOKENS_MAX)
                            .build())
                    .build())
            .enable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS);

    /** Reads one value. The parser is positioned at the value's first token. */
    @FunctionalInterface
    public interface Reader<T> {
        T read(JsonParser in) throws IOException;
    }

    /** Writes one value. */
    @FunctionalInterface
    public interface Writer {
        void write(JsonGenerator out) throws IOException;
    }

    private Json() {}

    public static ObjectNode object() {
        return TREES.createObjectNode();
    }

    public static ArrayNode array() {
        return TREES.createArrayNode();
    }

    /** @param value a tree, or records, lists and maps */
    public static byte[] bytes(Object value) {
        return write(out -> TREES.writeValue(out, value));
    }

    public static byte[] write(Writer writer) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        write(writer, bytes);
        return bytes.toByteArray();
    }

    /** For a text that may be large: it takes only its own size, while a growing array takes up to three times that. */
    public static ByteString inPieces(Writer writer) {
        ByteStringBuilder pieces = new ByteStringBuilder();
        write(writer, new OutputStream() {
            @Override
            public void write(int one) {
                pieces.putByte((byte) one);
            }

            @Override
            public void write(byte[] bytes, int from, int length) {
                pieces.append(ByteString.fromArray(bytes, from, length));
            }
        });
        return pieces.result();
    }

    private static void write(Writer writer, OutputStream target) {
        try (JsonGenerator out = STREAMS.createGenerator(target)) {
            writer.write(out);
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }

    /** Reads without making a tree. */
    public static <T> T read(byte[] text, Reader<T> reader) {
        try (JsonParser in = STREAMS.createParser(text)) {
            if (in.nextToken() == null) throw new HttpError(400, "the body is empty; JSON is expected");
            T value = reader.read(in);
            if (in.nextToken() != null) throw new HttpError(400, "the body goes on behind its JSON");
            return value;
        } catch (IOException wrong) {
            throw notJson(wrong);
        }
    }

    /** Parses a JSON object. Empty input counts as an empty object. */
    static JsonNode tree(byte[] text) {
        try {
            JsonNode tree = TREES.readTree(text);
            if (tree.isMissingNode()) return object();
            if (!tree.isObject()) throw new HttpError(422, "the body must be a JSON object");
            return tree;
        } catch (IOException wrong) {
            throw notJson(wrong);
        }
    }

    /** @param value a tree, or records, lists and maps */
    public static HttpResponse ok(Object value) {
        return HttpResponse.create()
                .withEntity(ContentTypes.APPLICATION_JSON, ByteString.fromArrayUnsafe(bytes(value)));
    }

    public static HttpResponse ok(ContentType type, byte[] json) {
        return HttpResponse.create().withEntity(type, ByteString.fromArrayUnsafe(json));
    }

    public static String text(JsonNode object, String field) {
        if (!object.path(field).isTextual()) throw wrongField(field, "a string");
        return object.path(field).textValue();
    }

    public static List<JsonNode> list(JsonNode object, String field) {
        if (!object.path(field).isArray()) throw wrongField(field, "an array");
        List<JsonNode> elements = new ArrayList<>();
        object.path(field).forEach(elements::add);
        return elements;
    }

    public static HttpError wrongField(String field, String expected) {
        return new HttpError(422, "\"" + field + "\" must be " + expected);
    }

    private static HttpError notJson(IOException wrong) {
        if (!(wrong instanceof JsonProcessingException known) || known.getLocation() == null)
            return new HttpError(400, "the body cannot be read as JSON: " + wrong.getMessage());
        return new HttpError(
                400,
                "the body is not JSON at line %d, column %d: %s"
                        .formatted(
                                known.getLocation().getLineNr(),
                                known.getLocation().getColumnNr(),
                                known.getOriginalMessage().replaceFirst(" \\([^(]*\\[Source.*", "")));
    }
}
