package akkord.protocol.engine.live;

import akkord.protocol.engine.duckdb.DuckSession;
import akkord.protocol.engine.duckdb.ResultRows;
import akkord.protocol.engine.link.SessionLink;
import akkord.protocol.engine.plan.Planner;
import akkord.protocol.engine.topic.Problems;
import akkord.protocol.engine.topic.ReadRange;
import akkord.protocol.engine.topic.TopicSnapshot;
import akkord.protocol.grpc.engine.FromEngine;
import akkord.protocol.grpc.engine.LiveCheckpoint;
import akkord.protocol.grpc.engine.LiveOptions;
import akkord.protocol.grpc.engine.RunStatement;
import akkord.protocol.grpc.v1.PartitionRecords;
import akkord.protocol.grpc.v1.SqlColumns;
import akkord.protocol.grpc.v1.SqlNotice;
import akkord.protocol.grpc.v1.SqlResponse;
import akkord.protocol.sql.SqlFailure;
import akkord.protocol.sql.SqlState;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/**
 * Runs a live query until it is cancelled. Each step reads a batch, sends the rows that are final, and then a checkpoint. A run that
 * begins at a checkpoint first reads the records of the open windows again, and sends exactly the rows that came after it.
 */
public final class LiveQuery {

    /** How often notices are sent, new partitions are sought, and a checkpoint is sent although there are no rows. */
    private static final long REPORT_NANOS = TimeUnit.SECONDS.toNanos(2);

    /** Allows for the loss of a node and the replay. */
    private static final long RESTART_MILLIS = TimeUnit.MINUTES.toMillis(5);

    private final DuckSession duck;
    private final SessionLink link;
    private final Planner planner;
    private final RunStatement statement;
    private final int rowBytesMax;

    /** The state after the last whole step. */
    private LiveCheckpoint checkpoint;

    private SqlColumns announced = SqlColumns.getDefaultInstance();

    public LiveQuery(DuckSession duck, SessionLink link, Planner planner, RunStatement statement, int rowBytesMax) {
        this.duck = duck;
        this.link = link;
        this.planner = planner;
        this.statement = statement;
        this.rowBytesMax = rowBytesMax;
        checkpoint = statement.getCheckpoint();
    }

    /** Returns only if the statement is just described: then after the columns and the first checkpoint. */
    public void run() {
        ObjectNode query = planner.parse();
        while (true) {
            LivePlan plan = planner.withRareColumns(() -> LivePlan.of(duck, link, planner, query));
            if (checkpoint.getTopicId().isEmpty()) checkpoint = first(plan);
            checkpoint = checkpoint.toBuilder()
                    .clearColumns()
                    .addAllColumns(planner.columns())
                    .build();
            if (statement.getChecksReplay()) checkReplay(plan);
            Run run = new Run(plan);
            if (statement.getRequest().getDescribeOnly()) {
                link.send(FromEngine.newBuilder().setCheckpoint(checkpoint));
                return;
            }
            run.untilColumnsChange();
        }
    }

    private void checkReplay(LivePlan plan) {
        if (plan.windows().isEmpty()) return;
        long neededMillis = plan.windows().get().window().size() / 1000
                + statement.getLive().getLatenessMs()
                + RESTART_MILLIS;
        if (plan.topic().compactionLagMillis().orElse(Long.MAX_VALUE) < neededMillis)
            throw new SqlFailure(
                            SqlState.OBJECT_NOT_IN_PREREQUISITE_STATE,
                            "compaction of the topic \"" + plan.topic().name()
                                    + "\" may remove records of open windows, which the query must read again after a restart")
                    .withHint("Set the topic's min.compaction.lag.ms to at least " + neededMillis + ".");
    }

    /** From now on means the windows that end from now on, with their earlier records. */
    private LiveCheckpoint first(LivePlan plan) {
        TopicSnapshot topic = plan.topic();
        LiveOptions options = statement.getLive();
        List<Long> start = topic.spans().stream()
                .map(options.getFromEarliest() ? ReadRange.Span::from : ReadRange.Span::below)
                .toList();
        LiveCheckpoint.Builder first = LiveCheckpoint.newBuilder()
                .setTopic(topic.name())
                .setTopicId(topic.id())
                .addAllReadBelow(start);
        Feed replay = new Feed(link, topic.name(), topic.id(), start);
        plan.windows()
                .filter(windows ->
                        !options.getFromEarliest() && !windows.window().isSession())
                .ifPresent(windows -> {
                    first.setClosedMicros(windows.closedAt(WindowProgress.now() - 1000 * options.getLatenessMs()));
                    replay.rewindTo(windows.openFrom(first.getClosedMicros()) / 1000 - options.getLatenessMs());
                });
        return first.addAllReplayFrom(replay.positions()).build();
    }

