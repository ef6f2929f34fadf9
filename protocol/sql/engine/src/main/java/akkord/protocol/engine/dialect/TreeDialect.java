package akkord.protocol.engine.dialect;

import akkord.protocol.engine.duckdb.DuckSession;
import akkord.protocol.engine.duckdb.ResultType;
import akkord.protocol.engine.duckdb.TimeText;
import akkord.protocol.engine.duckdb.Trees;
import akkord.protocol.sql.Lexer;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.math.BigDecimal;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Rewrites the expressions that DuckDB parses, but would name, type or compute otherwise than PostgreSQL. */
public final class TreeDialect {

    /** The macro that gives a value's text, as a cast does. */
    public static final String TEXT = "pg_text";
    /** The macro that gives the text that a client would see. */
    public static final String OUTPUT = "pg_output";
    /** A macro of setup.sql with this prefix, a function's name and a number of arguments replaces such calls of the function. */
    public static final String REPLACEMENT = "postgres_";

    /** The macro around a cast to {@code char(n)}. Its second argument is n, or 0 for {@code bpchar}. */
    public static final String UNPADDED = "pg_unpadded";
    /** The same, but it refuses a value that has trailing spaces. */
    public static final String WITHOUT_PADDING = "pg_without_padding";
    /** The macro for {@code json_each} with all of DuckDB's columns. */
    public static final String JSON_EACH = "pg_json_each";

    /** Marks an arrow whose key looks like a path, after a value that may be {@code json}. */
    public static final String PATH_NOTE = Trees.NOTE + "path";

    /** Marks an array whose {@link Trees#TYPE_NOTE} is that of its elements. */
    public static final String ARRAY_NOTE = Trees.NOTE + "array";

    /** Marks a subquery in FROM that sees the columns to its left. */
    public static final String LATERAL_NOTE = Trees.NOTE + "lateral";

    /** The digits after the point with which a literal was written that is held as a double. */
    public static final String SCALE_NOTE = Trees.NOTE + "scale";

    /** The names of the types that hold microseconds. */
    public static final Pattern ROUNDED_TIMES = Pattern.compile("(?i)interval|time(stamp)?(tz| with time zone)?");

    private static final Map<String, String> LIKES =
            Map.of("~~", "like_escape", "!~~", "not_like_escape", "~~*", "ilike_escape", "!~~*", "not_ilike_escape");
    private static final Set<String> SCALARS_IN_FROM = Set.of(
            "string_to_array", "parse_ident", "current_schema", "current_schemas", "current_setting", "version", "now");
    private static final Pattern PATH_STEP = Pattern.compile("\\.(\\w+)|\\[(\\d{1,9})]");
    private static final Pattern TAKES_LIST = Pattern.compile(
            "unnest|list.*|array_.*|ARRAY_(EXTRACT|SLICE)|LAMBDA|len|length|cardinality|contains|apply|filter|reduce");
    private static final Pattern GIVES_TEXT =
            Pattern.compile("concat(_ws)?|upper|lower|[lrb]?trim|replace|pg_json_member_text");
    private static final Pattern GIVES_TIME =
            Pattern.compile("[-+]|date_trunc|timezone|to_timestamp|now|pg_rounded_.*|to_[a-z]+s");
    private static final int PATH_CHARS_MAX = 200;

    /** These functions of DuckDB read the numbers of a document as doubles. */
    private static final Pattern ROUNDING_JSON_FUNCTIONS = Pattern.compile(
            "json|from_json.*|(array_|row_)?to_jsonb?|json_(extract.*|value|tree|each|transform.*|.*merge.*|pretty|object|array|quote|group_(array|object)|normalize|set|insert|replace|remove)");

    private static final String DIGITS_CHECK = "pg_count_long_numbers";

    static final String UNNAMED = "?column?";

    private static final Set<String> USER_NAMES = Set.of("current_user", "session_user", "current_role", "user");

    /** Functions that DuckDB's parser renames. */
    private static final Map<String, String> PARSED_NAMES = Map.of(
            "count_star",
            "count",
            "list_value",
            "array",
            RegexDialect.MATCHES,
            "regexp_matches",
            TypeDialect.EXTRACT,
            "date_part");

    private static final Map<String, String> CLOCKS = Map.of(
            "now", "TIMESTAMPTZ",
            "current_timestamp", "TIMESTAMPTZ",
            "transaction_timestamp", "TIMESTAMPTZ",
            "statement_timestamp", "TIMESTAMPTZ",
            "localtimestamp", "TIMESTAMP",
            "current_date", "DATE");

