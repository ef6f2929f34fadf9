package akkord.protocol.engine.live;

import akkord.protocol.engine.dialect.TreeDialect;
import akkord.protocol.engine.duckdb.DuckSession;
import akkord.protocol.engine.link.SessionLink;
import akkord.protocol.engine.plan.Planner;
import akkord.protocol.engine.topic.FieldSurvey;
import akkord.protocol.engine.topic.ReadRange;
import akkord.protocol.engine.topic.TopicSnapshot;
import akkord.protocol.grpc.engine.FromEngine;
import akkord.protocol.grpc.engine.LiveCheckpoint;
import akkord.protocol.grpc.engine.LiveOptions;
import akkord.protocol.grpc.engine.LiveTarget;
import akkord.protocol.grpc.engine.RunStatement;
import akkord.protocol.grpc.v1.SqlColumns;
import akkord.protocol.grpc.v1.SqlNotice;
import akkord.protocol.grpc.v1.SqlResponse;
import akkord.protocol.sql.SqlFailure;
import akkord.protocol.sql.SqlState;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** Plans a live query and finds where it begins. Plans it again whenever a topic gets a new column or a wider one. */
public final class LiveQuery {
    /** Allows for the loss of a node and the replay. */
    private static final long RESTART_MILLIS = TimeUnit.MINUTES.toMillis(5);

    private final DuckSession duck;
    private final SessionLink link;
    private final Planner planner;
    private final RunStatement statement;
    private final int rowBytesMax;

    public LiveQuery(DuckSession duck, SessionLink link, Planner planner, RunStatement statement, int rowBytesMax) {
        this.duck = duck;
        this.link = link;
        this.planner = planner;
        this.statement = statement;
        this.rowBytesMax = rowBytesMax;
    }

    /**
     * Returns after the columns and the first checkpoint if the statement is just described. A table's query also returns when its
     * columns have changed, and must then be started again, since it reads back what the node has committed.
     */
    public void run() {
        ObjectNode query = planner.parse();
        LiveCheckpoint checkpoint = statement.getCheckpoint();
        SqlColumns announced = SqlColumns.getDefaultInstance();
        Bound bound = bind(query);
        if (statement.getChecksReplay()) {
            bound.plan().sources.forEach(this::checkReplay);
            if (bound.plan().tableKey.isPresent()) LiveRules.checkClock(query);
        }
        if (!statement.getRequest().getDescribeOnly()
                && !bound.plan().sources.stream().allMatch(this::canReplay)) link.cannotReplay();
        while (true) {
            LivePlan plan = bound.plan();
            LiveOutput output = bound.output();
            if (checkpoint.getTopicId().isEmpty()) checkpoint = first(plan);
            List<String> readTopics = Stream.concat(
                            checkpoint.getReadTopicsList().stream(),
                            plan.topics().map(TopicSnapshot::name))
                    .distinct()
                    .toList();
            checkpoint = checkpoint.toBuilder()
                    .clearReadTopics()
                    .addAllReadTopics(readTopics)
                    .setShape(plan.shape())
                    .putAllViews(planner.views())
                    .setHasWindows(plan.sources.stream()
                            .anyMatch(source -> source.windows().isPresent()))
                    .setHasTotals(plan.totals.isPresent())
                    .setTableKey(plan.tableKey.isPresent() ? output.lookupColumn() : "")
                    .clearColumns()
                    .addAllColumns(plan.topicColumns())
                    .build();
            SqlColumns columns = SqlColumns.newBuilder()
                    .addAllColumns(output.columns())
                    .setLive(true)
                    .build();
            // A client that has the columns expects every later record, also if the query moves to another process.
            if (!statement.hasTarget() && !statement.getRequest().getDescribeOnly())
                link.send(FromEngine.newBuilder().setCheckpoint(checkpoint));
            if (!columns.equals(announced))
                link.respond(SqlResponse.newBuilder().setColumns(columns));
            announced = columns;
            for (SqlNotice notice : planner.notices()) checkpoint = warn(checkpoint, notice.getMessage());
            if (plan.tableKey.isPresent() && TreeDialect.usesClock(query))
                checkpoint = warn(
                        checkpoint,
                        "the query reads the clock only when records arrive, so its table does not change as time passes; for a moving period use hop(...)");
            if (!statement.getRequest().getDescribeOnly()) {
                if (plan.tableKey.isPresent())
                    output.loadTable(planner.settledLatest(
                            statement.getTarget().getResults().getName()));
                if (plan.totals.isPresent()
                        && !plan.totals
                                .get()
                                .load(planner.settledLatest(
                                        statement.getTarget().getStateTopic()))) {
                    checkMayRoundTotals(plan);
                    checkpoint = warn(
                            checkpoint,
                            "a column has a new type, and the stored totals and keys that do not fit it are rounded or NULL; ALTER LIVE QUERY with start = 'earliest' computes them again");
                }
                LiveRun.End end = new LiveRun(duck, link, plan, statement, output, bound.skipped(), checkpoint)
                        .untilColumnsChange();
                checkpoint = end.checkpoint();
                bound = bindWidened(query, end.survey());
            }
            if (statement.getRequest().getDescribeOnly() || plan.tableKey.isPresent()) {
                link.send(FromEngine.newBuilder()
                        .setCheckpoint(checkpoint.toBuilder().clearColumns().addAllColumns(plan.topicColumns())));
                return;
            }
        }
    }

