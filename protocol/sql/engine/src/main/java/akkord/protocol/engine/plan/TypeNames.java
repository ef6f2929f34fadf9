package akkord.protocol.engine.plan;

import akkord.protocol.engine.dialect.TreeDialect;
import akkord.protocol.engine.duckdb.DuckSession;
import akkord.protocol.engine.duckdb.PostgresTypes;
import akkord.protocol.engine.duckdb.Trees;
import akkord.protocol.engine.plan.ColumnNames.Column;
import akkord.protocol.engine.plan.JsonArithmetic.Representation;
import akkord.protocol.engine.plan.JsonbValues.Kind;
import akkord.protocol.sql.SqlFailure;
import akkord.protocol.sql.SqlState;
import akkord.protocol.sql.SqlType;
import akkord.protocol.sql.Tokens;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.common.collect.Sets;
import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Finds PostgreSQL's types for {@code pg_typeof}, and for the columns of a result that are otherwise sent as JSON. */
final class TypeNames {
    private static final Pattern HAS_FIXED_TYPE = Pattern.compile(
            "(COMPARE|CONJUNCTION)_.*|OPERATOR_(NOT|IS_.*)|!?~~\\*?|bool_(and|or)|count(_star)?|row_number|(dense_)?rank|pg_int4|random|pg_(float8|(milli)?seconds|decimal_mean)|strftime|sqrt|ln|log|pg_finite|stddev|date|[lr]pad"
                    + "|lower|upper|concat(_ws)?|[lrb]?trim|replace|md5|string_agg|pg_text|row|pg_to_json|pg_jsonb(_array|_concatenate)?"
                    + "|pg_json_(member.*|build_.*|unquoted|.*pairs|array_elements.*)|postgres_.*_length_\\d|starts_with|regexp_matches|now|age|timezone|to_timestamp|make_(date|time.*)|gen_random_uuid");
    private static final Pattern TYPED_BY_OPERANDS = Pattern.compile(
            "[-+*/%]|//|\\|\\||abs|ARRAY_(CONSTRUCTOR|EXTRACT)|list_value|array_agg|unnest|pg_subscript|sum|pg_(integer_)?addend");
    private static final Pattern NESTS_ONLY_IN_DUCKDB = Pattern.compile(
            "list(_.*)?|struct_.*|map_.*|array_(value|zip|transform|apply|filter)|from_json.*|json_(extract|transform.*|keys)|regexp_extract.*");

    private static final Set<Representation> SHOWS_TYPE = Set.of(
            Representation.NUMERIC,
            Representation.JSON_EXACT,
            Representation.JSON_DECIMAL,
            Representation.JSON_DOUBLE,
            Representation.FLOAT,
            Representation.TEXT);

    private final DuckSession duck;
    private final Origins origins;
    private final JsonArithmetic arithmetic;
    private final IntegerSums integers;
    private final Map<JsonNode, List<JsonNode>> columns = new IdentityHashMap<>();

    TypeNames(DuckSession duck, Origins origins, JsonArithmetic arithmetic, IntegerSums integers) {
        this.integers = integers;
        this.duck = duck;
        this.origins = origins;
        this.arithmetic = arithmetic;
    }

    /** Refuses {@code pg_typeof} in a statement with a type that the syntax tree does not tell from {@code text} or {@code bigint}. */
    static void check(String statement) {
        boolean asksForType = false;
        boolean hasHiddenType = false;
        for (Tokens in = new Tokens(statement); !in.atEnd(); in.next()) {
            asksForType |= in.peek(0).is("pg_typeof") && in.peek(1).is("(");
            boolean isCast =
                    in.peek(-1).is("::") || (in.peek(-1).is("as") && in.peek(1).is(")"));
            String operand = in.peek(-2).text();
            hasHiddenType |= in.peek(0)
                            .isAny(
                                    "char",
                                    "character",
                                    "bpchar",
                                    "regclass",
                                    "current_user",
                                    "session_user",
                                    "current_role")
                    || (isCast && in.peek(0).isAny("name", "oid", "unknown"))
                    || (in.peek(0).is("regtype")
                            && Stream.of(SqlType.values())
                                    .noneMatch(type -> type.longName().equals(operand)));
        }
        if (asksForType && hasHiddenType) throw refusal();
    }

    /** Notes a column or the row of a table. @param calls its table function, if it has one */
    void addColumn(JsonNode column, List<JsonNode> calls) {
        columns.put(column, calls);
    }

