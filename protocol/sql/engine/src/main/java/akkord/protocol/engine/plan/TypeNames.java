package akkord.protocol.engine.plan;

import akkord.protocol.engine.catalog.ObjectNames;
import akkord.protocol.engine.dialect.TreeDialect;
import akkord.protocol.engine.duckdb.DuckSession;
import akkord.protocol.engine.duckdb.PostgresTypes;
import akkord.protocol.engine.duckdb.Trees;
import akkord.protocol.engine.plan.ColumnNames.Column;
import akkord.protocol.engine.plan.JsonbValues.Kind;
import akkord.protocol.sql.Lexer;
import akkord.protocol.sql.SqlFailure;
import akkord.protocol.sql.SqlState;
import akkord.protocol.sql.SqlType;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.common.collect.Sets;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.StringJoiner;
import java.util.regex.Pattern;

/** Finds PostgreSQL's types for {@code pg_typeof}, and for the columns of a result that are otherwise sent as JSON. */
final class TypeNames {

    private static final Pattern NESTS_ONLY_IN_DUCKDB = Pattern.compile(
            "list(_.*)?|struct_.*|map_.*|array_(value|zip|transform|apply|filter)|from_json.*|json_(extract|transform.*|keys)|regexp_extract.*");

    private static final String OIDS = "oid[]";

    private final DuckSession duck;
    private final Origins origins;

    TypeNames(DuckSession duck, Origins origins) {
        this.duck = duck;
        this.origins = origins;
    }

    /** Rewrites a call of {@code pg_typeof}. Its argument must have been rewritten before. */
    void rewrite(ObjectNode call, Column argument) {
        boolean hasJsonb = argument.jsonb().kind() != Kind.OTHER;
        if (hasJsonb || argument.type().equals(ExpressionTypes.NONE)) {
            TreeDialect.call(call, "typeof");
            TreeDialect.wrap(duck, call, "akkord_type_name", "'" + hasJsonb + "'");
            return;
        }
        String name = ObjectNames.longName(argument.type().replace(ExpressionTypes.TYPE_NAME, "regtype"));
        TreeDialect.call(call, "pg_type_name");
        call.withArrayProperty("children").add(duck.parseExpression(Lexer.quoteString(name)));
    }

    /** Pads the {@code char(n)} columns of the outermost query, and shows its objects by their names. */
    static Plan showResult(Plan plan, List<Column> result, PaddedTexts padded) {
        if (result.stream()
                .noneMatch(column -> ExpressionTypes.isObject(column.type())
                        || padded.commonLength(column.jsonb().sources()) > 0)) return plan;
        if (result.size() != plan.columns().size())
            throw new SqlFailure(
                    SqlState.FEATURE_NOT_SUPPORTED,
                    "a char(n) or regclass cannot be selected beside this *; name the columns, or cast the value to text");
        StringJoiner sql = new StringJoiner(", ", "SELECT ", " FROM (" + plan.sql() + ")");
        List<DuckSession.Column> columns = new ArrayList<>(plan.columns());
        for (int i = 0; i < result.size(); i++) {
            String type = result.get(i).type();
            String value = "#" + (i + 1);
            int length = padded.commonLength(result.get(i).jsonb().sources());
            if (ExpressionTypes.isObject(type)) {
                sql.add(Conversions.nameMacro(type) + "(" + value + ")");
                columns.set(
                        i,
                        new DuckSession.Column(columns.get(i).name(), SqlType.isArray(type) ? "VARCHAR[]" : "VARCHAR"));
            } else sql.add(length == 0 ? value : "pg_padded(" + value + ", " + length + ")");
        }
        return new Plan(sql.toString(), columns, plan.parameterTypes(), plan.reads());
    }

    /** Adds PostgreSQL's types to the columns that DuckDB has described. */
    List<DuckSession.Column> ofResult(List<DuckSession.Column> described, List<Column> result) {
        List<DuckSession.Column> typed = new ArrayList<>();
        for (DuckSession.Column column : described) {
            JsonbValues.Value value =
                    result.size() == described.size() ? result.get(typed.size()).jsonb() : JsonbValues.Value.OTHER;
            String type = PostgresTypes.inPlaceOfJson(column.type(), value.kind() != Kind.OTHER);
            boolean staysJson = type.isEmpty()
                    || (value.kind() == Kind.OTHER && isExtension(value.sources(), Sets.newIdentityHashSet()));
            // asyncpg reads this type in the query with which it learns all other array types, int8[] among them.
            if (result.size() == described.size()
                    && result.get(typed.size()).type().equals(OIDS)
                    && column.type().equals("BIGINT[]"))
                typed.add(new DuckSession.Column(column.name(), column.type(), OIDS));
            else typed.add(staysJson ? column : new DuckSession.Column(column.name(), column.type(), type));
        }
        return typed;
    }

    /** Whether a nested value is made by syntax that PostgreSQL lacks, such as <code>{'a': 1}</code>. */
    private boolean isExtension(List<JsonNode> values, Set<JsonNode> seen) {
        for (JsonNode source : origins.of(values)) {
            String operation = Trees.operation(source);
            List<JsonNode> operands = Trees.operands(source);
            // ARRAY(SELECT ...) is parsed into an expression with an empty list.
            if (NESTS_ONLY_IN_DUCKDB.matcher(operation).matches() && !operands.isEmpty()) return true;
            if (Trees.any(
                    source.path("cast_type"), type -> type.path("id").asText().equals("STRUCT"))) return true;
            if (operation.equals("ARRAY_CONSTRUCTOR"))
                operands.removeIf(inner -> Trees.functionName(inner).equals("list_value"));
            // The dialect's own macros take lists.
            if (!operation.startsWith("pg_") && seen.add(source) && isExtension(operands, seen)) return true;
        }
        return false;
    }
}
