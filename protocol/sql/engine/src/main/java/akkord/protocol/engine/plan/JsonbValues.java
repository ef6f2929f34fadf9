package akkord.protocol.engine.plan;

import akkord.protocol.engine.dialect.JsonbDialect;
import akkord.protocol.engine.dialect.TokenDialect;
import akkord.protocol.engine.dialect.TreeDialect;
import akkord.protocol.engine.duckdb.DuckSession;
import akkord.protocol.engine.duckdb.Trees;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Finds the expressions whose type is {@code jsonb} in PostgreSQL, and rewrites the operations that DuckDB would apply to their text. */
final class JsonbValues {

    /** A result has the last of its alternatives' kinds, in this order. */
    enum Kind {
        OTHER,
        JSONB,
        ARRAY,
        /** A row or a deeper array with a {@code jsonb} value, or a part of one. */
        NESTED;

        Kind inArray() {
            return this == JSONB ? ARRAY : NESTED;
        }

        Kind and(Kind other) {
            return compareTo(other) < 0 ? other : this;
        }
    }

    /** @param sources the expressions that compute a column's values; none if they are not known */
    record Value(Kind kind, List<JsonNode> sources) {
        static final Value OTHER = new Value(Kind.OTHER, List.of());

        Value and(Value other) {
            boolean areKnown = !sources.isEmpty() && !other.sources.isEmpty();
            return new Value(
                    kind.and(other.kind),
                    areKnown
                            ? Stream.concat(sources.stream(), other.sources.stream())
                                    .toList()
                            : List.of());
        }
    }

    private static final String SORT_KEY = "pg_jsonb_sort_key";

    private static final Pattern TYPED_BY_FIRST =
            Pattern.compile("pg_json_member|jsonb?_array_elements|pg_elements|ARRAY_SLICE|STRUCT_EXTRACT"
                    + "|min|max|first|last|(first|last|nth|any)_value|arg_(min|max)|(min|max)_by");
    private static final Pattern MAKES_ARRAY =
            Pattern.compile("list_value|ARRAY_CONSTRUCTOR|array_agg|list|pg_json_array_elements");
    private static final Pattern LISTS_FIELDS = Pattern.compile("row|list_value|ARRAY_CONSTRUCTOR");
    private static final Pattern SEARCHES = Pattern.compile("pg_contain(s|ed)|&&|array_position");

    private final DuckSession duck;
    private final Map<JsonNode, Kind> kinds = new IdentityHashMap<>();

    JsonbValues(DuckSession duck) {
        this.duck = duck;
    }

    static boolean makesJsonb(JsonNode node) {
        return List.of(JsonbDialect.VALUE, JsonbDialect.ARRAY, "jsonb_trim_scale")
                .contains(Trees.functionName(node));
    }

    Kind of(JsonNode node) {
        return kinds.getOrDefault(node, Kind.OTHER);
    }

    Value valueOf(JsonNode node) {
        return new Value(of(node), List.of(node));
    }

    void set(JsonNode node, Kind kind) {
        if (kind == Kind.OTHER) kinds.remove(node);
        else kinds.put(node, kind);
    }

    /** Its operands must have been rewritten before. */
    void rewrite(ObjectNode node) {
        String operation = Trees.operation(node);
        if (makesJsonb(node)) set(node, operation.equals(JsonbDialect.ARRAY) ? Kind.ARRAY : Kind.JSONB);
        if (kinds.isEmpty() || kinds.containsKey(node)) return;
        List<JsonNode> operands = Trees.operands(node);
        if (node.path("subquery_type").asText().equals("SCALAR")) set(node, of(node.at("/subquery/node")));
        else if (Trees.is(node, "CAST")) rewriteCast(node);
        else if (operation.equals("||") || operation.equals("pg_concatenate")) concatenate(node, operands);
        else if (widest(operands) != Kind.OTHER) set(node, rewriteOperation(node, operation, operands));
    }

    /** Returns the kind of the result. */
    private Kind rewriteOperation(ObjectNode node, String operation, List<JsonNode> operands) {
        Kind first = of(operands.get(0));
        if (SEARCHES.matcher(operation).matches()) search(node, operation, operands);
        else if (operation.startsWith("COMPARE_")) compare(operands);
        else if (operation.startsWith("pg_json_member")
                && !Trees.functionName(operands.get(1)).equals(TokenDialect.PATH_STEP)
                && !operands.get(1).at("/value/value").isTextual()) wrap(operands.get(0), "pg_jsonb_indexed");
        if (TYPED_BY_FIRST.matcher(operation).matches()) return first;
        if (MAKES_ARRAY.matcher(operation).matches()) return unify(operands).inArray();
        return switch (operation) {
            case "CASE_EXPR", "OPERATOR_COALESCE" -> unify(operands);
            case "lag", "lead" ->
                unify(Stream.concat(
                                operands.stream().limit(1), operands.stream().skip(2))
                        .toList());
            case "nullif", "greatest", "least" -> {
                Kind common = unify(operands);
                TreeDialect.call(node, "list_value");
                wrap(node, "pg_jsonb_" + operation);
                yield common;
            }
            case "ARRAY_EXTRACT", "unnest" -> {
                if (first == Kind.JSONB && operands.size() == 2) subscript(node, operands.get(0), operands.get(1));
                yield first == Kind.ARRAY ? Kind.JSONB : first;
            }
            case "array_append", "array_prepend", "array_cat" -> {
                wrap(node, JsonbDialect.ARRAY);
                yield Kind.ARRAY;
            }
            case "row" -> Kind.NESTED;
            default -> Kind.OTHER;
        };
    }