    private static final Pattern INEXACT_FUNCTIONS = Pattern.compile(
            "(pg_)?(//?|\\^|avg|mean|sqrt|cbrt|pow|power|exp|ln|log|log10|random|pi|a?(sin|cos|tan)|corr|(stddev|var|covar|regr|percentile).*)(_\\d)?");

    private final DuckSession duck;
    private final String user;
    private final String version;
    private final boolean isLenient;

    /** The arguments of round and trunc, whose further digits nobody misses. */
    private final Set<JsonNode> rounded = Collections.newSetFromMap(new java.util.IdentityHashMap<>());

    public TreeDialect(DuckSession duck, String user, String version, boolean isLenient) {
        this.isLenient = isLenient;
        this.duck = duck;
        this.user = user;
        this.version = version;
    }

    public void translate(ObjectNode query) {
        for (ObjectNode table : Trees.all(
                query,
                node -> node.has("subquery")
                        && node.at("/subquery/node/from_table/alias").asText().equals(TokenDialect.LATERAL)))
            table.put(LATERAL_NOTE, true).set("subquery", table.at("/subquery/node/from_table/subquery"));
        for (ObjectNode select : Trees.all(query, node -> node.has("select_list")))
            for (JsonNode item : select.path("select_list")) name((ObjectNode) item, nameOf(item));
        for (JsonNode item : firstSelect(query).path("select_list"))
            if (needsName(item)) name((ObjectNode) item, UNNAMED);
        Trees.all(query, node -> Trees.functionName(node).equals("regexp_full_match"))
                .forEach(this::translateSimilar);
        JsonbDialect jsonb = new JsonbDialect(duck);
        nameTableColumns(query);
        for (JsonNode select : Trees.all(query, node -> node.has("select_list")))
            unnestSeries(select.path("select_list"));
        new TypeDialect(duck).translate(query);
        new RowDialect(duck).translate(query);
        new RegexDialect(duck).translate(query);
        jsonb.translate(query);
        jsonb.castToJson(query);
        Trees.all(query, node -> Trees.is(node, "FUNCTION") && node.hasNonNull("filter"))
                .forEach(this::filterArgument);
        for (JsonNode call : Trees.all(query, node -> Set.of("round", "trunc").contains(Trees.functionName(node))))
            rounded.add(call.at("/children/0"));
        Trees.all(query, node -> Trees.isTable(node) && node.has("function")).forEach(this::jsonTable);
        Trees.all(query, node -> node.has("class")).forEach(this::translateExpression);
        Trees.all(query, node -> ROUNDING_JSON_FUNCTIONS
                        .matcher(Trees.functionName(node))
                        .matches())
                .forEach(this::checkDigits);
        elementsByAlias(query);
        Trees.all(query, node -> Trees.isTable(node) && Trees.type(node).equals("TABLE_FUNCTION"))
                .forEach(TreeDialect::nameSingleColumn);
    }

    /** Converts a computed pattern of SIMILAR TO. */
    private void translateSimilar(ObjectNode call) {
        for (ObjectNode marked : Trees.all(
                call,
                node -> Trees.functionName(node).equals("||")
                        && Trees.functionName(node.at("/children/0")).equals(TokenDialect.SIMILAR_PATTERN))) {
            Trees.replace(marked, (ObjectNode) marked.at("/children/1"));
            wrap(duck, (ObjectNode) call.at("/children/1"), TokenDialect.SIMILAR_PATTERN, "''");
        }
    }

    /** Names the remaining columns of subqueries in FROM and WITH. DuckDB would name them by their rewritten text. */
    private static void nameTableColumns(ObjectNode query) {
        for (JsonNode table :
                Trees.all(query, node -> node.has("aliases") || (Trees.isTable(node) && node.has("subquery"))))
            for (JsonNode item : firstSelect(table.at(table.has("subquery") ? "/subquery/node" : "/query/node"))
                    .path("select_list")) if (needsName(item)) name((ObjectNode) item, defaultName(item));
    }

    private static boolean needsName(JsonNode item) {
        return !Trees.is(item, "COLUMN_REF")
                && !Trees.is(item, "STAR")
                && !Trees.any(
                        item,
                        part -> Trees.is(part, "STAR") && part.path("columns").asBoolean());
    }

    private static String defaultName(JsonNode item) {
        if (!item.path("alias").asText().isEmpty()) return item.path("alias").asText();
        if (item.path("subquery_type").asText().equals("SCALAR"))
            return defaultName(firstSelect(item.at("/subquery/node")).at("/select_list/0"));
        return switch (Trees.type(item)) {
            case "COLUMN_REF" -> Trees.columnName(item);
            case "OPERATOR_CAST" -> TypeDialect.columnName(item.path("cast_type"));
            case "ARRAY_CONSTRUCTOR" -> "array";
            case "ARRAY_EXTRACT", "ARRAY_SLICE" -> defaultName(item.at("/children/0"));
            default -> nameOf(item).isEmpty() ? UNNAMED : nameOf(item);
        };
    }

