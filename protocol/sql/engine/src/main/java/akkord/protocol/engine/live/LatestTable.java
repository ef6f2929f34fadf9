package akkord.protocol.engine.live;

import akkord.protocol.engine.duckdb.DuckSession;
import akkord.protocol.engine.link.SessionLink;
import akkord.protocol.engine.live.ErrorsTopic.Position;
import akkord.protocol.engine.topic.BadValue;
import akkord.protocol.engine.topic.Problems;
import akkord.protocol.engine.topic.ReadRange;
import akkord.protocol.engine.topic.TopicSnapshot;
import akkord.protocol.engine.topic.TopicTable;
import akkord.protocol.grpc.v1.FetchedRecord;
import akkord.protocol.grpc.v1.PartitionRecords;
import com.google.protobuf.ByteString;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/** The latest value of each key of a topic, in a temporary table that follows the topic. */
final class LatestTable {
    private static final Set<String> ORDERING = Set.of("_partition", "_offset", "_timestamp", "_key", "__tombstone");

    /** Changes are applied at the end of the topic, or when there are so many. */
    private static final long CHANGES_MAX = 4_000_000;

    private final DuckSession duck;
    private final TopicSnapshot topic;
    private final String name;
    private final String changes;
    private final Feed feed;
    private final BatchTable batch;
    private final boolean isJoined;

    /** Of a joined table: the keys whose latest record has a bad value. */
    private final Map<ByteString, BadValue> badKeys = new LinkedHashMap<>();

    private Optional<String> probe = Optional.empty();
    private List<Long> starts = List.of();
    private long unapplied;
    private long deleted;
    private long caughtUpMillis = System.currentTimeMillis();
    private boolean isLoaded;

    LatestTable(
            DuckSession duck,
            SessionLink link,
            TopicSnapshot topic,
            String name,
            Predicate<String> used,
            boolean isJoined) {
        this.isJoined = isJoined;
        this.duck = duck;
        this.topic = topic;
        this.name = name;
        changes = name + "_changes";
        feed = new Feed(
                link,
                topic.name(),
                topic.id(),
                topic.spans().stream().map(ReadRange.Span::from).toList());
        batch = new BatchTable(duck, topic, topic.table(), name + "_batch", used.or(ORDERING::contains), rows -> rows);
        clear();
    }

    String select() {
        return "SELECT * FROM " + name;
    }

    /** For the rows of the present batch. */
    String selectBatch() {
        return "SELECT * EXCLUDE (__tombstone) FROM " + batch.name() + " WHERE NOT __tombstone";
    }

    /** @param query over {@link #selectBatch}; a record for which it fails counts as a tombstone */
    void checkWith(Optional<String> query) {
        probe = query;
    }

    TopicSnapshot topic() {
        return topic;
    }

    Feed feed() {
        return feed;
    }

    /** Reads all that is committed now, and waits for leaders if it must. Returns whether the table may have changed. */
    boolean catchUp(ResultTable result, Problems counts, ResultTable.Culprits skipped) {
        long started = System.currentTimeMillis();
        while (!feed.refresh()) continue;
        boolean hasChanged = !isLoaded;
        boolean hasGaps = false;
        for (List<Long> ends = feed.ends(); !feed.hasReached(ends); hasChanged = true) {
            long before = feed.offsetsRead();
            List<PartitionRecords> records = feed.nextBelow(ends);
            hasGaps |= feed.offsetsRead() - before
                    > records.stream()
                            .mapToLong(PartitionRecords::getRecordsCount)
                            .sum();
            if (!records.isEmpty())
                result.bisect(records, part -> counts.addAll(add(part, skipped)), (partition, record, reason) -> {
                    skipped.found(partition, record, reason);
                    add(
                            List.of(PartitionRecords.newBuilder()
                                    .setPartition(partition)
                                    .addRecords(record.toBuilder().clearValue())
                                    .build()),
                            (same, tombstone, again) -> {});
                });
            if (unapplied > CHANGES_MAX) apply();
        }
        feed.takeSkipped(skipped);
        boolean mayLackTombstones = feed.takeDeleted() + feed.takeTruncated() > 0
                || (hasGaps && System.currentTimeMillis() - caughtUpMillis > topic.deleteRetentionMillis());
        caughtUpMillis = started;
        if (isLoaded && mayLackTombstones) {
            clear();
            feed.rewindToStart();
            return catchUp(result, counts, skipped);
        }
        // Each record that is joined meanwhile could get a wrong result, which nothing would correct.
        for (BadValue bad : badKeys.values())
            if (bad.offset() >= feed.starts().get(bad.partition()))
                throw bad.kind()
                        .failure(bad.message(topic.name())
                                + ", and the query joins it: write its key again with a valid value");
        isLoaded = true;
        if (unapplied > 0) apply();
        return dropDeletedRecords() || hasChanged;
    }

