package akkord.protocol.engine.plan;

import akkord.protocol.engine.dialect.TreeDialect;
import akkord.protocol.engine.duckdb.Trees;
import akkord.protocol.sql.SqlType;
import com.fasterxml.jackson.databind.JsonNode;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;

/** Infers the types that PostgreSQL gives to expressions. They are named as in its catalogue, such as {@code int4} or {@code bpchar[]}. */
final class ExpressionTypes {
    /** No rule applies, and DuckDB's type counts. */
    static final String NONE = "";

    /** The type of NULL and of a quoted literal. */
    static final String UNKNOWN = "unknown";

    /** The result of {@code pg_typeof}: a {@code regtype} that is held as its name. */
    static final String TYPE_NAME = "type name";

    /** In these lists, each type is converted implicitly to the later ones. */
    private static final List<String> NUMBERS = List.of("int2", "int4", "int8", "numeric", "float4", "float8");

    private static final List<String> DATES = List.of("date", "timestamp", "timestamptz");
    private static final Set<String> TEXTS = Set.of("text", "varchar", "bpchar", "name");

    /** Each line has a type, and its names in DuckDB's syntax tree. */
    private static final Map<String, String> TYPES = byName("""
            int2 int2 smallint
            int4 int4 int integer
            int8 int8 bigint
            numeric decimal hugeint
            float4 float4 float real
            float8 float8 double
            text text varchar
            bool bool boolean
            bytea bytea blob
            date date
            time time
            timetz timetz time_with_time_zone
            timestamp timestamp
            timestamptz timestamptz timestamp_with_time_zone
            interval interval
            uuid uuid
            bit bit
            """);

    /** Each line has a type or a rule of {@link #ofCall}, and the operations and macros whose results follow it. */
    private static final Map<String, String> RESULTS = byName("""
            int4 pg_int4 ascii bit_length ntile cardinality array_length array_upper array_lower array_position json_array_length
            int4 jsonb_array_length width_bucket get_bit GROUPING_FUNCTION
            int8 count count_star row_number rank dense_rank regr_count bit_count
            numeric div factorial
            float8 random pi cbrt sin cos tan cot asin acos atan atan2 sinh cosh tanh degrees radians date_part percent_rank cume_dist corr
            float8 covar_pop covar_samp
            text pg_text pg_output lower upper concat concat_ws replace translate md5 left right lpad rpad repeat reverse chr split_part to_hex
            text strftime array_to_string quote_ident quote_literal regexp_replace pg_regexp_replace pg_json_member_text encode format_type
            text[] string_to_array regexp_split_to_array pg_regexp_split_to_array pg_regexp_match
            bool ~~ !~~ ~~* !~~* regexp_matches starts_with bool_and bool_or pg_contains pg_contained && OPERATOR_NOT OPERATOR_IS_NULL
            bool OPERATOR_IS_NOT_NULL CONJUNCTION_AND CONJUNCTION_OR
            bpchar pg_unpadded
            name current_database current_catalog current_schema pg_encoding_to_char
            name[] current_schemas
            date date make_date
            time make_time
            timestamp make_timestamp
            timestamptz now to_timestamp make_timestamptz
            interval age to_years to_months to_weeks to_days to_hours to_minutes to_seconds
            record row
            FIRST abs @ ~ << pg_shift_right bit_and bit_or bit_xor first_value last_value nth_value ARRAY_SLICE pg_addend pg_numeric pg_whole
            FIRST pg_finite pg_elements pg_float8 pg_seconds pg_milliseconds
            COMMON CASE_EXPR OPERATOR_COALESCE greatest least % mod & | gcd lcm
            ARITHMETIC + - * / //
            FRACTIONAL round trunc ceil ceiling floor sign sqrt exp ln log log10 ^ pow power
            STATISTIC avg stddev stddev_pop stddev_samp variance var_pop var_samp
            STRING substr substring overlay trim ltrim rtrim btrim string_agg
            CONCATENATION || pg_concatenate array_cat array_append array_prepend
            """);

    private final Map<JsonNode, String> types = new IdentityHashMap<>();

    private static Map<String, String> byName(String table) {
        Map<String, String> values = new HashMap<>();
        table.lines().map(line -> line.split(" ", -1)).forEach(words -> {
            for (int i = 1; i < words.length; i++) values.put(words[i], words[0]);
        });
        return values;
    }

    String of(JsonNode value) {
        return types.getOrDefault(value, NONE);
    }

    void set(JsonNode value, String type) {
        types.put(value, type);
    }

    /** Infers the type of an expression after those of its operands, and before it is rewritten. */
    void follow(JsonNode expression) {
        types.putIfAbsent(expression, infer(expression));
    }

    static String element(String type) {
        return type.replace(SqlType.ARRAY, "");
    }

    private static String array(String type) {
        return type.equals(NONE) ? NONE : element(resolved(type)) + SqlType.ARRAY;
    }

    /** Returns the type that a value has where nothing beside it gives it one. */
    static String resolved(String type) {
        return type.equals(UNKNOWN) ? "text" : type;
    }

    static boolean isText(String type) {
        return TEXTS.contains(type);
    }

    /** Whether the values are numbers that are shown as names, as those of {@code regclass} are. */
    static boolean isObject(String type) {
        return type.startsWith("reg");
    }

    /** Returns the type to which CASE, UNION and the like convert the values. */
    String common(List<JsonNode> values) {
        return values.stream().map(this::of).reduce(UNKNOWN, ExpressionTypes::common);
    }