    /** In a select list {@code generate_series} gives rows. It stays DuckDB's list as the argument of a function for lists. */
    private void unnestSeries(JsonNode node) {
        if (Trees.functionName(node).equals("generate_series")
                && node.path("children").size() > 1) wrap((ObjectNode) node, "unnest");
        else if (!Trees.isQuery(node)
                && !TAKES_LIST.matcher(Trees.operation(node)).matches()) node.forEach(this::unnestSeries);
    }

    /** Turns calls of scalar functions in FROM, which DuckDB does not take there, into subqueries with one row. */
    public void selectFromScalars(ObjectNode query) {
        for (ObjectNode table : Trees.all(
                query,
                node -> Trees.isTable(node) && SCALARS_IN_FROM.contains(Trees.functionName(node.path("function"))))) {
            ObjectNode call = table.withObjectProperty("function");
            String alias = table.path("alias").asText().isEmpty()
                    ? Trees.functionName(call)
                    : table.path("alias").asText();
            ObjectNode subquery = duck.parse("SELECT 1 FROM (SELECT 1)")
                    .withObjectProperty("from_table")
                    .put("alias", alias);
            subquery.set("column_name_alias", table.get("column_name_alias"));
            subquery.withArray("/subquery/node/select_list").removeAll().add(call.put("alias", alias));
            table.removeAll().put(LATERAL_NOTE, true).setAll(subquery);
        }
    }

    /** DuckDB computes an aggregate's argument also for the rows that FILTER leaves out, and so fails {@code sum(a / b) FILTER (WHERE b > 0)}. */
    private void filterArgument(ObjectNode aggregate) {
        if (!(aggregate.at("/children/0") instanceof ObjectNode argument)
                || Trees.is(argument, "COLUMN_REF")
                || !Trees.any(argument, part -> Trees.is(part, "COLUMN_REF"))
                || !aggregate.at("/order_bys/orders").isEmpty()
                || Trees.any(
                        aggregate,
                        part -> Trees.is(part, "STAR")
                                || Trees.functionName(part).matches("random|.*uuid.*"))) return;
        ObjectNode guarded = duck.parseExpression("CASE WHEN true THEN 1 END");
        ObjectNode check = (ObjectNode) guarded.at("/case_checks/0");
        check.set("when_expr", aggregate.get("filter").deepCopy());
        check.set("then_expr", argument);
        aggregate.withArrayProperty("children").set(0, guarded);
    }

    /** In PostgreSQL the alias of a function with one column stands for that column. */
    private static void elementsByAlias(ObjectNode query) {
        for (JsonNode table : Trees.all(query, node -> Trees.functionName(node.at("/function/children/0"))
                .startsWith("pg_json_array_elements"))) {
            List<String> alias = List.of(table.path("alias").asText());
            for (ObjectNode column : Trees.all(
                    query,
                    node -> Trees.columnPath(node).equals(alias) && !Trees.any(table, part -> part.equals(node))))
                column.withArrayProperty("column_names")
                        .add(table.at("/column_name_alias/0").asText("value"));
        }
    }

    private static JsonNode firstSelect(JsonNode query) {
        if (query.has("select_list")) return query;
        JsonNode first = query.path("children").isEmpty()
                ? query.path("left")
                : query.path("children").path(0);
        return first.isObject() ? firstSelect(first) : query;
    }

    private static void name(ObjectNode item, String name) {
        if (item.path("alias").asText().isEmpty()) item.put("alias", name);
    }

    /** Empty if PostgreSQL derives no name, or DuckDB derives the same. */
    private static String nameOf(JsonNode item) {
        if (Trees.is(item, "CAST")) {
            JsonNode child = item.path("child");
            List<String> column = Trees.columnPath(child);
            return column.isEmpty() ? nameOf(child) : column.get(column.size() - 1);
        }
        if (Trees.is(item, "CASE")) return "case";
        if (Trees.type(item).equals("STRUCT_EXTRACT"))
            return Trees.literal(item.at("/children/1")).orElse("");
        if (Trees.type(item).equals("OPERATOR_COALESCE")) return "coalesce";
        if (Trees.is(item, "SUBQUERY") && item.path("subquery_type").asText().equals("EXISTS")) return "exists";
        if (Trees.is(item, "SUBQUERY") && item.path("subquery_type").asText().equals("SCALAR"))
            return nameOf(firstSelect(item.path("subquery").path("node"))
                    .path("select_list")
                    .path(0));
        if (Trees.columnPath(item).size() == 1
                && USER_NAMES.contains(Trees.columnName(item))
                && !Trees.columnName(item).equals("user")) return Trees.columnName(item);
        if (Trees.is(item, "COLUMN_REF") && !clockType(item).isEmpty()) return Trees.columnName(item);
        String function = Trees.functionName(item);
        boolean isCall = function.matches("[a-z_]\\w*")
                && !Trees.any(
                        item.path("children"), part -> part.path("columns").asBoolean());
        return isCall ? PARSED_NAMES.getOrDefault(function, function) : "";
    }