    /** The query with one set of columns. */
    private final class Run {
        private final LivePlan plan;
        private final ResultRows result;
        private final Feed feed;
        private final Optional<WindowProgress> progress;
        private final Problems problems;
        private LiveCheckpoint sent = checkpoint;
        private long reportedLate = checkpoint.getLate();
        private long reportedNanos = System.nanoTime();

        Run(LivePlan plan) {
            this.plan = plan;
            result = new ResultRows(plan.columns(), rowBytesMax);
            feed = new Feed(link, checkpoint.getTopic(), checkpoint.getTopicId(), checkpoint.getReplayFromList());
            progress = plan.windows()
                    .map(windows ->
                            new WindowProgress(duck, windows, plan.batch().name(), statement.getLive(), checkpoint));
            problems = new Problems(checkpoint.getTopic());
            SqlColumns columns = SqlColumns.newBuilder()
                    .addAllColumns(result.columns())
                    .setLive(true)
                    .build();
            if (!columns.equals(announced))
                link.respond(SqlResponse.newBuilder().setColumns(columns));
            announced = columns;
        }

        void untilColumnsChange() {
            try {
                replay();
                while (true) step();
            } catch (BatchTable.ColumnsChanged changed) {
                notify(problems);
            }
        }

        private void replay() {
            while (!feed.refresh()) continue;
            while (!feed.hasReached(checkpoint.getReadBelowList())) {
                plan.batch().load(feed.nextBelow(checkpoint.getReadBelowList()));
                progress.ifPresent(windows -> windows.add(Optional.empty()));
            }
            progress.ifPresent(windows -> feed.countMissing(checkpoint.getReplayRecords() - windows.replayRecords()));
        }

        private void step() {
            LiveCheckpoint.Builder next = checkpoint.toBuilder();
            boolean isReportDue = System.nanoTime() - reportedNanos > REPORT_NANOS;
            if (isReportDue) feed.refresh();
            List<PartitionRecords> batch = feed.next(partition ->
                    progress.map(windows -> windows.newest(partition)).orElse(0L));
            Problems found = batch.isEmpty()
                    ? new Problems(next.getTopic())
                    : plan.batch().load(batch);
            if (progress.isPresent()) {
                if (!batch.isEmpty()) progress.get().add(Optional.of(found));
                progress.get().close(feed, () -> emit(next));
            } else if (!batch.isEmpty()) emit(next);
            found.add("been deleted or compacted away while the query still needed them", feed.takeDeleted());
            problems.addAll(found);
            next.setUnreadable(next.getUnreadable() + found.records());
            next.clearReadBelow()
                    .addAllReadBelow(feed.positions())
                    .clearReplayFrom()
                    .addAllReplayFrom(feed.positions());
            progress.ifPresent(windows -> windows.addTo(next));
            checkpoint = next.build();
            if (isReportDue) report();
            // An unchanged checkpoint is sent too, since the node learns by writing it that the query was paused or has
            // moved.
            if (isReportDue || checkpoint.getRows() > sent.getRows())
                link.send(FromEngine.newBuilder().setCheckpoint(sent = checkpoint));
            progress.ifPresent(WindowProgress::dropClosed);
        }

        private void emit(LiveCheckpoint.Builder next) {
            for (LatestTable table : plan.latest()) table.catchUp(this::notify);
            next.setRows(next.getRows()
                    + result.read(
                            duck,
                            plan.sql(),
                            rows -> link.respond(SqlResponse.newBuilder().setRows(rows))));
        }

        private void report() {
            problems.add("come too late for a window (the option lateness)", checkpoint.getLate() - reportedLate);
            notify(problems);
            problems.clear();
            reportedLate = checkpoint.getLate();
            reportedNanos = System.nanoTime();
        }

        private void notify(Problems counted) {
            for (SqlNotice notice : counted.notices())
                link.respond(SqlResponse.newBuilder().setNotice(notice));
        }
    }
}
