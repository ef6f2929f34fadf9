package akkord.protocol.engine.duckdb;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.core.json.JsonReadFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Predicate;

/** Reads and edits DuckDB's syntax tree, in the form that {@code json_serialize_sql} gives it. */
public final class Trees {

    /** DuckDB limits the depth of expressions itself. */
    private static final JsonFactory JSON = JsonFactory.builder()
            .enable(JsonReadFeature.ALLOW_NON_NUMERIC_NUMBERS)
            .streamReadConstraints(StreamReadConstraints.builder()
                    .maxNestingDepth(Integer.MAX_VALUE)
                    .build())
            .build();

    private static final JsonNodeFactory NODES = JsonNodeFactory.instance;

    /** Begins the names of the properties that the rewrites add for each other. DuckDB does not get them. */
    public static final String NOTE = "note_";
    /** PostgreSQL's type of an expression, where DuckDB's does not show it. */
    public static final String TYPE_NOTE = NOTE + "type";

    private Trees() {}

    public static ObjectNode object() {
        return NODES.objectNode();
    }

    /** Without an ObjectMapper, whose start would take a tenth of the first statement's time. */
    public static JsonNode read(String json) {
        try (JsonParser parser = JSON.createParser(json)) {
            parser.nextToken();
            return read(parser);
        } catch (IOException malformed) {
            throw new IllegalArgumentException(malformed);
        }
    }

    private static JsonNode read(JsonParser parser) throws IOException {
        if (parser.hasToken(JsonToken.START_OBJECT)) {
            ObjectNode object = object();
            for (String name = parser.nextFieldName(); name != null; name = parser.nextFieldName()) {
                parser.nextToken();
                object.set(name, read(parser));
            }
            return object;
        }
        if (parser.hasToken(JsonToken.START_ARRAY)) {
            ArrayNode array = NODES.arrayNode();
            while (parser.nextToken() != JsonToken.END_ARRAY) array.add(read(parser));
            return array;
        }
        if (parser.hasToken(JsonToken.VALUE_STRING)) return NODES.textNode(parser.getText());
        if (parser.hasToken(JsonToken.VALUE_NUMBER_INT)) return NODES.numberNode(parser.getBigIntegerValue());
        if (parser.hasToken(JsonToken.VALUE_NUMBER_FLOAT)) return NODES.numberNode(parser.getDoubleValue());
        if (parser.hasToken(JsonToken.VALUE_TRUE) || parser.hasToken(JsonToken.VALUE_FALSE))
            return NODES.booleanNode(parser.getBooleanValue());
        return NODES.nullNode();
    }

    static String write(JsonNode tree) {
        StringBuilder json = new StringBuilder();
        write(tree, json);
        return json.toString();
    }

    private static void write(JsonNode node, StringBuilder json) {
        if (node.isTextual()) {
            com.fasterxml.jackson.core.io.JsonStringEncoder.getInstance()
                    .quoteAsString(node.textValue(), json.append('"'));
            json.append('"');
        } else if (node.isObject()) {
            String separator = "";
            json.append('{');
            for (var field : node.properties()) {
                if (field.getKey().startsWith(NOTE)) continue;
                write(
                        field.getValue(),
                        json.append(separator)
                                .append('"')
                                .append(field.getKey())
                                .append("\":"));
                separator = ",";
            }
            json.append('}');
        } else if (node.isArray()) {
            json.append('[');
            for (int i = 0; i < node.size(); i++) write(node.get(i), json.append(i == 0 ? "" : ","));
            json.append(']');
        } else json.append(node.asText());
    }

    /** The kind of a query node, table reference, modifier or operator. */
    public static String type(JsonNode node) {
        return node.path("type").asText();
    }

    /** @param expressionClass such as FUNCTION, WINDOW, COLUMN_REF, CONSTANT, CAST, STAR or SUBQUERY */
    public static boolean is(JsonNode node, String expressionClass) {
        return node.path("class").asText().equals(expressionClass);
    }

    public static boolean isQuery(JsonNode node) {
        return node.has("cte_map");
    }

    public static boolean isTable(JsonNode node) {
        return node.has("sample") && node.has("alias");
    }

    /** In lower case; empty if the node is no call. */
    public static String functionName(JsonNode node) {
        return node.path("function_name").asText().toLowerCase(Locale.ROOT);
    }

    /** Returns the name of a call's function, or the {@link #type} of another expression. */
    public static String operation(JsonNode node) {
        return node.has("function_name") ? functionName(node) : type(node);
    }

    /** The parts of a column reference; empty if the node is none. */
    public static List<String> columnPath(JsonNode node) {
        List<String> path = new ArrayList<>();
        if (is(node, "COLUMN_REF")) node.path("column_names").forEach(part -> path.add(part.asText()));
        return path;
    }

    /** The last part of a column reference, in lower case; empty if the node is none. */
    public static String columnName(JsonNode node) {
        List<String> path = columnPath(node);
        return path.isEmpty() ? "" : path.get(path.size() - 1).toLowerCase(Locale.ROOT);
    }

    /** Adds the strings at any depth, in their order. */
    public static void texts(JsonNode node, List<String> found) {
        if (node.isTextual()) found.add(node.asText());
        for (JsonNode child : node) texts(child, found);
    }

