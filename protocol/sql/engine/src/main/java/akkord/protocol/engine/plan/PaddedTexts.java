package akkord.protocol.engine.plan;

import akkord.protocol.engine.dialect.TreeDialect;
import akkord.protocol.engine.duckdb.DuckSession;
import akkord.protocol.engine.duckdb.Trees;
import akkord.protocol.engine.plan.ColumnNames.Column;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.common.collect.Iterables;
import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/**
 * A {@code char(n)} is held without its trailing spaces, which most operations ignore. This class adds them where PostgreSQL shows them. Where
 * their number is no longer known, the whole statement holds its values with their spaces, and removes them for each operation. If it also
 * groups values of several lengths, a value that has trailing spaces is refused.
 */
final class PaddedTexts {
    private static final Pattern SEES_SPACES = Pattern.compile(
            "pg_output|pg_to_json|octet_length|!?~~\\*?|(not_)?i?like_escape|regexp_matches|regexp_full_match|pg_regexp_test");
    private static final Pattern NESTS = Pattern.compile("row|list_value|ARRAY_CONSTRUCTOR|array_(agg|append|prepend)");
    private static final Pattern CHOOSES = Pattern.compile("CASE_EXPR|OPERATOR_COALESCE");

    /** Names the macro that removes an operand's spaces, in case the statement holds them. */
    private static final String TRIM_NOTE = Trees.NOTE + "trim";

    private final DuckSession duck;
    private final Origins origins;
    private final ExpressionTypes types;
    /** The rows and arrays that have not been padded so far, with the casts to {@code char(n)} of their values. */
    private final Map<JsonNode, List<JsonNode>> nests = new IdentityHashMap<>();
    /** Copies of the casts whose spaces would be missed. */
    private final List<JsonNode> unpadded = new ArrayList<>();

    private boolean hasCasts;

    /** Whether a value is shown that may lack its spaces. */
    private boolean missesSpaces;

    /** Whether rows are compared or taken apart. The types of their fields are not followed. */
    private boolean usesFields;

    PaddedTexts(DuckSession duck, Origins origins, ExpressionTypes types) {
        this.duck = duck;
        this.origins = origins;
        this.types = types;
    }

    /** Its operands must have been rewritten before. */
    void rewrite(JsonNode expression) {
        hasCasts |= isCast(expression);
        if (!hasCasts) return;
        if (expression.path("subquery_type").asText().equals("ANY")) compareWithAny(expression);
        String operation = Trees.operation(expression);
        List<JsonNode> operands = Trees.operands(expression);
        if (Trees.is(expression, "CAST")) ignoreSpaces(expression.path("child"));
        if (operands.isEmpty()) return;
        String type = types.of(expression);
        if (!type.startsWith("bpchar") && !operation.equals("row")) operands.forEach(this::ignoreSpaces);
        usesFields |= operation.equalsIgnoreCase("struct_extract");
        if (SEES_SPACES.matcher(operation).matches()
                || (NumbersAsText.WRITES.matcher(operation).matches() && !isChar(operands.subList(0, 1))))
            pad(operands.get(0));
        else if (NESTS.matcher(operation).matches()) {
            if (!operation.matches("row|array_.*")) trimLiterals(operands);
            nests.put(expression, casts(operands));
        } else if (expression.has(TreeDialect.ARRAY_NOTE))
            unpadded.addAll(casts(List.copyOf(Trees.all(expression, PaddedTexts::isCast))));
        else if (Reals.isListOfConstants(operation, operands) && isChar(operands)) operands.forEach(this::trim);
        else if (operation.startsWith("COMPARE_")) compare(operands);
        else if (operation.equals("nullif") && operands.size() == 2) {
            compare(operands);
            if (type.equals("bpchar")) ((ObjectNode) operands.get(0)).remove(TRIM_NOTE);
        } else if (CHOOSES.matcher(operation).matches() || operation.matches("greatest|least")) trimLiterals(operands);
        else if (isCast(expression)
                && Trees.functionName(operands.get(0).path("child")).equals(TreeDialect.TEXT))
            pad(operands.get(0).at("/child/children/0"));
    }