    static String common(String a, String b) {
        if (a.equals(b) || b.equals(UNKNOWN)) return a;
        if (a.equals(UNKNOWN)) return b;
        if (SqlType.isArray(a) && SqlType.isArray(b)) return array(common(element(a), element(b)));
        if (isText(a)) return b.equals("name") && !a.equals("text") ? b : a;
        for (List<String> order : List.of(NUMBERS, DATES))
            if (order.contains(a) && order.contains(b)) return order.indexOf(a) < order.indexOf(b) ? b : a;
        if (isText(b)) return NONE;
        if (isObject(a) || a.equals("oid")) return a;
        return isObject(b) || b.equals("oid") ? b : NONE;
    }

    private String infer(JsonNode node) {
        String noted = node.path(Trees.TYPE_NOTE).asText();
        if (!noted.isEmpty()) return node.has(TreeDialect.ARRAY_NOTE) ? array(noted) : noted;
        return switch (node.path("class").asText()) {
            case "CONSTANT" ->
                node.at("/value/is_null").asBoolean()
                        ? UNKNOWN
                        : named(node.at("/value/type")).replace("text", UNKNOWN).replace("float8", "numeric");
            case "CAST" -> named(node.path("cast_type"));
            case "SUBQUERY" ->
                node.path("subquery_type").asText().equals("SCALAR") ? of(node.at("/subquery/node")) : "bool";
            case "COLUMN_REF" -> Trees.columnName(node).matches("current_(schema|catalog)") ? "name" : NONE;
            default -> Trees.type(node).startsWith("COMPARE_") ? "bool" : ofCall(node);
        };
    }

    private static String named(JsonNode type) {
        if (type.path("id").asText().equals("LIST")) return array(named(type.at("/type_info/child_type")));
        return ofColumn(Trees.typeName(type));
    }

    /** Translates the name of a scalar type of DuckDB. */
    static String ofColumn(String duckType) {
        return duckType.startsWith("DECIMAL(")
                ? "numeric"
                : TYPES.getOrDefault(duckType.toLowerCase(Locale.ROOT).replace(' ', '_'), NONE);
    }

    private String ofCall(JsonNode call) {
        String name = Trees.operation(call);
        if (name.startsWith(TreeDialect.REPLACEMENT)) name = name.replaceAll("^[a-z]+_|_\\d$", "");
        List<JsonNode> operands = Trees.operands(call);
        String first = of(call.path("children").path(0));
        String second = of(call.path("children").path(1));
        return switch (RESULTS.getOrDefault(name, name)) {
            case "FIRST" -> first;
            case "COMMON" -> resolved(common(operands));
            case "ARITHMETIC" -> operands.size() == 1 ? first : arithmetic(name, first, second);
            case "FRACTIONAL" ->
                operands.size() == 2 && name.matches("round|trunc|log") && !first.startsWith("float")
                        ? "numeric"
                        : common(operands).replaceFirst("int.$|float4", "float8");
            case "STATISTIC" ->
                first.replaceFirst("int.$", "numeric")
                        .replaceFirst("^time$", "interval")
                        .replace("float4", "float8");
            case "STRING" -> first.equals("bytea") ? first : "text";
            case "CONCATENATION" -> concatenation(first, second);
            case "sum" -> first.replace("int8", "numeric").replaceFirst("int[24]", "int8");
            case "min", "max" -> isObject(first) ? "oid" : first.replaceFirst("^(varchar|name|char|unknown)$", "text");
            case "nullif" -> nullif(first, second);
            case "lag", "lead" -> operands.size() > 2 ? common(first, of(operands.get(2))) : first;
            case "mode", "quantile_disc", "percentile_disc" -> {
                String ordered = of(call.at("/order_bys/orders/0/expression"));
                yield SqlType.isArray(first) ? array(ordered) : ordered;
            }
            case "ARRAY_CONSTRUCTOR", "list_value", "array_agg" ->
                operands.isEmpty() ? UNKNOWN : array(common(operands));
            case "unnest", "ARRAY_EXTRACT" -> element(first);
            case "generate_series" -> array(common(first, second));
            case "pg_series_start", "pg_zoned_date" -> common(operands).replace("date", "timestamptz");
            case "date_trunc" -> second;
            case "sha256" -> first.equals("bytea") || first.equals(UNKNOWN) ? "bytea" : "text";
            case "pg_typeof" -> TYPE_NAME;
            default -> RESULTS.getOrDefault(name, NONE);
        };
    }

    private static String arithmetic(String operator, String a, String b) {
        String common = common(a, b);
        if (common.equals("float4") && !a.equals(b) && NUMBERS.containsAll(List.of(a, b))) return "float8";
        if (NUMBERS.contains(common)) return common;
        if (common.equals("date") && operator.equals("-")) return "int4";
        if (DATES.containsAll(List.of(a, b)) || (a.equals("interval") && b.equals(a))) return "interval";
        if (a.equals("interval") || b.equals("interval")) {
            String other = a.equals("interval") ? b : a;
            return !operator.matches("[-+]") ? "interval" : DATES.contains(other) ? common(other, "timestamp") : NONE;
        }
        return (a + b).matches("dateint.|int.date") ? "date" : NONE;
    }

    private static String concatenation(String a, String b) {
        if (SqlType.isArray(a) || SqlType.isArray(b)) return array(common(element(a), element(b)));
        if (isText(a) || isText(b)) return "text";
        return resolved(common(a, b));
    }

    /** Returns the type that the operator {@code =} takes on its left. */
    private static String nullif(String a, String b) {
        String left = a.equals(UNKNOWN) ? resolved(b) : a;
        if (left.equals("varchar")) return b.equals("bpchar") ? b : "text";
        if (left.equals("bpchar") && b.matches("text|name")) return "text";
        if (!left.matches("int.|numeric")) return isObject(left) ? "oid" : left;
        return b.startsWith("float") ? "float8" : b.equals("numeric") ? b : left;
    }
}