    /** The text of a string or integer literal. */
    public static Optional<String> literal(JsonNode node) {
        JsonNode value = node.path("value").path("value");
        boolean isDecimal = node.path("value").path("type").path("id").asText().equals("DECIMAL");
        return is(node, "CONSTANT") && !isDecimal && (value.isTextual() || value.isIntegralNumber())
                ? Optional.of(value.asText())
                : Optional.empty();
    }

    /** The queries that a set operation combines. */
    public static List<ObjectNode> branches(JsonNode query) {
        List<ObjectNode> branches = new ArrayList<>();
        query.path("children").forEach(child -> branches.add((ObjectNode) child));
        for (String side : List.of("left", "right"))
            if (query.path(side) instanceof ObjectNode branch) branches.add(branch);
        return branches;
    }

    /** The operands of nested ANDs; none if there is no condition. */
    public static List<JsonNode> conjuncts(JsonNode condition) {
        if (!condition.isObject()) return List.of();
        if (!type(condition).equals("CONJUNCTION_AND")) return List.of(condition);
        List<JsonNode> all = new ArrayList<>();
        condition.path("children").forEach(child -> all.addAll(conjuncts(child)));
        return all;
    }

    /** The matching objects at any depth, the root included; children before their parents. */
    public static List<ObjectNode> all(JsonNode root, Predicate<JsonNode> wanted) {
        List<ObjectNode> found = new ArrayList<>();
        collect(root, wanted, found);
        return found;
    }

    public static boolean any(JsonNode root, Predicate<JsonNode> wanted) {
        return !all(root, wanted).isEmpty();
    }

    private static void collect(JsonNode node, Predicate<JsonNode> wanted, List<ObjectNode> found) {
        for (JsonNode child : node) collect(child, wanted, found);
        if (node instanceof ObjectNode object && wanted.test(node)) found.add(object);
    }

    /** Whether two expressions differ only in their aliases, their places in the text, and in whether columns name their tables. */
    public static boolean isSame(JsonNode a, JsonNode b) {
        if (is(a, "COLUMN_REF"))
            return columnName(a).equals(columnName(b))
                    && (columnPath(a).size() != columnPath(b).size()
                            || columnPath(a)
                                    .get(0)
                                    .equalsIgnoreCase(columnPath(b).get(0)));
        if (!a.isContainerNode() || !b.isContainerNode() || (a.isArray() && a.size() != b.size())) return a.equals(b);
        for (int i = 0; a.isArray() && i < a.size(); i++) if (!isSame(a.path(i), b.path(i))) return false;
        return b.properties().stream().allMatch(part -> !isSignificant(part.getKey()) || a.has(part.getKey()))
                && a.properties().stream()
                        .allMatch(part ->
                                !isSignificant(part.getKey()) || isSame(part.getValue(), b.path(part.getKey())));
    }

    /** Whether a property is part of an expression's meaning. */
    public static boolean isSignificant(String property) {
        return !property.equals("alias") && !property.startsWith("query_location") && !property.startsWith(NOTE);
    }

    /** Returns the name of a cast's type, as it is written if the parser does not know it. */
    public static String typeName(JsonNode type) {
        return type.at("/type_info/expr/type_name").asText(type.path("id").asText());
    }

    /** Copies an expression. The copy shares the tables of its subqueries, since the planner knows tables by their identity. */
    public static JsonNode copy(JsonNode node) {
        if (!node.isContainerNode() || isTable(node)) return node;
        if (node.isArray()) {
            ArrayNode array = NODES.arrayNode();
            node.forEach(child -> array.add(copy(child)));
            return array;
        }
        ObjectNode object = object();
        for (var field : node.properties()) object.set(field.getKey(), copy(field.getValue()));
        return object;
    }

    /** Returns the arguments of a call or an operator, or the results of a CASE with its ELSE first. */
    public static List<JsonNode> operands(JsonNode node) {
        List<JsonNode> operands = new ArrayList<>();
        node.path("children").forEach(operands::add);
        for (String name : List.of("left", "right", "input", "lower", "upper", "else_expr", "default_expr"))
            if (node.hasNonNull(name)) operands.add(node.get(name));
        node.path("case_checks").forEach(check -> operands.add(check.path("then_expr")));
        return operands;
    }

    /** Whether the node is a quoted literal, also in a bound plan. */
    public static boolean isString(JsonNode node) {
        return node.path("value").path("value").isTextual();
    }

    /** Gives the statement a notice, if the expression stays in it. */
    public static void addNotice(ObjectNode expression, String message) {
        expression.put(NOTE + "notice", message);
    }

    public static List<String> notices(JsonNode query) {
        return query.findValuesAsText(NOTE + "notice").stream().distinct().toList();
    }

    /** As {@link #replace}, without a copy, since the planner knows tables by their identity. */
    public static void move(ObjectNode replacement, ObjectNode expression) {
        replacement.put("alias", expression.path("alias").asText());
        expression.removeAll().setAll(replacement);
    }

    /** Turns an expression into another, and keeps its alias. */
    public static void replace(ObjectNode expression, ObjectNode replacement) {
        String alias = expression.path("alias").asText();
        ObjectNode copy = replacement.deepCopy();
        expression.removeAll().setAll(copy);
        expression.put("alias", alias);
    }
}
