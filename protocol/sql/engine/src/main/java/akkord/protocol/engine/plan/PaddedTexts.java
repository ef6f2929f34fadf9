package akkord.protocol.engine.plan;

import akkord.protocol.engine.dialect.TreeDialect;
import akkord.protocol.engine.duckdb.DuckSession;
import akkord.protocol.engine.duckdb.Trees;
import akkord.protocol.engine.plan.ColumnNames.Column;
import akkord.protocol.engine.plan.JsonArithmetic.Representation;
import akkord.protocol.sql.SqlFailure;
import akkord.protocol.sql.SqlState;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.common.collect.Iterables;
import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.StringJoiner;
import java.util.regex.Pattern;

/**
 * A {@code char(n)} is held without its trailing spaces, which most operations ignore. This class adds them where PostgreSQL shows them. Where
 * their number is no longer known, a value that has any is refused.
 */
final class PaddedTexts {
    private static final Pattern SEES_SPACES = Pattern.compile(
            "pg_output|pg_to_json|octet_length|!?~~\\*?|(not_)?i?like_escape|regexp_matches|regexp_full_match|pg_regexp_test");
    private static final Pattern NESTS = Pattern.compile("row|list_value|ARRAY_CONSTRUCTOR|array_(agg|append|prepend)");
    private static final Pattern CHOOSES = Pattern.compile("CASE_EXPR|OPERATOR_COALESCE");

    private final DuckSession duck;
    private final Origins origins;
    private final JsonArithmetic arithmetic;
    /** The rows and arrays that have not been padded so far, with the casts to {@code char(n)} of their values. */
    private final Map<JsonNode, List<JsonNode>> nests = new IdentityHashMap<>();
    /** Copies of the casts whose spaces would be missed. */
    private final List<JsonNode> unpadded = new ArrayList<>();

    private boolean hasCasts;

    PaddedTexts(DuckSession duck, Origins origins, JsonArithmetic arithmetic) {
        this.duck = duck;
        this.origins = origins;
        this.arithmetic = arithmetic;
    }

    /** Its operands must have been rewritten before. */
    void rewrite(JsonNode expression) {
        hasCasts |= isCast(expression);
        if (!hasCasts) return;
        if (expression.path("subquery_type").asText().equals("ANY")) compareWithAny(expression);
        String operation = Trees.operation(expression);
        List<JsonNode> operands = Trees.operands(expression);
        if (operands.isEmpty()) return;
        if (SEES_SPACES.matcher(operation).matches()
                || (NumbersAsText.WRITES.matcher(operation).matches() && nests.containsKey(operands.get(0))))
            pad(operands.get(0));
        else if (NESTS.matcher(operation).matches()) nests.put(expression, casts(operands));
        else if (Reals.isListOfConstants(operation, operands)) trimLiterals(operands);
        else if (operation.startsWith("COMPARE_") || operation.equals("nullif")) compare(operands);
        else if (CHOOSES.matcher(operation).matches() || operation.matches("greatest|least")) trimLiterals(operands);
        else if (isCast(expression)
                && Trees.functionName(operands.get(0).path("child")).equals(TreeDialect.TEXT))
            pad(operands.get(0).at("/child/children/0"));
    }

    /** Beside a {@code char(n)}, the trailing spaces of a literal or a {@code varchar} do not count either. Those of a {@code text} do. */
    private void compare(List<JsonNode> values) {
        if (values.stream().noneMatch(value -> isChar(List.of(value)))) return;
        for (JsonNode value : values)
            if ((Trees.isString(value) || arithmetic.of(value) == Representation.VARCHAR) && !isChar(List.of(value)))
                castToChar(value);
    }

    private void compareWithAny(JsonNode test) {
        JsonNode item = test.at("/subquery/node/select_list/0");
        if (!item.isObject() || Trees.is(item, "STAR")) return;
        if (Trees.functionName(item).equals("unnest")) {
            if (Trees.any(item, part -> part.path(Trees.TYPE_NOTE).asText().equals("varchar")))
                arithmetic.set(item, Representation.VARCHAR);
            List<JsonNode> casts = nests.remove(item.at("/children/0/children/0"));
            if (casts != null && !casts.isEmpty()) castToChar(item);
        }
        compare(List.of(test.path("child"), item));
    }