    private void ignoreSpaces(JsonNode value) {
        if (types.of(value).startsWith("bpchar"))
            ((ObjectNode) value).put(TRIM_NOTE, isChar(List.of(value)) ? "pg_trimmed" : "pg_trimmed_texts");
    }

    private void trim(JsonNode value) {
        TreeDialect.wrap(duck, (ObjectNode) value, "pg_trimmed");
        origins.forget(value);
    }

    /** Beside a {@code char(n)}, the trailing spaces of a literal or a {@code varchar} do not count either. Those of a {@code text} do. */
    private void compare(List<JsonNode> values) {
        values.forEach(this::ignoreSpaces);
        if (values.size() == 2
                && values.stream().allMatch(value -> Trees.functionName(value).equals("row")))
            compareFields(values.get(0).path("children"), values.get(1).path("children"));
        else usesFields |= types.common(values).startsWith("record");
        if (values.stream().noneMatch(value -> isChar(List.of(value)))) return;
        for (JsonNode value : values)
            if (Trees.isString(value) || types.of(value).equals("varchar")) trim(value);
    }

    private void compareFields(JsonNode left, JsonNode right) {
        for (int i = 0; i < left.size(); i++) compare(List.of(left.get(i), right.path(i)));
    }

    private void compareWithAny(JsonNode test) {
        JsonNode items = test.at("/subquery/node/select_list");
        if (items.isEmpty() || Trees.any(items, item -> Trees.is(item, "STAR"))) usesFields = true;
        else if (items.size() > 1) compareFields(test.at("/child/children"), items);
        else compare(List.of(test.path("child"), items.get(0)));
    }

    /** Gives all values of a column, a CASE or the like the type {@code bpchar}, if that is their common type. */
    void trimLiterals(List<JsonNode> values) {
        if (!hasCasts || types.common(values).equals("bpchar[]")) return;
        if (!isChar(values)) values.forEach(this::ignoreSpaces);
        else
            for (JsonNode value : values)
                if (!isChar(List.of(value)) && !value.at("/value/is_null").asBoolean()) castToChar(value);
    }

    private void castToChar(JsonNode value) {
        TreeDialect.wrap(duck, (ObjectNode) value, TreeDialect.UNPADDED, "0");
        types.set(value, "bpchar");
        origins.forget(value);
    }

    /** Pads the results that {@link TypeNames#showResult} cannot, and refuses the values whose spaces are lost. */
    void finish(JsonNode query, List<Column> result, boolean isLive) {
        if (!hasCasts) return;
        boolean isDistinct = Trees.any(
                query.path("modifiers"), modifier -> Trees.type(modifier).equals("DISTINCT_MODIFIER"));
        for (Column column : result) {
            List<JsonNode> sources = column.jsonb().sources();
            missesSpaces |= sources.isEmpty() && mayHaveSpaces(column.type());
            if (sources.isEmpty() || (!isLive && commonLength(sources) > 0)) continue;
            if (isDistinct || !isItem(query, sources.get(0)) || origins.isGrouped(sources.get(0)))
                showUnpadded(sources);
            else {
                if (isChar(sources)) ((ObjectNode) sources.get(0)).put("alias", column.column());
                pad(sources.get(0));
            }
        }
        nests.values().forEach(unpadded::addAll);
        if (!missesSpaces || unpadded.isEmpty()) return;
        List<ObjectNode> casts = Trees.all(query, PaddedTexts::isCast);
        if (!usesFields && (commonLength(List.copyOf(casts)) > 0 || !Trees.any(query, PaddedTexts::hasKeys)))
            holdSpaces(query, casts);
        // Equal casts must stay equal for GROUP BY.
        else
            casts.stream()
                    .filter(node -> unpadded.stream().anyMatch(cast -> Trees.isSame(cast, node)))
                    .toList()
                    .forEach(cast -> TreeDialect.call(cast, TreeDialect.WITHOUT_PADDING));
    }