    /** In FROM, {@code json_array_elements} has the column {@code value}. */
    private void jsonTable(ObjectNode table) {
        String function = Trees.functionName(table.path("function")).replace("jsonb_", "json_");
        if (function.equals("json_each") && table.at("/function/children").size() == 1)
            call((ObjectNode) table.path("function"), JSON_EACH);
        if (!function.startsWith("json_array_elements")) return;
        call((ObjectNode) table.path("function"), "pg_" + function);
        wrap((ObjectNode) table.path("function"), "unnest");
        if (table.path("column_name_alias").isEmpty())
            table.putArray("column_name_alias").add("value");
        if (table.path("alias").asText().isEmpty()) table.put("alias", function);
    }

    /** In PostgreSQL, {@code generate_series(1, 3) AS n} has the column n. */
    private static void nameSingleColumn(ObjectNode table) {
        String alias = table.path("alias").asText();
        boolean hasOneColumn = Set.of("generate_series", "unnest").contains(Trees.functionName(table.path("function")));
        if (hasOneColumn && !alias.isEmpty() && table.path("column_name_alias").isEmpty())
            table.putArray("column_name_alias").add(alias);
    }

    private void translateExpression(ObjectNode expression) {
        if (Trees.is(expression, "COLUMN_REF")) translateColumn(expression);
        if (Trees.is(expression, "CAST")) translateCast(expression);
        if (expression.path("subquery_type").asText().equals("ANY"))
            anyOfArray(expression.at("/subquery/node/select_list/0"));
        if (Trees.type(expression).equals("ARRAY_EXTRACT") && !isText(expression.at("/children/1")))
            wrap((ObjectNode) expression.at("/children/1"), "pg_subscript");
        if (Trees.type(expression).equals("ARRAY_SLICE")) limitSlice(expression);
        String function = Trees.functionName(expression);
        String replacement =
                REPLACEMENT + function + "_" + expression.path("children").size();
        if (Trees.is(expression, "FUNCTION") && duck.hasMacro(replacement)) call(expression, replacement);
        switch (function) {
            case TokenDialect.JSON_ARROW, "json_extract" -> jsonMember(expression, false);
            case "->>", "json_extract_string" -> jsonMember(expression, true);
            case "~~", "!~~", "~~*", "!~~*" -> escapeLike(expression);
            case "concat", "concat_ws" -> expression.path("children").forEach(part -> asOutput((ObjectNode) part));
            case "||" -> concatenate(expression);
            case "format" -> TextFormats.translate(duck, expression);
            case "@>" -> call(expression, "pg_contains");
            case "<@" -> call(expression, "pg_contained");
            case "^", "pow", "power", "exp" -> wrap(expression, "pg_finite");
            case "make_date", "make_timestamp", "make_timestamptz" -> {
                if (expression.path("children").size() > 1) wrap((ObjectNode) expression.at("/children/0"), "pg_year");
            }
            case "age" -> {
                // DuckDB's own form would take today's date in UTC, and not in the session's time zone.
                if (expression.path("children").size() == 1)
                    expression.withArrayProperty("children").insert(0, duck.parseExpression("CAST(now() AS DATE)"));
            }
            case "date_bin" -> {
                // Beside a timestamp, a date becomes a timestamp too.
                if (!Trees.typeName(expression.at("/children/2/cast_type")).equalsIgnoreCase("timestamp"))
                    zoneDate(expression.at("/children/1"));
            }
            case "date_trunc" -> zoneDate(expression.at("/children/1"));
            case "timezone" -> {
                zoneDate(expression.at("/children/1"));
                if (expression.path("children").size() == 2
                        && !expression.at("/children/0/cast_type/id").asText().equals("INTERVAL"))
                    wrap((ObjectNode) expression.at("/children/0"), "pg_zone");
            }
            case ">>" -> call(expression, "pg_shift_right");
            case "json_build_object", "jsonb_build_object" -> call(expression, "json_object");
            case "json_build_array", "jsonb_build_array" -> call(expression, "json_array");
            case "pg_get_viewdef" ->
                lookUp(
                        expression,
                        "(SELECT oid, definition FROM pg_views JOIN pg_class ON relname = viewname WHERE schemaname = 'public')");
            case "to_regtype" -> {
                lookUp(expression, "(SELECT DISTINCT unnest([typname, format_type(oid, -1)]), oid FROM pg_type)");
                expression.put(Trees.TYPE_NOTE, "regtype");
            }
            case "generate_series" -> typeSeries(expression.path("children"));
            case "sum" -> typeSum(expression);
            // DuckDB's are bigints, whose sum is numeric and would be divided with a fraction.
            case "length", "char_length", "character_length", "octet_length", "position", "strpos" ->
                wrap(expression, "pg_int4");
            case "date_part" -> typeDatePart(expression);
            case "to_char" -> DateFormats.translate(duck, expression);
            case "current_user", "session_user", "current_role", "pg_get_userbyid" ->
                constant(expression, user, "name");
            case "version" -> constant(expression, "PostgreSQL 15.0 (Akkord " + version + ")", "text");
            default -> {}
        }
    }

