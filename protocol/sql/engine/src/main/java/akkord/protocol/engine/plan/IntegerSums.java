package akkord.protocol.engine.plan;

import akkord.protocol.engine.dialect.TreeDialect;
import akkord.protocol.engine.duckdb.Trees;
import akkord.protocol.engine.topic.TopicTable;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.common.collect.Sets;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * A series of integers and the difference of two dates are {@code bigint} in DuckDB, and {@code integer} in PostgreSQL. Their sum must not
 * become {@code numeric}, whose quotient has a fraction.
 */
final class IntegerSums {
    private final Origins origins;
    private final Set<JsonNode> integers = Sets.newIdentityHashSet();
    private final Set<JsonNode> dates = Sets.newIdentityHashSet();

    IntegerSums(Origins origins) {
        this.origins = origins;
    }

    /** Notes a column of a topic or a table function. */
    void addColumn(JsonNode table, @Nullable TopicTable topic, JsonNode column) {
        if (topic != null) addField(topic, column.path("alias").asText(), column);
        if (topic == null
                && Trees.functionName(table.path("function")).equals("generate_series")
                && areIntegers(Trees.operands(table.path("function")))) integers.add(column);
    }

    void addField(TopicTable topic, String name, JsonNode column) {
        if (topic.fields().stream()
                .anyMatch(field ->
                        field.type().sql().equals("DATE") && field.column().equals(name))) dates.add(column);
    }

    /** Its operands must have been rewritten before. */
    void rewrite(ObjectNode expression) {
        String function = Trees.functionName(expression);
        List<JsonNode> operands = Trees.operands(expression);
        if (function.matches("pg_addend|pg_numeric") && areIntegers(operands))
            TreeDialect.call(expression, "pg_integer_addend");
        else if ((function.matches("[-+*/%]|//|abs|generate_series|unnest") && areIntegers(operands))
                || (function.equals("-") && origins.of(operands).stream().allMatch(this::isDate)))
            integers.add(expression);
    }

    boolean areIntegers(List<JsonNode> values) {
        return origins.of(values).stream()
                .allMatch(value -> integers.contains(value)
                        || Trees.functionName(value).matches("pg_int4|ntile|postgres_.*array_length_.")
                        || value.at("/cast_type/id")
                                .asText(value.at("/value/type/id").asText())
                                .matches("INTEGER|SMALLINT"));
    }

    boolean isDate(JsonNode value) {
        return dates.contains(value)
                || Trees.typeName(value.path("cast_type")).equalsIgnoreCase("date")
                || Trees.functionName(value).matches("(make_)?date");
    }
}