    /** Gives all values of a column, a CASE or the like the type {@code bpchar}, if that is their common type. */
    void trimLiterals(List<JsonNode> values) {
        if (!isChar(values)) return;
        for (JsonNode value : values)
            if (!isChar(List.of(value)) && !value.at("/value/is_null").asBoolean()) castToChar(value);
    }

    private void castToChar(JsonNode value) {
        TreeDialect.wrap(duck, (ObjectNode) value, TreeDialect.UNPADDED, "0");
        origins.forget(value);
    }

    /** Pads the results that {@link #padResult} cannot, and refuses the values whose spaces are lost. */
    void finish(JsonNode query, List<Column> result, boolean isLive) {
        if (!hasCasts) return;
        boolean isDistinct = Trees.any(
                query.path("modifiers"), modifier -> Trees.type(modifier).equals("DISTINCT_MODIFIER"));
        for (Column column : result) {
            List<JsonNode> sources = column.jsonb().sources();
            if (sources.isEmpty() || (!isLive && commonLength(sources) > 0)) continue;
            if (isDistinct || !isItem(query, sources.get(0)) || origins.isGrouped(sources.get(0)))
                leaveUnpadded(sources);
            else {
                if (isChar(sources)) ((ObjectNode) sources.get(0)).put("alias", column.column());
                pad(sources.get(0));
            }
        }
        nests.values().forEach(unpadded::addAll);
        // Equal casts must stay equal for GROUP BY.
        Trees.all(query, node -> isCast(node) && unpadded.stream().anyMatch(cast -> Trees.isSame(cast, node)))
                .forEach(cast -> TreeDialect.call(cast, TreeDialect.WITHOUT_PADDING));
    }

    private static boolean isItem(JsonNode query, JsonNode value) {
        return Iterables.contains(query.path("select_list"), value);
    }

    /** Pads the columns of the outermost query. */
    Plan padResult(Plan plan, List<Column> result) {
        List<Integer> lengths = result.stream()
                .map(column -> commonLength(column.jsonb().sources()))
                .toList();
        if (lengths.stream().allMatch(length -> length == 0)) return plan;
        if (lengths.size() != plan.columns().size())
            throw new SqlFailure(
                    SqlState.FEATURE_NOT_SUPPORTED,
                    "a char(n) cannot be selected beside this *; name the columns, or cast the value to text");
        StringJoiner sql = new StringJoiner(", ", "SELECT ", " FROM (" + plan.sql() + ")");
        for (int i = 1; i <= lengths.size(); i++)
            sql.add(lengths.get(i - 1) == 0 ? "#" + i : "pg_padded(#" + i + ", " + lengths.get(i - 1) + ")");
        return new Plan(sql.toString(), plan.columns(), plan.parameterTypes(), plan.reads());
    }

    private void pad(JsonNode value) {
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
        else leaveUnpadded(List.of(value));
    }

    /** Refuses, when the statement runs, each {@code char(n)} among the values of one column that has trailing spaces. */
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
    private int commonLength(List<JsonNode> values) {
        List<Integer> lengths = origins.of(values).stream()
                .map(origin ->
                        isCast(origin) ? origin.at("/children/1/value/value").asInt() : 0)
                .distinct()
                .toList();
        return lengths.size() == 1 ? lengths.get(0) : 0;
    }

    /** Whether the common type of the values is {@code bpchar}. The first one that is no literal decides. */
    boolean isChar(List<JsonNode> values) {
        return hasCasts
                && origins.of(values).stream()
                        .filter(origin -> !Trees.isString(origin))
                        .limit(1)
                        .anyMatch(PaddedTexts::isCast);
    }

    private static boolean isCast(JsonNode value) {
        return Trees.functionName(value).equals(TreeDialect.UNPADDED);
    }
}