    /** Converts a date to {@code timestamptz}, which PostgreSQL prefers for an argument. DuckDB prefers {@code timestamp}. */
    private void zoneDate(JsonNode value) {
        if (value.isObject()
                && !Trees.is(value, "CONSTANT")
                && !Trees.columnName(value).equals("_timestamp")
                && !Trees.is(value, "PARAMETER")) wrap((ObjectNode) value, "pg_zoned_date");
    }

    public static void call(ObjectNode expression, String function) {
        expression
                .put("function_name", function)
                .put("is_operator", false)
                .put("schema", "")
                .remove("qualified_name");
    }

    /** DuckDB's own functions round numbers to doubles. They remain for JSONPath with wildcards, which PostgreSQL's arrows do not have. */
    private void jsonMember(ObjectNode arrow, boolean asText) {
        JsonNode step = arrow.at("/children/1");
        if (Trees.functionName(step).equals(TokenDialect.PATH_STEP)
                && step.path("children").isEmpty()) {
            arrow.withArrayProperty("children").remove(1);
            call(arrow, "pg_json_unquoted");
            return;
        }
        String text = Trees.literal(step).orElse("");
        boolean isArrow = arrow.path("is_operator").asBoolean();
        boolean isRecordText = Trees.columnName(arrow.at("/children/0")).matches("_key|_value");
        if (isArrow && !isRecordText && text.matches("(?s)\\$[.\\[].*")) {
            boolean isAfterText = arrow.at("/children/0/cast_type/id").asText().equals("VARCHAR");
            if (text.matches("\\$(" + PATH_STEP + "|\\.\"[^\"]+\"|\\[#?-\\d+])++")) keyOrPath(arrow);
            else call(arrow, "pg_json_member");
            if (!isAfterText || Trees.functionName(arrow).equals("pg_json_member")) arrow.put(PATH_NOTE, true);
            if (asText) wrap(arrow, "pg_json_unquoted");
            return;
        }
        if (text.length() <= PATH_CHARS_MAX && text.matches("\\$(" + PATH_STEP + ")+")) followPath(arrow, text);
        else if (text.matches(isArrow ? "(?s)\\$[.\\[].*" : "(?s)[$/].*")
                || Trees.functionName(step).equals("list_value")
                || (Trees.functionName(arrow).startsWith("json_extract") && !isArrow && !Trees.is(step, "CONSTANT"))) {
            call(arrow, asText ? "json_extract_string" : "json_extract");
            return;
        }
        call(arrow, asText ? "pg_json_member_text" : "pg_json_member");
    }

    /** Finds the key as PostgreSQL does. In a text, for which PostgreSQL has no arrows, it also follows the path. */
    private void keyOrPath(ObjectNode arrow) {
        ObjectNode path = arrow.deepCopy().put("alias", "");
        wrap((ObjectNode) path.at("/children/0"), "pg_if_text");
        call(path, "json_extract");
        jsonMember(path, false);
        call(arrow, "pg_json_member");
        wrap(arrow, "coalesce");
        arrow.withArrayProperty("children").add(path);
    }

