package akkord.protocol.schemas;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import akkord.protocol.schema.SchemaType;
import akkord.protocol.schemas.parser.SchemaParser;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;

/** Texts have apostrophes for quotation marks. */
final class TestSchemas {

    /** With the default CPU time, the machine's speed would decide which limit a test meets first. */
    private static final SchemaLimits LIMITS = defaultsWithCpuTime(Duration.ofMinutes(1));

    private TestSchemas() {}

    static SchemaLimits defaultsWithCpuTime(Duration cpuTimeMax) {
        SchemaLimits defaults = SchemaLimits.DEFAULTS;
        return new SchemaLimits(
                defaults.schemaBytesMax(),
                defaults.referencesMax(),
                defaults.schemaDepthMax(),
                defaults.payloadDepthMax(),
                defaults.decodedBytesMax(),
                defaults.jsonValuesMax(),
                defaults.stepsMax(),
                cpuTimeMax,
                defaults.memory());
    }

    static String quoted(String text) {
        return text.replace('\'', '"');
    }

    static ParsedSchema parse(SchemaType type, String text, Map<String, String> references) {
        return new SchemaParser(LIMITS).parse(new SchemaSource(type, quoted(text), references));
    }

    static ParsedSchema avro(String text) {
        return parse(SchemaType.AVRO, text, Map.of());
    }

    static ParsedSchema proto(String text) {
        return parse(SchemaType.PROTOBUF, text.startsWith("syntax") ? text : "syntax = 'proto3'; " + text, Map.of());
    }

    static ParsedSchema jsonSchema(String text) {
        return parse(SchemaType.JSON, text, Map.of());
    }

    static ByteBuffer hex(String digits) {
        return ByteBuffer.wrap(HexFormat.of().parseHex(digits.replace(" ", "")));
    }

    static ByteBuffer buffer(String json) {
        return ByteBuffer.wrap(quoted(json).getBytes(UTF_8));
    }

    static ByteBuffer encode(ParsedSchema schema, String json, JsonStyle style) {
        return ByteBuffer.wrap(schema.payloadType().fromJson(quoted(json).getBytes(UTF_8), style));
    }

    static String decode(ParsedSchema schema, ByteBuffer payload, JsonStyle style) {
        return new String(schema.payloadType().toJson(payload, style), UTF_8);
    }

    static void assertRefused(ThrowingCallable work, String words) {
        assertThatThrownBy(work).isInstanceOf(InvalidPayloadException.class).hasMessageContaining(words);
    }

    static void assertInvalid(ThrowingCallable parsing, String words) {
        assertThatThrownBy(parsing).isInstanceOf(InvalidSchemaException.class).hasMessageContaining(words);
    }

    /** @param words null if the reader can read the writer's records */
    static void assertProblem(ParsedSchema reader, ParsedSchema writer, String words) {
        List<Incompatibility> problems = reader.problemsReading(writer);
        if (words == null) assertThat(problems).isEmpty();
        else assertThat(problems.toString()).contains(words);
    }

    /** The registry stores these forms and parses them again. */
    static void assertStable(ParsedSchema schema, Map<String, String> references) {
        SchemaParser parser = new SchemaParser(LIMITS);
        for (String form : List.of(schema.canonical(), schema.normalized()))
            assertThat(parser.parse(new SchemaSource(schema.type(), form, references))
                            .canonical())
                    .isEqualTo(form);
        assertThat(parser.parse(new SchemaSource(schema.type(), schema.serialized(), references))
                        .canonical())
                .isEqualTo(schema.canonical());
    }

    /** The usual run always generates the same cases; {@code -Dseed=N} generates others. */
    static Random randomOf(String test) {
        long seed = Long.getLong("seed", 1);
        System.out.println(test + ": -Dseed=" + seed);
        return new Random(seed);
    }
}
