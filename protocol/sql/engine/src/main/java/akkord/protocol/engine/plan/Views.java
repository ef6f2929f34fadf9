package akkord.protocol.engine.plan;

import akkord.protocol.engine.duckdb.DuckSession;
import akkord.protocol.engine.topic.TopicSnapshot;
import akkord.protocol.grpc.engine.LiveCheckpoint;
import akkord.protocol.sql.SqlFailure;
import akkord.protocol.sql.SqlState;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Stream;

/** Replaces the views in a statement by their queries, which are then read with the rights of the statement's user. */
final class Views {

    private static final int USES_MAX = 200;

    private final DuckSession duck;
    private final Function<String, TopicSnapshot> topics;
    private final Function<String, ObjectNode> parser;
    /** Whether the statement is a named live query that keeps the views of its creation. */
    private final boolean isFixed;

    private final Map<String, String> texts;
    private int uses;

    Views(
            DuckSession duck,
            Function<String, TopicSnapshot> topics,
            Function<String, ObjectNode> parser,
            LiveCheckpoint stored) {
        this.duck = duck;
        this.topics = topics;
        this.parser = parser;
        isFixed = !stored.getTopicId().isEmpty();
        texts = new HashMap<>(stored.getViewsMap());
    }

    /** Returns the queries of the views that were replaced, by their names. */
    Map<String, String> texts() {
        return texts;
    }

    /** Rewrites the query and returns it. @param view the view that the query defines; empty for other queries */
    ObjectNode expand(ObjectNode query, String view) {
        uses = 0;
        return expand(query, view.isEmpty() ? List.of() : List.of(view));
    }

    private ObjectNode expand(ObjectNode query, List<String> enclosing) {
        for (TableReference table : TableReference.in(query)) {
            if (table.isCatalog() && enclosing.isEmpty()) continue;
            if (table.isCatalog())
                throw new SqlFailure(SqlState.FEATURE_NOT_SUPPORTED, "a view cannot read the catalogue");
            if (enclosing.contains(table.name()))
                throw new SqlFailure(
                        SqlState.INVALID_OBJECT_DEFINITION, "the view \"" + table.name() + "\" refers to itself");
            String text = isFixed
                    ? texts.getOrDefault(table.name(), "")
                    : topics.apply(table.name()).view();
            if (!text.isEmpty()) replace(table, text, enclosing);
            else if (!enclosing.isEmpty()) table.qualify(duck);
        }
        return query;
    }

    private void replace(TableReference view, String text, List<String> enclosing) {
        if (view.isWindow() || view.isLatest())
            throw new SqlFailure(
                            SqlState.WRONG_OBJECT_TYPE,
                            "\"" + view.name() + "\" is a view, but windows and latest take a topic")
                    .withHint("Put the window or latest into the view's query.");
        if (++uses > USES_MAX)
            throw new SqlFailure(
                    SqlState.PROGRAM_LIMIT_EXCEEDED, "the statement uses views more than " + USES_MAX + " times");
        texts.put(view.name(), text);
        view.replace(
                duck,
                expand(
                        parser.apply(text),
                        Stream.concat(enclosing.stream(), Stream.of(view.name()))
                                .toList()));
    }
}