    /** Without a declaration only totals of placeholders such as "n/a" do not fit a new type, and those become NULL. */
    private void checkMayRoundTotals(LivePlan plan) {
        if (!statement.getLive().getLenient()
                && plan.sources.stream()
                        .anyMatch(source -> source.topic().table().isDeclared()))
            throw new SqlFailure(
                            SqlState.OBJECT_NOT_IN_PREREQUISITE_STATE,
                            "the stored totals do not fit the declared types, and would be rounded or NULL")
                    .withHint(
                            "Declare wider types and ALTER the query, or compute the totals again with start = 'earliest'.");
    }

    /** Sends a notice, and returns the checkpoint with it as its last. */
    private LiveCheckpoint warn(LiveCheckpoint checkpoint, String message) {
        link.respond(SqlResponse.newBuilder().setNotice(SqlNotice.newBuilder().setMessage(message)));
        return checkpoint.toBuilder().setLastNotice(message).build();
    }

    private record Bound(LivePlan plan, Skipped skipped, LiveOutput output) {}

    private Bound bind(ObjectNode query) {
        Optional<LiveTarget> target = statement.hasTarget() ? Optional.of(statement.getTarget()) : Optional.empty();
        LivePlan plan = planner.withRetries(
                () -> new LivePlan(duck, link, planner, new FatalWork(link, statement), query, target));
        Skipped skipped = new Skipped(link, statement);
        return new Bound(plan, skipped, new LiveOutput(duck, link, plan, statement, skipped, rowBytesMax));
    }

    /** Binds the query with the new and wider columns, except those with which it would not be valid. Their values count as unreadable. */
    private Bound bindWidened(ObjectNode query, FieldSurvey survey) {
        return tryToBind(query).orElseGet(() -> {
            List<String> widened = survey.widened();
            widened.forEach(survey::fix);
            for (String field : widened) {
                survey.release(field);
                if (tryToBind(query).isEmpty()) survey.fix(field);
            }
            return bind(query);
        });
    }

    private Optional<Bound> tryToBind(ObjectNode query) {
        try {
            return Optional.of(planner.withValidLiterals(() -> bind(query)));
        } catch (DuckSession.Failed failed) {
            if (!planner.explain(failed).state().code().matches("[24]2.*")) throw failed;
        } catch (SqlFailure failure) {
            if (failure.state() != SqlState.UNDEFINED_COLUMN && failure.state() != SqlState.DATATYPE_MISMATCH)
                throw failure;
        }
        return Optional.empty();
    }

    /** Returns how long the topic must keep a record so that the open windows can be rebuilt. */
    private long replayMillis(LivePlan.Source source) {
        return source.windows()
                .map(windows ->
                        windows.window().size() / 1000 + statement.getLive().getLatenessMs() + RESTART_MILLIS)
                .orElse(0L);
    }

    private boolean canReplay(LivePlan.Source source) {
        return replayMillis(source)
                <= Math.min(
                        source.topic().retentionMillis(),
                        source.topic().compactionLagMillis().orElse(Long.MAX_VALUE));
    }

    private void checkReplay(LivePlan.Source source) {
        long neededMillis = replayMillis(source);
        if (source.topic().retentionMillis() < neededMillis)
            link.respond(SqlResponse.newBuilder()
                    .setNotice(SqlNotice.newBuilder()
                            .setMessage("retention of the topic \""
                                    + source.topic().name()
                                    + "\" deletes records of open windows, without which the query cannot go on after a restart: set its retention.ms to at least "
                                    + neededMillis
                                    + ", or GROUP BY date_trunc(...) without a window, whose totals are stored")));
        if (source.topic().compactionLagMillis().orElse(Long.MAX_VALUE) < neededMillis)
            throw new SqlFailure(
                            SqlState.OBJECT_NOT_IN_PREREQUISITE_STATE,
                            "compaction of the topic \"" + source.topic().name()
                                    + "\" may remove records of open windows, which the query must read again after a restart")
                    .withHint("Set the topic's min.compaction.lag.ms to at least " + neededMillis + ".");
    }

    private LiveCheckpoint first(LivePlan plan) {
        if (plan.sources.isEmpty())
            return LiveCheckpoint.newBuilder()
                    .setTopic(plan.latest.get(0).topic().name())
                    .setTopicId(plan.latest.get(0).topic().id())
                    .build();
        List<LiveCheckpoint> starts = plan.sources.stream().map(this::first).toList();
        return starts.get(0).toBuilder()
                .addAllMoreSources(starts.subList(1, starts.size()))
                .build();
    }

    /** From now on means the windows that end from now on, with their earlier records. */
    private LiveCheckpoint first(LivePlan.Source source) {
        TopicSnapshot topic = source.topic();
        LiveOptions options = statement.getLive();
        Feed replay = new Feed(
                link,
                topic.name(),
                topic.id(),
                topic.spans().stream()
                        .map(options.getFromEarliest() ? ReadRange.Span::from : ReadRange.Span::below)
                        .toList());
        boolean isAtTime = options.getFromTimestampMs() > 0;
        if (isAtTime) replay.rewindTo(options.getFromTimestampMs());
        LiveCheckpoint.Builder first = LiveCheckpoint.newBuilder()
                .setTopic(topic.name())
                .setTopicId(topic.id())
                .addAllReadBelow(replay.positions());
        source.windows()
                .filter(windows ->
                        !options.getFromEarliest() && !windows.window().isSession())
                .ifPresent(windows -> {
                    first.setClosedMicros(windows.closedAt(
                            isAtTime
                                    ? 1000 * options.getFromTimestampMs()
                                    : WindowProgress.now() - 1000 * options.getLatenessMs()));
                    replay.rewindTo(windows.openFrom(first.getClosedMicros()) / 1000 - options.getLatenessMs());
                });
        return first.addAllReplayFrom(replay.positions()).build();
    }
}
