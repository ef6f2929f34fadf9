package akkord.protocol.engine.plan;

import akkord.protocol.engine.duckdb.Trees;
import akkord.protocol.engine.plan.ColumnNames.Column;
import com.fasterxml.jackson.databind.JsonNode;
import com.google.common.collect.Sets;
import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Follows a value back through columns, subqueries and expressions such as CASE to the expressions that compute it. */
final class Origins {
    private static final Pattern CHOOSES_ANY = Pattern.compile("CASE_EXPR|OPERATOR_COALESCE|greatest|least");
    private static final Pattern CHOOSES_FIRST =
            Pattern.compile("nullif|min|max|lag|lead|(first|last|nth)_value|pg_elements|ARRAY_SLICE");

    private final Map<JsonNode, List<JsonNode>> columns = new IdentityHashMap<>();

    private final Set<JsonNode> grouped = Sets.newIdentityHashSet();

    /** Notes the expressions of a SELECT that its GROUP BY names. None of them must have been rewritten. */
    void addGroups(JsonNode select) {
        for (JsonNode key : select.path("group_expressions")) {
            List<JsonNode> named = new ArrayList<>();
            named.add(
                    Trees.is(key, "CONSTANT")
                            ? select.path("select_list")
                                    .path(key.at("/value/value").asInt() - 1)
                            : key);
            for (JsonNode item : select.path("select_list"))
                if (Trees.columnPath(key).equals(List.of(item.path("alias").asText()))) named.add(item);
            for (String clause : List.of("select_list", "group_expressions", "having", "qualify", "modifiers"))
                grouped.addAll(Trees.all(
                        select.path(clause),
                        part -> part.has("class") && named.stream().anyMatch(each -> Trees.isSame(each, part))));
        }
    }

    /** Whether the value is a key of its groups, so that its parts cannot be used or changed. */
    boolean isGrouped(JsonNode value) {
        return grouped.contains(value);
    }

    /** Makes a reference its own origin, after it was wrapped. */
    void forget(JsonNode reference) {
        columns.remove(reference);
    }

    /** Notes the column that a reference or a scalar subquery gives. */
    void add(JsonNode reference, Column column) {
        if (!column.jsonb().sources().isEmpty())
            columns.put(reference, column.jsonb().sources());
    }

    /** Returns the origins other than NULL. */
    List<JsonNode> of(List<JsonNode> values) {
        List<JsonNode> found = new ArrayList<>();
        collect(values, Sets.newIdentityHashSet(), found);
        return found;
    }

    private void collect(List<JsonNode> values, Set<JsonNode> seen, List<JsonNode> found) {
        for (JsonNode value : values) {
            if (!seen.add(value) || value.at("/value/is_null").asBoolean()) continue;
            List<JsonNode> sources = columns.get(value);
            if (sources != null) collect(sources, seen, found);
            else if (CHOOSES_ANY.matcher(Trees.operation(value)).matches()) collect(Trees.operands(value), seen, found);
            else if (CHOOSES_FIRST.matcher(Trees.operation(value)).matches())
                collect(
                        Stream.of(
                                        value.at("/children/0"),
                                        value.at(
                                                value.at("/children/2").isObject() && Trees.is(value, "WINDOW")
                                                        ? "/children/2"
                                                        : "/default_expr"))
                                .filter(JsonNode::isObject)
                                .toList(),
                        seen,
                        found);
            else found.add(value);
        }
    }
}