    /** Replaces the arguments by the path's last step, and the member to which the earlier steps lead. */
    private void followPath(ObjectNode arrow, String path) {
        ArrayNode arguments = arrow.withArrayProperty("children");
        for (Matcher step = PATH_STEP.matcher(path); step.find(); ) {
            if (step.start() > 1) {
                ObjectNode member = duck.parseExpression("pg_json_member(1, 1)");
                member.putArray("children").addAll(arguments);
                arguments.set(0, member);
            }
            arguments.set(
                    1, duck.parseExpression(step.group(1) == null ? step.group(2) : Lexer.quoteString(step.group(1))));
        }
    }

    /** Has a call of one of {@link #ROUNDING_JSON_FUNCTIONS} report the documents whose numbers a double does not hold. */
    private void checkDigits(ObjectNode call) {
        for (JsonNode argument : call.path("children")) {
            if (Trees.is(argument, "CONSTANT")
                    || Trees.any(
                            argument,
                            part -> Trees.is(part, "STAR")
                                    || Trees.is(part, "PARAMETER")
                                    || Trees.functionName(part).equals(DIGITS_CHECK))) continue;
            wrap((ObjectNode) argument, DIGITS_CHECK);
            ((ObjectNode) argument).withArrayProperty("children").add(duck.parseExpression(duck.inexactCounter()));
        }
    }

    /** In PostgreSQL a backslash escapes the next character of a pattern. Other patterns stay, since DuckDB optimizes them. */
    private void escapeLike(ObjectNode like) {
        JsonNode pattern = like.at("/children/1");
        if (Trees.literal(Trees.is(pattern, "CAST") ? pattern.path("child") : pattern)
                .filter(text -> !text.contains("\\"))
                .isPresent()) return;
        call(like, LIKES.getOrDefault(Trees.functionName(like), ""));
        like.withArrayProperty("children").add(duck.parseExpression("'\\'"));
    }

    /** Replaces a call by a lookup of its first argument. @param pairs a subquery of the catalogue that gives arguments and results */
    private void lookUp(ObjectNode call, String pairs) {
        if (!(call.at("/children/0") instanceof ObjectNode argument)) return;
        ObjectNode lookup = duck.parseExpression(
                "(SELECT __result FROM " + pairs + " AS __pairs(__argument, __result) WHERE __argument = 1)");
        lookup.withObject("/subquery/node/where_clause").set("right", argument);
        Trees.replace(call, lookup);
    }

    /** DuckDB parses {@code ANY (array)} as a subquery with an unnest that has no place in the text, and would take NULL for an empty array. */
    private void anyOfArray(JsonNode unnest) {
        if (Trees.functionName(unnest).equals("unnest")
                && !unnest.path("query_location").canConvertToInt()
                && !Trees.any(unnest, part -> Trees.is(part, "PARAMETER"))
                && !Trees.is(unnest.at("/children/0"), "CONSTANT"))
            wrap((ObjectNode) unnest.at("/children/0"), "pg_elements");
    }

    /** Beside a string, the other operand is no array. */
    private void concatenate(ObjectNode operator) {
        if (isText(operator)) operator.path("children").forEach(part -> asText((ObjectNode) part));
        else if (mayBeArray(operator.at("/children/0")) && mayBeArray(operator.at("/children/1")))
            call(operator, "pg_concatenate");
    }

    private static boolean mayBeArray(JsonNode operand) {
        return Trees.is(operand, "COLUMN_REF")
                || Trees.functionName(operand).matches("list_value|array_agg|.*_to_array.*");
    }

    private static boolean isText(JsonNode expression) {
        return expression.at("/value/type/id").asText().equals("VARCHAR")
                || (Trees.functionName(expression).equals("||")
                        && (isText(expression.at("/children/0")) || isText(expression.at("/children/1"))));
    }

    private void asText(ObjectNode value) {
        if (!isText(value)
                && !Trees.is(value, "CONSTANT")
                && !GIVES_TEXT.matcher(Trees.functionName(value)).matches()
                && !Trees.functionName(value).equals("list_value")
                && !Trees.any(value, part -> Trees.is(part, "STAR") || Trees.is(part, "PARAMETER"))) wrap(value, TEXT);
    }

    /** Unlike a cast, {@code concat} writes a boolean as t or f. */
    private void asOutput(ObjectNode value) {
        asText(value);

        if (Trees.functionName(value).equals(TEXT)) call(value, OUTPUT);
        else if (value.at("/value/value").isBoolean()) wrap(value, OUTPUT);
    }

    /** In DuckDB a negative bound counts from the end. It parses a missing bound as an empty list. */
    private void limitSlice(JsonNode slice) {
        for (String path : List.of("/children/1", "/children/2"))
            if (slice.at(path) instanceof ObjectNode bound
                    && !bound.at("/value/type/id").asText().equals("LIST")
                    && !Trees.functionName(bound).equals("list_value")) wrap(bound, "pg_slice_bound");
    }

