package akkord.protocol.services.sql.live;

import akkord.protocol.domain.TopicPartition;
import akkord.protocol.grpc.engine.LiveCheckpoint;
import akkord.protocol.grpc.engine.LiveDefinition;
import akkord.protocol.grpc.engine.LiveStatus;
import akkord.protocol.grpc.v1.SqlColumn;
import akkord.protocol.grpc.v1.SqlColumns;
import akkord.protocol.grpc.v1.SqlNotice;
import akkord.protocol.grpc.v1.SqlRow;
import akkord.protocol.grpc.v1.SqlRows;
import akkord.protocol.grpc.v1.SqlValue;
import akkord.protocol.metadata.TopicImage;
import akkord.protocol.services.client.TopicCalls;
import akkord.protocol.sql.Lexer;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** The result of {@code SHOW LIVE QUERIES} and {@code DESCRIBE LIVE QUERY}. Its methods block. */
record LiveListing(LiveContext context, LiveStore store, LiveChanges rights) {

    private static final List<String> BRIEF = List.of(
            "name text",
            "state text",
            "node int4",
            "source text",
            "target text",
            "lag int8",
            "written int8",
            "late int8",
            "unreadable int8",
            "error text");
    private static final List<String> DETAILS = List.of(
            "closed_until timestamptz",
            "lateness_ms int8",
            "idle_ms int8",
            "owner text",
            "query text",
            "errors_topic text",
            "retriable int8");

    static SqlColumns columns(LiveStatement.Show show) {
        List<String> all = new ArrayList<>(BRIEF);
        if (show.name().isPresent()) all.addAll(DETAILS);
        SqlColumns.Builder columns = SqlColumns.newBuilder();
        for (String column : all) {
            int space = column.indexOf(' ');
            columns.addColumns(
                    SqlColumn.newBuilder().setName(column.substring(0, space)).setType(column.substring(space + 1)));
        }
        return columns.build();
    }

    /** @param notices takes a warning for each query that has left records out */
    SqlRows rows(LiveStatement.Show show, Consumer<SqlNotice> notices) throws InterruptedException {
        Map<String, LiveDefinition> definitions = store.definitions();
        show.name().ifPresent(name -> rights.find(name, definitions));
        Map<String, LiveStatus> statuses = store.statuses(false);
        SqlRows.Builder rows = SqlRows.newBuilder();
        for (Map.Entry<String, LiveDefinition> query : definitions.entrySet()) {
            if (!rights.mayManage(query.getValue())
                    || !show.name().orElse(query.getKey()).equals(query.getKey())) continue;
            Optional<LiveStatus> status = Optional.ofNullable(statuses.get(query.getKey()))
                    .filter(own -> own.getId().equals(query.getValue().getId()));
            status.ifPresent(own -> warn(query.getKey(), query.getValue(), own.getCheckpoint(), notices));
            SqlRow.Builder row = SqlRow.newBuilder();
            for (Object value : values(query.getKey(), query.getValue(), status)
                    .subList(0, columns(show).getColumnsCount()))
                row.addValues(
                        value == null
                                ? SqlValue.newBuilder()
                                : SqlValue.newBuilder().setText(value.toString()));
            rows.addRows(row);
        }
        return rows.build();
    }

    private Optional<String> existingErrorsTopic(String name, LiveDefinition definition) {
        return context.metadata()
                .image()
                .topic(new LiveTopics(context).errorsTopic(name, definition))
                .map(TopicImage::name);
    }

    /** Returns how many records of the topic for errors wait for RETRY. */
    static long retriable(LiveCheckpoint at) {
        return Math.max(0, at.getKeptRecords() - at.getRetriedRecords());
    }

