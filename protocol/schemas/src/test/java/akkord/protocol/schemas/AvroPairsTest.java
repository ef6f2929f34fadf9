package akkord.protocol.schemas;

import static akkord.protocol.schemas.TestSchemas.assertRefused;
import static akkord.protocol.schemas.TestSchemas.avro;
import static akkord.protocol.schemas.TestSchemas.quoted;
import static akkord.protocol.schemas.TestSchemas.randomOf;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.IntStream;
import org.apache.avro.Schema;
import org.apache.avro.SchemaCompatibility;
import org.apache.avro.generic.GenericData;
import org.apache.avro.generic.GenericDatumReader;
import org.apache.avro.generic.GenericDatumWriter;
import org.apache.avro.io.DecoderFactory;
import org.apache.avro.io.Encoder;
import org.apache.avro.io.EncoderFactory;
import org.junit.jupiter.api.Test;

/** Generated pairs of schemas and generated records, with Apache Avro's own reader and writer as the judges. */
class AvroPairsTest {

    private final Random random = randomOf("AvroPairsTest");

    @Test
    void compatibleMeansThatTheLibraryReadsTheWritersRecords() throws IOException {
        int compatible = 0;
        int incompatible = 0;
        for (int pair = 0; pair < 1500; pair++) {
            long seed = random.nextLong();
            String writer = quoted(record(new Choices(seed, random, 0), "R", 2));
            String reader = quoted(record(new Choices(seed, random, 0.08), "R", 2));
            if (reader.equals(writer)) continue;
            Schema written = new Schema.Parser().parse(writer);
            Schema read = new Schema.Parser().parse(reader);
            boolean isCompatible = avro(reader).problemsReading(avro(writer)).isEmpty();
            assertThat(isCompatible)
                    .as("reader %s, writer %s", reader, writer)
                    .isEqualTo(SchemaCompatibility.checkReaderWriterCompatibility(read, written)
                                    .getType()
                            == SchemaCompatibility.SchemaCompatibilityType.COMPATIBLE);
            if (isCompatible) compatible++;
            else incompatible++;
            for (int i = 0; isCompatible && i < 10; i++)
                new GenericDatumReader<>(written, read)
                        .read(null, DecoderFactory.get().binaryDecoder(padded(bytes(written)), null));
        }
        assertThat(List.of(compatible, incompatible)).allMatch(count -> count > 100);
    }

    @Test
    void theLibrarysRecordsPassAndComeBackFromJsonButTruncatedOnesDoNot() throws IOException {
        for (int round = 0; round < 500; round++) {
            String text = quoted(record(new Choices(random.nextLong(), random, 0), "R", 2));
            PayloadType type = avro(text).payloadType();
            byte[] bytes = bytes(new Schema.Parser().parse(text));

            byte[] json = type.toJson(ByteBuffer.wrap(bytes), JsonStyle.STANDARD);

            assertThat(type.fromJson(json, JsonStyle.STANDARD))
                    .as("%s as %s", text, new String(json, UTF_8))
                    .isEqualTo(bytes);
            type.check(ByteBuffer.wrap(
                    type.fromJson(type.toJson(ByteBuffer.wrap(bytes), JsonStyle.PLAIN), JsonStyle.PLAIN)));
            if (bytes.length > 0)
                assertRefused(
                        () -> type.check(ByteBuffer.wrap(Arrays.copyOf(bytes, random.nextInt(bytes.length)))),
                        "truncated");
        }
    }

    /** The library estimates a collection's size by the reader's types, and refuses ints that are read as doubles at the end. */
    private static byte[] padded(byte[] record) {
        return Arrays.copyOf(record, record.length + 1000);
    }

    private static String record(Choices choices, String name, int depth) {
        List<String> fields = new ArrayList<>();
        for (String field : List.of("a", "b", "c")) {
            Choices its = choices.of(field);
            if (its.oneIn(4)) continue;
            String type = type(its.of("type"), name + field, depth);
            fields.add(
                    switch (its.below(4)) {
                        case 0 -> "{'name':'" + field + "','type':['null'," + type + "],'default':null}";
                        case 1 ->
                            "{'name':'" + field + "','type':[" + type + "," + its.among("'boolean'", "'null'") + "]}";
                        default -> "{'name':'" + field + "','type':" + type + "}";
                    });
        }
        return "{'type':'record','name':'" + name + "','fields':[" + String.join(",", fields) + "]}";
    }

    private static String type(Choices choices, String name, int depth) {
        return switch (choices.below(depth == 0 ? 5 : 8)) {
            case 0, 1 -> choices.among("'int'", "'long'", "'float'", "'double'");
            case 2 -> choices.among("'string'", "'bytes'");
            case 3 ->
                "{'type':'enum','name':'" + name + "','symbols':['A'" + choices.among("", ",'B'", ",'C','B'") + "]"
                        + choices.among("", "", ",'default':'A'") + "}";
            case 4 -> "{'type':'fixed','name':'" + name + "','size':" + choices.among("1", "2") + "}";
            case 5 -> "{'type':'array','items':" + type(choices.of("items"), name, depth - 1) + "}";
            case 6 -> "{'type':'map','values':" + type(choices.of("values"), name, depth - 1) + "}";
            default -> record(choices.of("record"), name, depth - 1);
        };
    }

    private byte[] bytes(Schema schema) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        Encoder out = EncoderFactory.get().directBinaryEncoder(bytes, null);
        new GenericDatumWriter<>(schema).write(value(schema), out);
        return bytes.toByteArray();
    }

    private Object value(Schema type) {
        return switch (type.getType()) {
            case NULL -> null;
            case BOOLEAN -> random.nextBoolean();
            case INT -> random.nextInt();
            case LONG -> random.nextLong();
            case FLOAT -> random.nextInt(9) == 0 ? Float.NaN : (float) random.nextGaussian();
            case DOUBLE -> random.nextInt(9) == 0 ? -0.0 : random.nextGaussian() * 1e300;
            case STRING -> "é\"\n😀".repeat(random.nextInt(3));
            case BYTES -> ByteBuffer.wrap(randomBytes(random.nextInt(4)));
            case FIXED -> new GenericData.Fixed(type, randomBytes(type.getFixedSize()));
            case ENUM ->
                new GenericData.EnumSymbol(
                        type,
                        type.getEnumSymbols()
                                .get(random.nextInt(type.getEnumSymbols().size())));
            case UNION ->
                value(type.getTypes().get(random.nextInt(type.getTypes().size())));
            case ARRAY ->
                IntStream.range(0, random.nextInt(3))
                        .mapToObj(i -> value(type.getElementType()))
                        .toList();
            case MAP -> random.nextBoolean() ? Map.of() : Map.of("k", value(type.getValueType()));
            case RECORD -> {
                GenericData.Record record = new GenericData.Record(type);
                type.getFields().forEach(field -> record.put(field.pos(), value(field.schema())));
                yield record;
            }
        };
    }

    private byte[] randomBytes(int size) {
        byte[] bytes = new byte[size];
        random.nextBytes(bytes);
        return bytes;
    }
}