    private void translateCast(ObjectNode cast) {
        ObjectNode value = (ObjectNode) cast.path("child");
        if (cast.at("/cast_type/id").asText().equals("VARCHAR")) {
            if (Trees.functionName(value).equals("list_value")) wrap(value, TEXT);
            else asText(value);
        }
        if (!cast.path("try_cast").asBoolean()
                && !cast.path(Trees.TYPE_NOTE).asText().startsWith("reg")
                && Set.of("SMALLINT", "INTEGER", "BIGINT")
                        .contains(cast.at("/cast_type/type_info/child_type/id")
                                .asText(cast.at("/cast_type/id").asText()))
                && !Trees.any(value, part -> Trees.is(part, "PARAMETER") || Trees.is(part, "STAR")))
            wrap(value, "pg_whole");
        checkTimeText(cast, value);
        if (Trees.typeName(cast.path("cast_type")).equalsIgnoreCase("time")
                && !Trees.is(value, "CONSTANT")
                && !Trees.is(value, "PARAMETER")) wrap(value, "pg_local_time");
        if (cast.at("/cast_type/type_info/scale").asInt() != ResultType.BARE_NUMERIC_SCALE
                || Trees.is(value, "PARAMETER")) return;
        String literal = Trees.literal(value).orElse("");
        if (literal.matches("-?\\d{1,38}(\\.\\d{1,38})?[eE]-\\d{1,3}"))
            literal = new BigDecimal(literal).toPlainString();
        int literalScale = value.at("/value/type/type_info/scale").asInt();
        if (literalScale > ResultType.BARE_NUMERIC_SCALE)
            ((ObjectNode) cast.at("/cast_type/type_info")).put("scale", literalScale);
        else if (literal.matches("-?\\d{1,8}\\.\\d{13,30}"))
            ((ObjectNode) cast.at("/cast_type/type_info")).put("scale", literal.length() - literal.indexOf('.') - 1);
        else if ((!Trees.is(value, "CONSTANT") || literal.matches(".*\\.\\d{13,}")) && !rounded.contains(cast)) {
            // A quotient or a root has endless digits, so any type rounds it.
            boolean mayRound = isLenient
                    || Trees.any(value, part -> INEXACT_FUNCTIONS
                            .matcher(Trees.functionName(part))
                            .matches());
            ObjectNode check = duck.parseExpression(
                    "pg_count_rounded(1, " + (mayRound ? duck.roundingCounter() : duck.roundingRefusal()) + ")");
            check.withArrayProperty("children").set(0, value);
            cast.set("child", check);
        }
    }

    /** Checks and rounds the operand of a cast to a date, a time or an interval. */
    private void checkTimeText(JsonNode cast, ObjectNode value) {
        String type = Trees.typeName(cast.path("cast_type"));
        if (ROUNDED_TIMES.matcher(type).matches()) roundTime(value);
        else if (ROUNDED_TIMES
                .matcher(Trees.typeName(cast.at("/cast_type/type_info/child_type")))
                .matches()) {
            if (Trees.operation(value).matches("list_value|ARRAY_CONSTRUCTOR"))
                value.path("children").forEach(TreeDialect::roundTime);
            else if (!Trees.is(value, "CONSTANT") && !Trees.any(value, part -> Trees.is(part, "PARAMETER")))
                wrap(value, "pg_rounded_texts");
        }
        boolean isInterval = type.equalsIgnoreCase("interval");
        if (!(type.equalsIgnoreCase("date") || ROUNDED_TIMES.matcher(type).matches())
                || cast.path("try_cast").asBoolean()
                || (Trees.is(value, "CONSTANT") && (isInterval || !Trees.isString(value)))
                || GIVES_TIME.matcher(Trees.functionName(value)).matches()
                || Trees.literal(value).orElse("").matches("\\d{4}.*|\\d+:.*")
                || Trees.any(value, part -> Trees.is(part, "PARAMETER") || Trees.is(part, "STAR"))) return;
        if (type.equalsIgnoreCase("date")) wrap(value, "pg_year_first");
        else wrap(value, isInterval ? "pg_rounded_text" : "pg_timestamp_text");
    }

    /** Rounds a value to microseconds if it is a quoted literal. */
    public static void roundTime(JsonNode value) {
        if (Trees.isString(value))
            value.withObjectProperty("value")
                    .put("value", TimeText.rounded(value.at("/value/value").asText()));
    }

