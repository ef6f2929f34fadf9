package akkord.protocol.engine.plan;

import akkord.protocol.engine.duckdb.DuckSession;
import akkord.protocol.engine.duckdb.Trees;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.common.collect.HashMultimap;
import com.google.common.collect.SetMultimap;
import java.util.IdentityHashMap;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Pattern;

/**
 * Gets the types of operands from DuckDB where the syntax does not show them. The rewrites first run without them, and their questions are
 * collected. A copy of the query, in which each such operand is the field of a row, is then bound, and the rewrites run again if an answer matters.
 */
final class OperandTypes {
    /** Ends the first attempt to bind a query. */
    static final class Found extends RuntimeException {
        private static final long serialVersionUID = 1L;

        Found() {
            super(null, null, false, false);
        }
    }

    private static final String KEY_NOTE = Trees.NOTE + "operand";
    private static final Pattern NOT_ASKED = Pattern.compile("CONSTANT|PARAMETER|STAR|LAMBDA");
    private static final long MULTIPLIER = 0x9e3779b97f4a7c15L;

    private final DuckSession duck;
    /** Hashes of the expressions as they were written, which are the same in both attempts and for a repetition in GROUP BY. */
    private final Map<JsonNode, Long> keys = new IdentityHashMap<>();

    private final SetMultimap<String, Predicate<JsonNode>> questions = HashMultimap.create();
    private final SetMultimap<String, JsonNode> answers = HashMultimap.create();
    private ObjectNode query = Trees.object();
    private boolean isAsked;
    private boolean isBound;

    OperandTypes(DuckSession duck) {
        this.duck = duck;
    }

    /** Begins an attempt, before any rewrite. */
    void begin(ObjectNode newQuery) {
        query = newQuery;
        keys.clear();
        questions.clear();
        hash(query, 0, false);
    }

    private long hash(JsonNode node, long outerScope, boolean isOuterGrouped) {
        if (!node.isContainerNode()) return node.asText().hashCode();
        boolean isSelect = node.has("from_table");
        long scope = isSelect ? hash(node.path("from_table"), outerScope, false) : outerScope;
        boolean isGrouped = isSelect ? !node.path("group_expressions").isEmpty() : isOuterGrouped;
        long hash = scope;
        // GROUP BY may name a column with its table, and the select list without.
        if (isGrouped && Trees.is(node, "COLUMN_REF"))
            hash = mix(hash, Trees.columnName(node).hashCode());
        else if (node.isArray()) for (JsonNode child : node) hash = mix(hash, hash(child, scope, isGrouped));
        else
            for (var part : node.properties())
                if (Trees.isSignificant(part.getKey()) && !part.getKey().equals("from_table"))
                    hash = mix(hash, hash(part.getValue(), scope, isGrouped));
        if (node.has("class")) keys.put(node, hash);
        return hash;
    }

    private static long mix(long hash, long part) {
        return (Long.rotateLeft(hash, 23) + part + 1) * MULTIPLIER;
    }

    /** Returns the operand's type as in a bound plan if it is known and matters, and otherwise a missing node. */
    JsonNode of(JsonNode operand, Predicate<JsonNode> matters) {
        Long hash = keys.get(operand);
        if (hash == null || NOT_ASKED.matcher(operand.path("class").asText()).matches())
            return MissingNode.getInstance();
        String key = "__type_" + Long.toHexString(hash);
        // A note stays with the operand when a rewrite wraps or copies it.
        ((ObjectNode) operand).put(KEY_NOTE, key);
        questions.put(key, matters);
        return answer(key, matters);
    }

    private JsonNode answer(String key, Predicate<JsonNode> matters) {
        Set<JsonNode> types = answers.get(key);
        return types.stream()
                .filter(type -> types.size() == 1 && matters.test(type))
                .findAny()
                .orElse(MissingNode.getInstance());
    }

    /**
     * Asks DuckDB, once the query's tables are replaced. Returns whether every question has an answer.
     *
     * @throws Found if the query must be bound again
     */
    boolean find() {
        if (!isAsked && !questions.isEmpty()) {
            isAsked = true;
            isBound = readAnswers(duck.print(marked()));
            // DuckDB computes a constant operand while it binds, and drops its marker.
            for (ObjectNode operand : Trees.all(query, node -> node.has(KEY_NOTE))) {
                String key = operand.path(KEY_NOTE).asText();
                if (!answers.containsKey(key)
                        && !Trees.any(operand, part -> Trees.is(part, "COLUMN_REF") || Trees.isQuery(part)))
                    readAnswers("SELECT struct_pack(" + key + " := " + duck.printExpression(operand) + ")");
            }
            if (questions.entries().stream()
                    .anyMatch(each -> !answer(each.getKey(), each.getValue()).isMissingNode())) throw new Found();
        }
        // An operand that is never computed is not in the plan.
        return questions.isEmpty()
                || (isBound && answers.size() == answers.keySet().size());
    }

    /** Returns whether DuckDB has given a plan. */
    private boolean readAnswers(String sql) {
        JsonNode plan = duck.boundPlan(sql);
        for (JsonNode field :
                Trees.all(plan, node -> questions.containsKey(node.path("first").asText())))
            answers.put(field.path("first").asText(), field.path("second"));
        return !plan.path("error").asBoolean();
    }

    private ObjectNode marked() {
        ObjectNode copy = query.deepCopy();
        for (ObjectNode operand : Trees.all(copy, node -> node.has(KEY_NOTE))) {
            String key = operand.path(KEY_NOTE).asText();
            ObjectNode marker = duck.parseExpression("struct_extract_at(struct_pack(k := 1), 1)");
            marker.put("alias", operand.path("alias").asText());
            ((ObjectNode) marker.at("/children/0/children/0")).removeAll().setAll(operand.put("alias", key));
            operand.removeAll().setAll(marker);
        }
        return copy;
    }
}