    private void warn(String name, LiveDefinition definition, LiveCheckpoint at, Consumer<SqlNotice> notices) {
        String query = "the live query \"" + name + "\"";
        if (retriable(at) > 0)
            existingErrorsTopic(name, definition)
                    .ifPresent(topic -> notices.accept(SqlNotice.newBuilder()
                            .setRecords(retriable(at))
                            .setMessage(
                                    query + " keeps " + retriable(at) + (retriable(at) == 1 ? " record" : " records")
                                            + " that it could not use; to see them: SELECT _headers->>'akkord-error', _value FROM "
                                            + Lexer.quoteName(topic) + "; to feed them in again: RETRY LIVE QUERY "
                                            + Lexer.quoteName(name))
                            .build()));
        if (late(at) > 0)
            notices.accept(SqlNotice.newBuilder()
                    .setRecords(late(at))
                    .setMessage(query + " has left " + late(at)
                            + " late records out of their windows; to wait longer: ALTER LIVE QUERY "
                            + Lexer.quoteName(name) + " WITH (lateness = '1 minute')")
                    .build());
        if (!at.getLastNotice().isEmpty())
            notices.accept(SqlNotice.newBuilder()
                    .setMessage(query + " last reported: " + at.getLastNotice())
                    .build());
    }

    static long late(LiveCheckpoint at) {
        return at.getLate()
                + at.getMoreSourcesList().stream()
                        .mapToLong(LiveCheckpoint::getLate)
                        .sum();
    }

    private List<@Nullable Object> values(String name, LiveDefinition definition, Optional<LiveStatus> status)
            throws InterruptedException {
        LiveCheckpoint at = status.map(LiveStatus::getCheckpoint).orElse(definition.getStart());
        Optional<String> error = status.map(LiveStatus::getError).filter(text -> !text.isEmpty());
        String closed = Instant.ofEpochMilli(at.getClosedMicros() / 1000)
                .toString()
                .replace('T', ' ')
                .replace("Z", "+00");
        return Arrays.asList(
                name,
                definition.getPaused()
                        ? "paused"
                        : status.isEmpty() ? "starting" : error.isPresent() ? "retrying" : "running",
                definition.getPaused() ? null : status.map(LiveStatus::getNode).orElse(null),
                at.getTopic(),
                definition.getOutputTopic(),
                lag(context, at),
                at.getRows(),
                late(at),
                at.getUnreadable(),
                OldDialect.isUsedBy(definition) ? OldDialect.reasonForPause(name) : error.orElse(null),
                at.getClosedMicros() == 0 ? null : closed,
                definition.getOptions().getLatenessMs(),
                definition.getOptions().getIdleMs(),
                definition.getOwner(),
                definition.getSelect(),
                existingErrorsTopic(name, definition).orElse(null),
                retriable(at));
    }

    /** In offsets. Null if the topic is gone or a partition has no leader. */
    static @Nullable Long lag(LiveContext context, LiveCheckpoint at) throws InterruptedException {
        Optional<TopicImage> topic = context.metadata()
                .image()
                .topic(at.getTopic())
                .filter(same -> same.id().toString().equals(at.getTopicId()));
        if (topic.isEmpty()) return null;
        List<TopicPartition> partitions = IntStream.range(
                        0, topic.get().partitions().size())
                .mapToObj(number -> new TopicPartition(at.getTopic(), number))
                .toList();
        Map<TopicPartition, TopicCalls.Bounds> bounds =
                LiveStore.await(new TopicCalls(context.own()).bounds(partitions));
        if (bounds.size() < partitions.size()) return null;
        long lag = 0;
        for (Map.Entry<TopicPartition, TopicCalls.Bounds> log : bounds.entrySet()) {
            int partition = log.getKey().partition();
            long read = Math.max(
                    log.getValue().start(), partition < at.getReadBelowCount() ? at.getReadBelow(partition) : 0);
            lag += Math.max(0, log.getValue().end() - read);
        }
        for (LiveCheckpoint source : at.getMoreSourcesList()) {
            Long more = lag(context, source);
            if (more == null) return null;
            lag += more;
        }
        return lag;
    }
}