    /** Rewrites a call of {@code pg_typeof}. Its argument must have been rewritten before. */
    void rewrite(ObjectNode call, Column argument) {
        JsonNode value = call.at("/children/0");
        if (Trees.isString(value) || value.at("/value/is_null").asBoolean()) {
            Trees.replace(call, duck.parseExpression("pg_unknown_type()"));
            return;
        }
        Set<JsonNode> parts = Sets.newIdentityHashSet();
        boolean isInteger = integers.areIntegers(List.of(value));
        boolean isNumeric = arithmetic.of(value) == Representation.QUOTIENT && !Trees.any(value, this::roundsInteger);
        boolean isVarchar = value.path(Trees.TYPE_NOTE).asText().equals("varchar");
        if (!(argument.isJsonNumber() || isInteger || isNumeric || isVarchar || hasSameType(List.of(value), parts)))
            throw refusal();
        TreeDialect.call(call, "typeof");
        if (parts.stream().anyMatch(part -> Trees.functionName(part).equals("sum"))) rename(call, "HUGEINT", "BIGINT");
        TreeDialect.wrap(duck, call, "akkord_type_name", "'" + (argument.jsonb().kind() != Kind.OTHER) + "'");
        if (isInteger) rename(call, "bigint", "integer");
        if (isNumeric) rename(call, "double precision", "numeric");
        if (isVarchar) rename(call, "text", "character varying");
    }

    private void rename(ObjectNode typeName, String from, String to) {
        TreeDialect.wrap(duck, typeName, "replace", "'" + from + "'");
        typeName.withArrayProperty("children").add(duck.parseExpression("'" + to + "'"));
    }

    /** Such a call gives {@code double precision} in PostgreSQL. */
    private boolean roundsInteger(JsonNode call) {
        return Trees.functionName(call).matches("round|trunc|sign|floor|ceil|ceiling")
                && call.path("children").size() == 1
                && arithmetic.of(call.at("/children/0")) == Representation.EXACT;
    }

    /** Whether DuckDB is known to give the values the type that PostgreSQL gives them. */
    private boolean hasSameType(List<JsonNode> values, Set<JsonNode> seen) {
        List<JsonNode> sources = origins.of(values);
        // The two widen these types differently.
        if (sources.size() > 1
                && sources.stream()
                        .anyMatch(source -> source.at("/cast_type/id").asText().matches("SMALLINT|FLOAT")))
            return false;
        return sources.stream().allMatch(source -> !seen.add(source) || hasSameType(source, seen));
    }

    private boolean hasSameType(JsonNode source, Set<JsonNode> seen) {
        String operation = Trees.operation(source);
        if (Trees.is(source, "CONSTANT"))
            return !source.at("/value/type/id").asText().equals("DOUBLE");
        List<JsonNode> calls = columns.get(source);
        if (calls != null) return hasSameType(calls, seen);
        if (operation.equals("date_trunc")) return isTime(source.at("/children/1"));
        if (Trees.is(source, "COLUMN_REF")) return isTime(source) || arithmetic.of(source) != Representation.OTHER;
        if (arithmetic.of(source) == Representation.QUOTIENT
                || source.path(Trees.TYPE_NOTE).asText().equals("varchar")) return false;
        if (SHOWS_TYPE.contains(arithmetic.of(source)) && !Trees.any(source, this::roundsInteger)) return true;
        // The difference of two dates is a bigint in DuckDB.
        if (operation.equals("-")
                && arithmetic.of(source.at("/children/1")) == Representation.OTHER
                && source.path("children").size() == 2)
            return Trees.operands(source).stream().anyMatch(this::isTime);
        return Trees.is(source, "CAST")
                || Trees.is(source, "PARAMETER")
                || source.path("subquery_type").asText().matches("EXISTS|ANY")
                || HAS_FIXED_TYPE.matcher(operation).matches()
                || (TYPED_BY_OPERANDS.matcher(operation).matches() && hasSameType(Trees.operands(source), seen));
    }

    /** Whether an operand of date arithmetic is known to be a time or an interval, and not a date. */
    private boolean isTime(JsonNode operand) {
        return origins.of(List.of(operand)).stream()
                .allMatch(value -> showsTime(value)
                        || (List.of().equals(columns.get(value))
                                && arithmetic.of(value) == Representation.OTHER
                                && !integers.isDate(value)));
    }

    private static boolean showsTime(JsonNode value) {
        String type = value.at("/cast_type/type_info/expr/type_name")
                .asText(value.at("/cast_type/id").asText());
        return type.matches("(?i)interval|time.*") || Trees.columnName(value).equals("_timestamp");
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
            typed.add(staysJson ? column : new DuckSession.Column(column.name(), column.type(), type));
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

    private static SqlFailure refusal() {
        return new SqlFailure(
                        SqlState.FEATURE_NOT_SUPPORTED, "pg_typeof cannot tell which type this value has in PostgreSQL")
                .withHint("Write typeof(value) for the type that it has here.");
    }
}