    /** Rewrites a test for containment, or a search in an array. */
    private void search(ObjectNode call, String operation, List<JsonNode> operands) {
        if (widest(operands) == Kind.JSONB && operation.startsWith("pg_"))
            TreeDialect.call(call, operation.replace("pg_", "pg_jsonb_"));
        else if (!operation.equals("array_position")) replaceByKeys(operands);
        else if (widest(operands) == Kind.NESTED) operands.forEach(this::sortBy);
        else if (operands.size() > 1) {
            wrap(operands.get(0), SORT_KEY + "s");
            wrap(operands.get(1), SORT_KEY);
        }
    }

    /** PostgreSQL casts the decimal that is written, and DuckDB would cast a double. */
    private void rewriteCast(ObjectNode cast) {
        JsonNode value = cast.path("child");
        if (Trees.functionName(value).equals("pg_whole") && of(value.at("/children/0")) == Kind.JSONB)
            TreeDialect.call((ObjectNode) value, "pg_json_unquoted");
        else if (of(value) == Kind.JSONB && ImplicitRounding.isDecimal(cast.path("cast_type")))
            wrap(value, "pg_json_unquoted");
    }

    private void subscript(ObjectNode node, JsonNode document, JsonNode step) {
        ObjectNode call = duck.parseExpression("postgres_json_extract_path_2(a, b)")
                .put("alias", node.path("alias").asText());
        call.putArray("children").add(document).add(argumentOf("pg_subscript", step));
        node.removeAll().setAll(call);
    }

    /** Beside a {@code jsonb} value, a literal is one too. With any other text, {@code ||} joins texts. */
    private void concatenate(ObjectNode node, List<JsonNode> operands) {
        List<JsonNode> values = operands.stream()
                .map(operand -> argumentOf(TreeDialect.TEXT, operand))
                .toList();
        if (widest(values) != Kind.JSONB) set(node, widest(values));
        else if (values.stream()
                .allMatch(value -> of(value) == Kind.JSONB || Trees.is(value, "PARAMETER") || isJsonLiteral(value))) {
            TreeDialect.call(node, "pg_jsonb_concatenate");
            node.putArray("children").addAll(values);
            set(node, Kind.JSONB);
        }
    }

    private boolean isJsonLiteral(JsonNode value) {
        return Trees.literal(value)
                .filter(text -> "true".equals(duck.value("SELECT json_valid(CAST(? AS VARCHAR))", text)))
                .isPresent();
    }

    private static JsonNode argumentOf(String macro, JsonNode node) {
        return Trees.functionName(node).equals(macro) ? node.at("/children/0") : node;
    }

    /** Replaces a {@code jsonb} value by a text that compares as it does. Other values stay. */
    void sortBy(JsonNode key) {
        compare(List.of(key));
    }

    private void compare(List<JsonNode> operands) {
        if (widest(operands) == Kind.OTHER) return;
        int fields = operands.get(0).path("children").size();
        if (operands.stream()
                .allMatch(row -> Trees.functionName(row).equals("row")
                        && row.path("children").size() == fields))
            for (int i = 0; i < fields; i++) {
                String field = "/children/" + i;
                compare(operands.stream().map(row -> row.at(field)).toList());
            }
        else replaceByKeys(operands);
        operands.forEach(kinds::remove);
    }

    private void replaceByKeys(List<JsonNode> operands) {
        Kind common = widest(operands);
        if (common == Kind.NESTED) typeLiterals(operands);
        for (JsonNode operand : operands)
            wrap(
                    operand,
                    common == Kind.NESTED ? "pg_nested_sort_key" : common == Kind.ARRAY ? SORT_KEY + "s" : SORT_KEY);
    }

    /** Gives the operands that have quoted literals the type of a nested operand, which tells the literals that are {@code jsonb}. */
    private void typeLiterals(List<JsonNode> operands) {
        JsonNode nested = operands.stream()
                .filter(operand -> of(operand) == Kind.NESTED)
                .findFirst()
                .orElseThrow();
        for (JsonNode operand : operands)
            if (of(operand) == Kind.OTHER
                    && (Trees.isString(operand)
                            || LISTS_FIELDS.matcher(Trees.operation(operand)).matches())) {
                wrap(operand, "cast_to_type");
                operand.withArrayProperty("children").add(Trees.copy(nested));
            }
    }

    /** Converts the values that share a column or a result with a {@code jsonb} value, and returns their common kind. */
    Kind unify(List<JsonNode> values) {
        Kind common = widest(values);
        if (common == Kind.JSONB)
            for (JsonNode value : values) {
                if (of(value) == Kind.OTHER) wrap(value, JsonbDialect.VALUE);
                set(value, common);
            }
        return common;
    }

    private Kind widest(List<JsonNode> values) {
        return values.stream().map(this::of).reduce(Kind.OTHER, Kind::and);
    }

    private void wrap(JsonNode value, String macro) {
        TreeDialect.wrap(duck, (ObjectNode) value, macro);
    }
}