    /** Whether a clause depends on which values are equal. */
    private static boolean hasKeys(JsonNode node) {
        return !node.path("group_expressions").isEmpty()
                || node.path("orders").size() > 1
                || node.path("distinct").asBoolean()
                || Trees.is(node, "WINDOW")
                || Trees.type(node).matches("DISTINCT_MODIFIER|RECURSIVE_CTE_NODE")
                || (node.has("setop_type")
                        && !(node.path("setop_type").asText().equals("UNION")
                                && node.path("setop_all").asBoolean()));
    }

    private void holdSpaces(JsonNode query, List<ObjectNode> casts) {
        for (ObjectNode cast : casts)
            TreeDialect.call(cast, cast.at("/children/1/value/value").asInt() > 0 ? "pg_padded" : "pg_untrimmed");
        for (ObjectNode call : Trees.all(
                query,
                node -> Trees.functionName(node).equals("nullif")
                        && types.of(node.at("/children/0")).equals("bpchar")))
            TreeDialect.call(call, "pg_padded_nullif");
        for (ObjectNode value : Trees.all(query, node -> node.has(TRIM_NOTE)))
            TreeDialect.wrap(duck, value, value.path(TRIM_NOTE).asText());
    }

    private static boolean mayHaveSpaces(String type) {
        return type.equals(ExpressionTypes.NONE) || type.startsWith("bpchar") || type.startsWith("record");
    }

    private void showUnpadded(List<JsonNode> values) {
        missesSpaces |= mayHaveSpaces(types.common(values));
        leaveUnpadded(values);
    }

    private static boolean isItem(JsonNode query, JsonNode value) {
        return Iterables.contains(query.path("select_list"), value);
    }

    private void pad(JsonNode value) {
        ((ObjectNode) value).remove(TRIM_NOTE);
        int length = commonLength(List.of(value));
        boolean isOpen = !origins.isGrouped(value) && !value.path("distinct").asBoolean();
        if (length > 0) {
            TreeDialect.wrap(duck, (ObjectNode) value, "pg_padded", Integer.toString(length));
            origins.forget(value);
        } else if (isOpen && isCast(value)) TreeDialect.call((ObjectNode) value, "pg_untrimmed");
        else if (isOpen
                && (nests.remove(value) != null
                        || (CHOOSES.matcher(Trees.operation(value)).matches() && isChar(List.of(value)))))
            Trees.operands(value).forEach(this::pad);
        else showUnpadded(List.of(value));
    }

    /** Notes that the {@code char(n)} values of one column go where their length is not followed. */
    void leaveUnpadded(List<JsonNode> values) {
        if (isChar(values)) unpadded.addAll(casts(values));
    }

    private List<JsonNode> casts(List<JsonNode> values) {
        return origins.of(values).stream()
                .filter(PaddedTexts::isCast)
                .map(Trees::copy)
                .toList();
    }

    /** Returns n if all values are a {@code char(n)}, and otherwise 0. */
    int commonLength(List<JsonNode> values) {
        if (!hasCasts) return 0;
        List<Integer> lengths = origins.of(values).stream()
                .map(origin ->
                        isCast(origin) ? origin.at("/children/1/value/value").asInt() : 0)
                .distinct()
                .toList();
        return lengths.size() == 1 ? lengths.get(0) : 0;
    }

    /** Whether the common type of the values is {@code bpchar}. The first one that is no literal decides. */
    private boolean isChar(List<JsonNode> values) {
        return hasCasts && types.common(values).equals("bpchar");
    }

    private static boolean isCast(JsonNode value) {
        return Trees.functionName(value).equals(TreeDialect.UNPADDED);
    }
}
