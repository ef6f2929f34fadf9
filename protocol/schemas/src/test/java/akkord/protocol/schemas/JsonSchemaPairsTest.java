package akkord.protocol.schemas;

import static akkord.protocol.schemas.TestSchemas.assertProblem;
import static akkord.protocol.schemas.TestSchemas.buffer;
import static akkord.protocol.schemas.TestSchemas.jsonSchema;
import static akkord.protocol.schemas.TestSchemas.randomOf;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Generated pairs of schemas. Each judges the same generated values, which are small enough to meet the schemas' bounds. */
class JsonSchemaPairsTest {

    private static final List<String> SCALARS =
            List.of("null", "true", "false", "0", "1", "2", "3", "-1", "1.5", "''", "'a'", "'ab'", "'bbb'");

    private final Random random = randomOf("JsonSchemaPairsTest");

    @Test
    void compatibleMeansThatTheReaderAcceptsEveryValueOfTheWriter() {
        List<String> values = new ArrayList<>(SCALARS);
        while (values.size() < 120) {
            String value = value(2);
            if (!values.contains(value)) values.add(value);
        }
        int compatible = 0;
        int incompatible = 0;
        for (int pair = Integer.getInteger("akkord.schemas.pairs", 1500); pair > 0; pair--) {
            long seed = random.nextLong();
            String writerText = document(new Choices(seed, random, 0));
            String readerText = document(new Choices(seed, random, 0.12));
            ParsedSchema writer = jsonSchema(writerText);
            if (readerText.equals(writerText)) {
                assertProblem(jsonSchema("{'title':'other'," + writerText.substring(1)), writer, null);
                continue;
            }
            ParsedSchema reader = jsonSchema(readerText);
            if (!reader.problemsReading(writer).isEmpty()) {
                incompatible++;
                continue;
            }
            compatible++;
            assertThat(values)
                    .as("reader %s, writer %s", readerText, writerText)
                    .filteredOn(value -> !accepts(reader, value) && accepts(writer, value))
                    .isEmpty();
        }
        assertThat(List.of(compatible, incompatible)).allMatch(count -> count > 100);
    }

    private static boolean accepts(ParsedSchema schema, String value) {
        try {
            schema.payloadType().check(buffer(value));
            return true;
        } catch (InvalidPayloadException refused) {
            return false;
        }
    }

    private static String document(Choices choices) {
        boolean isNew = choices.oneIn(2);
        return "{'$schema':'https://json-schema.org/" + (isNew ? "draft/2020-12" : "draft-07") + "/schema',"
                + keywords(choices.of("root"), isNew, 2) + "}";
    }

    private static String keywords(Choices choices, boolean isNew, int depth) {
        Map<String, String> keywords = new HashMap<>();
        for (int slot = choices.below(3); slot >= 0; slot--) {
            String keyword = keyword(choices.of("slot " + slot), isNew, depth);
            keywords.put(keyword.substring(0, keyword.indexOf(':')), keyword);
        }
        return String.join(",", keywords.values());
    }

    private static String keyword(Choices choices, boolean isNew, int depth) {
        String small = choices.among("0", "1", "2");
        String name = choices.among("'a'", "'b'");
        return switch (choices.below(depth == 0 ? 10 : 24)) {
            case 0, 1, 2 ->
                "'type':"
                        + choices.among(
                                "'null'",
                                "'boolean'",
                                "'integer'",
                                "'number'",
                                "'string'",
                                "'array'",
                                "'object'",
                                "['string','null']",
                                "['object','integer']");
            case 3 ->
                choices.among("'minimum'", "'maximum'", "'exclusiveMinimum'", "'exclusiveMaximum'") + ":" + small
                        + choices.among("", ".5");
            case 4 ->
                choices.among(
                                "'minLength'",
                                "'maxLength'",
                                "'minItems'",
                                "'maxItems'",
                                "'minProperties'",
                                "'maxProperties'")
                        + ":" + small;
            case 5 ->
                choices.among(
                        "'multipleOf':2", "'multipleOf':0.5", "'pattern':'^a'", "'pattern':'b'", "'uniqueItems':true");
            case 6 -> "'enum':[" + small + choices.among("", ",'a'", ",null,true", ",{}") + "]";
            case 7 -> "'const':" + choices.among(small, "'a'");
            case 8 -> "'required':[" + name + "]";
            case 9 -> (isNew ? "'dependentRequired'" : "'dependencies'") + ":{" + name + ":['c']}";
            case 10, 11, 12 ->
                "'properties':{" + name + ":" + member(choices.of("1"), isNew, depth)
                        + choices.among("", ",'c':" + member(choices.of("2"), isNew, depth)) + "}";
            case 13, 14 ->
                choices.among("'additionalProperties':", "'unevaluatedProperties':")
                        + choices.among("false", member(choices.of("1"), isNew, depth));
            case 15 ->
                "'patternProperties':{" + choices.among("'^a'", "'[ac]'") + ":" + member(choices.of("1"), isNew, depth)
                        + "}";
            case 16 ->
                choices.among("'items':", "'contains':", "'additionalItems':", "'unevaluatedItems':")
                        + member(choices.of("1"), isNew, depth);
            case 17 -> (isNew ? "'prefixItems':[" : "'items':[") + member(choices.of("1"), isNew, depth) + "]";
            case 18, 19, 20 ->
                choices.among("'anyOf':[", "'oneOf':[", "'allOf':[") + inner(choices.of("1"), isNew, depth)
                        + choices.among("", "," + inner(choices.of("2"), isNew, depth)) + "]";
            case 21 -> choices.among("'not':", "'propertyNames':") + inner(choices.of("1"), isNew, depth);
            case 22 ->
                (isNew ? "'dependentSchemas'" : "'dependencies'") + ":{" + name + ":"
                        + inner(choices.of("1"), isNew, depth) + "}";
            default ->
                "'if':" + inner(choices.of("1"), isNew, depth) + choices.among(",'then':", ",'else':")
                        + inner(choices.of("2"), isNew, depth);
        };
    }

    private static String member(Choices choices, boolean isNew, int depth) {
        return choices.oneIn(8) ? "{'$ref':'#'}" : inner(choices.of("inner"), isNew, depth);
    }

    private static String inner(Choices choices, boolean isNew, int depth) {
        return choices.oneIn(10)
                ? choices.among("true", "false")
                : "{" + keywords(choices.of("keywords"), isNew, depth - 1) + "}";
    }

    private String value(int depth) {
        if (depth == 0 || random.nextInt(3) == 0) return SCALARS.get(random.nextInt(SCALARS.size()));
        if (random.nextInt(3) == 0)
            return IntStream.range(0, random.nextInt(4))
                    .mapToObj(i -> value(depth - 1))
                    .collect(Collectors.joining(",", "[", "]"));
        return List.of("a", "b", "c", "ab").stream()
                .filter(name -> random.nextInt(5) < 2)
                .map(name -> "'" + name + "':" + value(depth - 1))
                .collect(Collectors.joining(",", "{", "}"));
    }
}
