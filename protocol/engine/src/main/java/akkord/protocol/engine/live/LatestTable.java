package akkord.protocol.engine.live;

import akkord.protocol.engine.duckdb.DuckSession;
import akkord.protocol.engine.link.SessionLink;
import akkord.protocol.engine.topic.Problems;
import akkord.protocol.engine.topic.ReadRange;
import akkord.protocol.engine.topic.TopicSnapshot;
import akkord.protocol.engine.topic.TopicTable;
import akkord.protocol.grpc.v1.PartitionRecords;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;

/** The latest value of each key of a topic, in a temporary table that follows the topic. */
final class LatestTable {

    private static final Set<String> ORDERING = Set.of("_partition", "_offset", "_timestamp", "_key", "__tombstone");

    /** DuckDB does not free deleted rows of a temporary table, so the table is copied after so many. */
    private static final long DELETED_MAX = 100_000;

    private final DuckSession duck;
    private final String name;
    private final Feed feed;
    private final BatchTable changes;
    private final String load;
    private boolean isLoaded;
    private long deleted;

    LatestTable(DuckSession duck, SessionLink link, TopicSnapshot topic, String name, Predicate<String> used) {
        this.duck = duck;
        this.name = name;
        TopicTable table = topic.table(ReadRange.ALL);
        Predicate<String> columns = used.or(ORDERING::contains);
        feed = new Feed(
                link,
                topic.name(),
                topic.id(),
                topic.spans().stream().map(ReadRange.Span::below).toList());
        changes = new BatchTable(duck, topic, table, name + "_changes", columns, rows -> rows);
        load = "INSERT INTO " + name + " "
                + TopicTable.latest(table.select(duck.register(topic.rows(table, ReadRange.ALL)), columns));
        duck.execute("CREATE OR REPLACE TEMP TABLE " + name + " AS " + TopicTable.latest("FROM " + changes.name()));
    }

    String select() {
        return "SELECT * FROM " + name;
    }

    /** Reads all that is committed now, and waits for leaders if it must. */
    void catchUp(Consumer<Problems> report) {
        if (!isLoaded) duck.execute(load);
        isLoaded = true;
        while (!feed.refresh()) continue;
        for (List<Long> ends = feed.ends(); !feed.hasReached(ends); ) {
            List<PartitionRecords> batch = feed.nextBelow(ends);
            if (batch.isEmpty()) continue;
            report.accept(changes.load(batch));
            deleted += duck.execute("DELETE FROM " + name + " WHERE _key IN (SELECT _key FROM " + changes.name() + ")");
            duck.execute("INSERT INTO " + name + " " + TopicTable.latest("FROM " + changes.name()));
            if (deleted < DELETED_MAX) continue;
            duck.execute("CREATE OR REPLACE TEMP TABLE " + name + " AS FROM " + name);
            deleted = 0;
        }
    }
}