    /** Removes the rows whose records are now before the log's start, and returns whether there were any. */
    private boolean dropDeletedRecords() {
        if (feed.starts().equals(starts)) return false;
        starts = feed.starts();
        long rows =
                duck.execute("DELETE FROM " + name + " WHERE _offset < list_extract(" + starts + ", _partition + 1)");
        deleted += rows;
        return rows > 0;
    }

    /** A record with a bad value deletes its key's row, since the earlier value no longer holds. */
    private Problems add(List<PartitionRecords> records, ResultTable.Culprits skipped) {
        Problems misfits = batch.load(records);
        Map<Position, List<BadValue>> bad = batch.badValues();
        if (!bad.isEmpty())
            misfits = batch.load(records.stream()
                    .map(part -> part.toBuilder()
                            .clearRecords()
                            .addAllRecords(part.getRecordsList().stream()
                                    .map(record -> bad.containsKey(
                                                    new Position(part.getPartition(), record.getOffset()))
                                            ? record.toBuilder().clearValue().build()
                                            : record)
                                    .toList())
                            .build())
                    .toList());
        probe.ifPresent(query -> duck.execute("CREATE OR REPLACE TEMP TABLE __probe AS " + query));
        unapplied += duck.execute("INSERT INTO " + changes + " FROM " + batch.name());
        if (!bad.isEmpty() || !badKeys.isEmpty())
            for (PartitionRecords part : records)
                for (FetchedRecord record : part.getRecordsList()) {
                    if (!record.hasKey()) continue;
                    List<BadValue> values = bad.get(new Position(part.getPartition(), record.getOffset()));
                    if (values == null) badKeys.remove(record.getKey());
                    else if (isJoined) badKeys.put(record.getKey(), values.get(0));
                    else
                        skipped.found(
                                part.getPartition(),
                                record,
                                "it has " + values.get(0).fault());
                }
        return misfits;
    }

    /** Most keys of a compacted topic occur once, and need no sorting. */
    private void apply() {
        deleted += duck.execute("DELETE FROM " + name + " WHERE _key IN (SELECT _key FROM " + changes + ")");
        duck.execute("CREATE OR REPLACE TEMP TABLE __repeated AS SELECT _key FROM " + changes
                + " GROUP BY 1 HAVING count(*) > 1");
        duck.execute("INSERT INTO " + name + " SELECT * EXCLUDE (__tombstone) FROM " + changes
                + " ANTI JOIN __repeated USING (_key) WHERE _key IS NOT NULL AND NOT __tombstone UNION ALL ("
                + TopicTable.latest("FROM " + changes + " SEMI JOIN __repeated USING (_key)") + ")");
        clearChanges();
        deleted = duck.reclaim(name, deleted);
    }

    private void clear() {
        isLoaded = false;
        badKeys.clear();
        clearChanges();
        duck.execute("CREATE OR REPLACE TEMP TABLE " + name + " AS SELECT * EXCLUDE (__tombstone) FROM " + changes);
    }

    private void clearChanges() {
        duck.execute("CREATE OR REPLACE TEMP TABLE " + changes + " AS FROM " + batch.name() + " LIMIT 0");
        unapplied = 0;
    }
}