    /** In PostgreSQL a series between two dates has a time zone. */
    private void typeSeries(JsonNode arguments) {
        if (arguments.size() != 3
                || arguments.at("/2/value/value").isNumber()
                || (isText(arguments.get(0)) && isText(arguments.get(1)))) return;
        // Beside a column or a subquery, DuckDB would take a quoted step for a text.
        Trees.literal(arguments.get(2))
                .filter(step -> step.matches(".*[a-zA-Z:].*"))
                .ifPresent(step -> Trees.replace(
                        (ObjectNode) arguments.get(2), duck.parseExpression(Lexer.quoteString(step) + "::INTERVAL")));
        wrap((ObjectNode) arguments.get(0), "pg_series_start");
        arguments.get(0).withArrayProperty("children").add(arguments.get(1).<JsonNode>deepCopy());
    }

    /** {@code user} stays a column, because many topics have such a field. */
    private void translateColumn(ObjectNode column) {
        List<String> path = Trees.columnPath(column);
        if (path.size() == 1 && USER_NAMES.contains(path.get(0)) && !path.get(0).equals("user"))
            constant(column, user, "name");
        else if (path.size() == 3
                && Set.of("public", "latest", "information_schema").contains(path.get(0)))
            ((ArrayNode) column.path("column_names")).remove(0);
    }

    /** PostgreSQL's sum of bigints is numeric. DuckDB's is an integer, and dividing that would drop the fraction. */
    private void typeSum(ObjectNode sum) {
        if (!(sum.path("children").path(0) instanceof ObjectNode addend)) return;
        // DuckDB cannot choose a macro's overload by an aggregate, which the argument of a window function may have.
        boolean mayHaveAggregate = Trees.is(sum, "WINDOW")
                && Trees.any(
                        addend,
                        part -> part.has("function_name")
                                && !part.path("is_operator").asBoolean());
        wrap(addend, mayHaveAggregate ? "pg_numeric" : "pg_addend");
    }

    /** PostgreSQL's parts of a time are not integers, and its seconds have a fraction. */
    private void typeDatePart(ObjectNode call) {
        if (Trees.literal(call.at("/children/0")).orElse("").matches("(?i)ms|msecs?|milliseconds?")) {
            call.withArrayProperty("children").set(0, duck.parseExpression("'microsecond'"));
            wrap(call, "pg_milliseconds");
            return;
        }
        boolean isSeconds =
                Trees.literal(call.path("children").path(0)).orElse("").matches("(?i)s|secs?|seconds?");
        if (isSeconds) call.withArrayProperty("children").set(0, duck.parseExpression("'microsecond'"));
        wrap(call, isSeconds ? "pg_seconds" : "pg_float8");
    }

    /** Gives now() and its synonyms one value, also in the conditions that narrow a scan. */
    public void fixClock(ObjectNode query, long nowMillis) {
        String now = "make_timestamptz(" + 1000 * nowMillis + ")";
        for (ObjectNode clock : Trees.all(query, node -> !clockType(node).isEmpty())) {
            int digits = clock.at("/children/0/value/value").asInt(TimeText.PRECISION);
            String value = "CAST(" + now + " AS " + clockType(clock) + ")";
            Trees.replace(clock, duck.parseExpression(TimeText.withPrecision(value, clockType(clock), digits)));
        }
    }

    public static boolean usesClock(ObjectNode query) {
        return Trees.any(query, node -> !clockType(node).isEmpty());
    }

    private static String clockType(JsonNode node) {
        boolean isBare =
                Trees.columnPath(node).size() == 1 && !Trees.columnName(node).equals("now");
        return CLOCKS.getOrDefault(isBare ? Trees.columnName(node) : Trees.functionName(node), "");
    }

    private void wrap(ObjectNode expression, String function) {
        wrap(duck, expression, function);
    }

    /** Makes the expression the argument of a call. Its parts are not copied, since the planner knows tables by their identity. */
    public static void wrap(DuckSession duck, ObjectNode expression, String function) {
        ObjectNode call = duck.parseExpression(function + "(1)");
        call.putArray("children").addObject().<ObjectNode>setAll(expression).put("alias", "");
        call.put("alias", expression.path("alias").asText());
        expression.removeAll().setAll(call);
    }

    /** As {@link #wrap(DuckSession, ObjectNode, String)}, with a second argument in SQL. */
    public static void wrap(DuckSession duck, ObjectNode expression, String function, String argument) {
        wrap(duck, expression, function);
        expression.withArrayProperty("children").add(duck.parseExpression(argument));
    }

    private void constant(ObjectNode expression, String text, String type) {
        Trees.replace(
                expression,
                duck.parseExpression("CAST(" + Lexer.quoteString(text) + " AS VARCHAR)")
                        .put(Trees.TYPE_NOTE, type));
    }
}
