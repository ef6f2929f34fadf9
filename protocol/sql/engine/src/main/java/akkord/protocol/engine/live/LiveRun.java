package akkord.protocol.engine.live;

import akkord.protocol.engine.duckdb.DuckSession;
import akkord.protocol.engine.link.SessionLink;
import akkord.protocol.engine.live.ErrorsTopic.Position;
import akkord.protocol.engine.plan.WindowCall;
import akkord.protocol.engine.topic.BadValue;
import akkord.protocol.engine.topic.FieldSurvey;
import akkord.protocol.engine.topic.Problems;
import akkord.protocol.engine.topic.TombstoneCount;
import akkord.protocol.grpc.engine.FromEngine;
import akkord.protocol.grpc.engine.LiveCheckpoint;
import akkord.protocol.grpc.engine.LiveTarget;
import akkord.protocol.grpc.engine.RunStatement;
import akkord.protocol.grpc.v1.FetchedRecord;
import akkord.protocol.grpc.v1.PartitionRecords;
import akkord.protocol.grpc.v1.SqlNotice;
import akkord.protocol.grpc.v1.SqlResponse;
import akkord.protocol.sql.Lexer;
import akkord.protocol.sql.SqlFailure;
import akkord.protocol.sql.SqlState;
import com.google.common.base.Suppliers;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Runs one plan of a live query. Each step reads a batch of one source, sends the rows that are final, and then a checkpoint. A run
 * first reads the records of the open windows again, and sends exactly the rows that came after its checkpoint.
 */
final class LiveRun {
    /** How often a busy query sends notices, seeks new partitions, and sends a checkpoint although it has no rows. */
    private static final long REPORT_NANOS = TimeUnit.SECONDS.toNanos(2);
    /** How long a query without input waits for records at a time. */
    private static final long QUIET_MILLIS = 10_000;
    /** A table is computed again after so many times as long as that took, which leaves time for reading. */
    private static final int REFRESH_PAUSE = 2;

    private static final long UNSAVED_MAX = 100_000;

    private final DuckSession duck;
    private final SessionLink link;
    private final LivePlan plan;
    private final LiveTarget target;
    private final LiveOutput output;
    private final Skipped skipped;
    private final ErrorsTopic errors;
    private final boolean isLenient;
    private final List<Reader> readers = new ArrayList<>();
    /** By topic: what has not yet been sent as notices. */
    private final Map<String, Problems> unreported = new LinkedHashMap<>();

    private final Set<SqlNotice> roundings = new LinkedHashSet<>();
    /** The state after the last whole step. */
    private final LiveCheckpoint.Builder checkpoint;

    /** Enters the checkpoint together with the position after these records. */
    private long skippedInLatest;

    private LiveCheckpoint sent;
    private Set<String> failingGroups = Set.of();
    private boolean isTableStale = true;
    private boolean hasUncommitted;
    private long refreshNanos = System.nanoTime();
    private long reportedNanos = System.nanoTime() - REPORT_NANOS;

    LiveRun(
            DuckSession duck,
            SessionLink link,
            LivePlan plan,
            RunStatement statement,
            LiveOutput output,
            Skipped skipped,
            LiveCheckpoint from) {
        this.duck = duck;
        this.link = link;
        this.plan = plan;
        this.output = output;
        this.skipped = skipped;
        target = statement.getTarget();
        errors = new ErrorsTopic(link, target);
        isLenient = statement.getLive().getLenient();
        sent = from;
        checkpoint = from.toBuilder();
        for (LivePlan.Source source : plan.sources)
            readers.add(new Reader(
                    readers.size(),
                    source,
                    readers.isEmpty() ? checkpoint : checkpoint.getMoreSourcesBuilder(readers.size() - 1),
                    statement));
    }

    /** The checkpoint from which the next plan goes on, and the fields that have outgrown this one. */
    record End(LiveCheckpoint checkpoint, FieldSurvey survey) {}

    End untilColumnsChange() {
        Feed.BUSY_QUERIES.incrementAndGet();
        try {
            catchUpLatest();
            // Retried records pass through the windows' tables, so those must still be empty.
            retry();
            readers.forEach(Reader::replay);
            if (!readers.isEmpty()) skipped.flush(checkpoint);
            send();
            while (true) {
                boolean isIdle = true;
                for (Reader reader : readers) {
                    isIdle &= !reader.step();
                    if (plan.tableKey.isEmpty()) endStep();
                    reader.progress.ifPresent(WindowProgress::dropClosed);
                }
                if (plan.tableKey.isPresent()) refreshTable(isIdle);
                if (isIdle) awaitWork();
            }
        } catch (BatchTable.ColumnsChanged changed) {
            notices();
            return new End(plan.tableKey.isPresent() ? sent : checkpoint.build(), changed.survey);
        } finally {
            Feed.BUSY_QUERIES.decrementAndGet();
        }
    }

    /** Feeds in the records that RETRY has asked for. Each batch is committed with its position in the topic for errors. */
    private void retry() {
        errors.retry(
                checkpoint,
                origin -> origin.source() < readers.size()
                                && readers.get(origin.source()).hasOverlappingWindows()
                        ? origin
                        : origin.withoutEnd(),
                (origin, batch) -> {
                    if (origin.source() < readers.size())
                        readers.get(origin.source()).retry(origin, batch);
                },
                () -> {
                    hasUncommitted = true;
                    if (plan.tableKey.isPresent()) refreshTable(true);
                    else endStep();
                });
    }

    private void awaitWork() {
        long millis = QUIET_MILLIS;
        for (Reader reader : readers)
            millis = Math.min(
                    millis,
                    reader.progress.map(WindowProgress::quietTime).orElse(Long.MAX_VALUE) / 1000 - Feed.BATCH_MILLIS);
        if (millis <= 0) return;
        boolean hasAdvanced = !checkpoint.getReadBelowList().equals(sent.getReadBelowList())
                || !checkpoint.getMoreSourcesList().equals(sent.getMoreSourcesList());
        if (hasAdvanced || !unsentNotices().isEmpty()) report();
        Feed.awaitRecords(
                link,
                Stream.concat(
                                readers.stream().map(reader -> reader.feed),
                                plan.latest.stream().map(LatestTable::feed).filter(feed -> plan.tableKey.isPresent()))
                        .toList(),
                millis);
        if (plan.tableKey.isEmpty()) catchUpLatest();
        else
            link.pause(
                    Math.max(Feed.BATCH_MILLIS / 4, TimeUnit.NANOSECONDS.toMillis(refreshNanos - System.nanoTime())));
    }

    private void catchUpLatest() {
        for (LatestTable table : plan.latest) {
            Problems found = new Problems(table.topic().name());
            isTableStale |= table.catchUp(plan.result, found, (partition, record, reason) -> {
                boolean isSource = readers.isEmpty() && table.equals(plan.latest.get(0));
                boolean isNew = isSource && isNew(partition, record.getOffset());
                if (isNew) skippedInLatest++;
                if (isNew || !isSource) skipped.add(found, partition, record, reason);
                else skipped.count(found, partition, record, reason);
            });
            remark(found);
        }
    }

    /** Each start reads the latest values again, and the checkpoint has a position only for the query's source. */
    private boolean isNew(int partition, long offset) {
        return partition >= checkpoint.getReadBelowCount() || offset >= checkpoint.getReadBelow(partition);
    }

    /** A table's checkpoint is sent only here, since it must follow the totals that it belongs to. */
    private void refreshTable(boolean isIdle) {
        if (!isIdle
                && System.nanoTime() - refreshNanos < 0
                && plan.totals.map(Totals::unsaved).orElse(0L) < UNSAVED_MAX) return;
        catchUpLatest();
        if (readers.isEmpty())
            checkpoint
                    .setUnreadable(checkpoint.getUnreadable() + skippedInLatest)
                    .clearReadBelow()
                    .addAllReadBelow(plan.latest.get(0).feed().positions());
        skippedInLatest = 0;
        if (isTableStale) {
            long started = System.nanoTime();
            Problems found = new Problems(checkpoint.getTopic());
            Optional<String> changedGroups = plan.totals.flatMap(Totals::narrowToChanges);
            reportGroups(plan.result.computeGroups(), found);
            plan.totals.ifPresent(
                    totals -> totals.save(new RecordBuffer(link, target.getStateTopic(), RecordBuffer.REQUEST_BYTES)));
            output.table(found, changedGroups, () -> {
                skipped.flush(checkpoint);
                send();
            });
            count(found);
            isTableStale = false;
            hasUncommitted = true;
            refreshNanos = System.nanoTime() + REFRESH_PAUSE * (System.nanoTime() - started);
        }
        endStep();
    }

    private void reportGroups(Map<String, String> failing, Problems found) {
        failing.forEach((group, reason) -> {
            if (!failingGroups.contains(group))
                skipped.add(found, -1, FetchedRecord.getDefaultInstance(), "the result of its group failed: " + reason);
        });
        if (plan.tableKey.isPresent()) failingGroups = failing.keySet();
    }

    private void endStep() {
        long written = output.takeWritten();
        checkpoint.setRows(checkpoint.getRows() + written);
        hasUncommitted |= skipped.flush(checkpoint) || written > 0;
        if (System.nanoTime() - reportedNanos > REPORT_NANOS) report();
        else if (hasUncommitted) send();
    }

    private void report() {
        notices();
        reportedNanos = System.nanoTime();
        // Time passes also for a query without input, which is no reason for a transaction.
        if (hasUncommitted
                || !checkpoint
                        .clone()
                        .setClosedMicros(sent.getClosedMicros())
                        .build()
                        .equals(sent)) send();
    }

    private void send() {
        List<SqlNotice> unsent = unsentNotices();
        unsent.forEach(notice -> checkpoint.setLastNotice(notice.getMessage()));
        sent = checkpoint.clearColumns().addAllColumns(plan.topicColumns()).build();
        link.send(FromEngine.newBuilder().setCheckpoint(sent).addAllUnsentNotices(unsent));
        hasUncommitted = false;
    }

    private void notices() {
        for (SqlNotice notice : unsentNotices()) {
            link.respond(SqlResponse.newBuilder().setNotice(notice));
            checkpoint.setLastNotice(notice.getMessage());
        }
        roundings.clear();
        unreported.clear();
    }

    private List<SqlNotice> unsentNotices() {
        roundings.addAll(duck.takeNotices());
        return Stream.concat(
                        roundings.stream(),
                        unreported.values().stream().flatMap(problems -> problems.notices().stream()))
                .toList();
    }

    private void count(Problems found) {
        checkpoint.setUnreadable(checkpoint.getUnreadable() + found.records());
        remark(found);
    }

    private void remark(Problems found) {
        if (found.records() > 0)
            unreported.computeIfAbsent(found.topic(), Problems::new).addAll(found);
    }

    /**
     * How a source's records are taken: for the first time, in a replay, or in a retry.
     *
     * @param origin where those that are skipped will be missing
     * @param found counts their problems
     */
    private record Intake(RecordOrigin origin, Optional<WindowProgress> windows, Problems found, boolean isReplay) {}

    /** Follows one source. */
    private final class Reader {
        private final RecordOrigin origin;
        private final RunStatement statement;
        private final LivePlan.Source source;
        private final LiveCheckpoint.Builder position;
        private final Feed feed;
        private final Optional<WindowProgress> progress;
        private long refreshedNanos = System.nanoTime();

        Reader(int number, LivePlan.Source source, LiveCheckpoint.Builder position, RunStatement statement) {
            origin = RecordOrigin.of(number);
            this.statement = statement;
            this.source = source;
            this.position = position;
            feed = new Feed(link, position.getTopic(), position.getTopicId(), position.getReplayFromList());
            progress = source.windows()
                    .map(windows ->
                            new WindowProgress(duck, windows, source.batch().name(), statement, position.build()));
        }

        boolean hasOverlappingWindows() {
            return source.windows()
                    .map(LiveWindows::window)
                    .filter(window -> !window.isSession() && window.slide() < window.size())
                    .isPresent();
        }

        /** Gives retried records rows of their own in each window: a closed one cannot change, and a replay would not find them for an open one. */
        void retry(RecordOrigin missing, List<PartitionRecords> batch) {
            Problems found = new Problems(position.getTopic());
            read(
                    batch,
                    new Intake(
                            missing,
                            source.windows()
                                    .map(windows -> new WindowProgress(
                                            duck,
                                            windows,
                                            source.batch().name(),
                                            statement,
                                            LiveCheckpoint.getDefaultInstance())),
                            found,
                            false));
            source.windows().ifPresent(windows -> {
                catchUpLatest();
                windows.showDue(missing.endAfter(), missing.endUpTo());
                output.setRetrying(true);
                emitWindows(found);
                output.setRetrying(false);
                windows.clear();
            });
            count(found);
        }

        /** Rebuilds the open windows. A record that has counted so far and is no longer usable, as after ALTER, is skipped now. */
        void replay() {
            while (!feed.refresh()) continue;
            List<Long> readBelow =
                    feed.withinLogs(feed.withinEpochs(position.getReadBelowList(), position.getLeaderEpochsList()));
            Set<Position> skippedBefore = feed.hasReached(readBelow) || checkpoint.getKeptRecords() == 0
                    ? Set.of()
                    : errors.skippedSince(
                            origin.source(),
                            feed.positions(),
                            source.windows()
                                    .filter(windows -> !windows.window().isSession())
                                    .map(windows -> windows.openFrom(position.getClosedMicros()) / 1000)
                                    .orElse(0L));
            Intake intake = new Intake(
                    origin.inOpenWindows(position.getClosedMicros()),
                    progress,
                    new Problems(position.getTopic()),
                    true);
            while (!feed.hasReached(readBelow)) {
                List<PartitionRecords> batch = without(feed.nextBelow(readBelow), skippedBefore);
                if (!batch.isEmpty()) plan.result.bisect(batch, part -> take(part, intake), culprits(intake));
            }
            progress.ifPresent(WindowProgress::endReplay);
            // The checkpoint has counted these.
            feed.takeSkipped((partition, record, reason) -> {});
            if (skipped.isWritten()) count(intake.found());
            long leftOut = skippedBefore.size() + intake.found().records();
            if (source.topic().compactionLagMillis().isPresent())
                progress.ifPresent(
                        windows -> feed.countMissing(position.getReplayRecords() - windows.replayRecords() - leftOut));
        }

        /** Fails if records are gone that the query still needed, unless it is lenient. */
        private void countDeleted(Problems found) {
            long records = feed.takeDeleted();
            if (records > 0 && !isLenient)
                throw new SqlFailure(
                                SqlState.OBJECT_NOT_IN_PREREQUISITE_STATE,
                                "up to " + records + " records of \"" + position.getTopic()
                                        + "\" were deleted or compacted away while the query still needed them")
                        .withHint(
                                "Keep the topic's records for longer. To go on without these, give the query the option lenient = 'on', or a new start.");
            found.add("been deleted or compacted away while the query still needed them", records);
        }

        /** Returns whether it has read anything. */
        boolean step() {
            refreshIfDue();
            long before = feed.offsetsRead();
            List<PartitionRecords> batch = feed.next(
                    partition ->
                            progress.map(windows -> windows.newest(partition)).orElse(0L),
                    Math.max(1, Feed.BATCH_MILLIS / readers.size()));
            Problems found = new Problems(position.getTopic());
            countDeleted(found);
            if (!batch.isEmpty()) read(batch, new Intake(origin, progress, found, false));
            progress.ifPresent(windows -> windows.close(feed, () -> {
                countDeleted(found);
                catchUpLatest();
                emitWindows(found);
            }));
            countDeleted(found);
            feed.takeSkipped((partition, record, reason) -> skipped.add(found, partition, record, reason));
            remark("been lost by their log after the query had read them", feed.takeTruncated());
            count(found);
            long late = position.getLate();
            position.clearReadBelow()
                    .addAllReadBelow(feed.positions())
                    .clearReplayFrom()
                    .addAllReplayFrom(feed.positions())
                    .clearLeaderEpochs()
                    .addAllLeaderEpochs(feed.leaderEpochs());
            progress.ifPresent(windows -> windows.addTo(position));
            remark("come too late for a window (the option lateness)", position.getLate() - late);
            return feed.offsetsRead() != before || !batch.isEmpty();
        }

        /** A window whose result fails must not take along the others that close in the same step. */
        private void emitWindows(Problems found) {
            Consumer<Map<String, String>> emit = failing -> {
                reportGroups(failing, found);
                output.windows(found);
            };
            Map<String, String> together = plan.result.computeGroups();
            if (together.containsKey(ResultTable.ALL_GROUPS))
                source.windows().orElseThrow().forEachDue(() -> {
                    emit.accept(plan.result.computeGroups());
                    refreshIfDue();
                });
            else emit.accept(together);
        }

        private void read(List<PartitionRecords> batch, Intake intake) {
            if (progress.isEmpty()) catchUpLatest();
            if (progress.isEmpty() && plan.totals.isEmpty()) emitRows(batch, intake);
            else {
                batch.forEach(part -> intake.windows().ifPresent(windows -> windows.expect(part.getPartition())));
                plan.result.bisect(batch, part -> take(part, intake), culprits(intake));
                if (!plan.readsTombstones)
                    remark(
                            "a tombstone, which totals and windows leave out; read latest."
                                    + Lexer.quoteName(position.getTopic()) + " to have it delete its key's row",
                            tombstones(batch));
            }
            if (plan.reportsTombstones) remark(TombstoneCount.notice(position.getTopic()), tombstones(batch));
            if (readers.size() > 1) source.batch().load(List.of());
            isTableStale = true;
        }

        private ResultTable.Culprits culprits(Intake intake) {
            return (partition, record, reason) -> {
                // A failure without any record is no record's fault.
                if (intake.found().records() == 0) take(List.of(), intake);
                skipped.add(intake.found(), intake.origin(), partition, record, reason);
                refreshIfDue();
            };
        }

        private void emitRows(List<PartitionRecords> batch, Intake intake) {
            if (!plan.result.seeksFatalWork()) {
                plan.result.clear();
                plan.result.bisect(batch, part -> take(part, intake), culprits(intake));
                output.rows(intake.found(), intake.origin(), batch);
                return;
            }
            // Sending the rows may be the work that needs too much memory, so each piece sends its own.
            // A change of columns repeats the step, and must therefore be found before any row is sent.
            plan.result.bisect(batch, source.batch()::load, (partition, record, reason) -> {});
            plan.result.bisect(
                    batch,
                    part -> {
                        plan.result.clear();
                        take(part, intake);
                        output.rows(intake.found(), intake.origin(), part);
                    },
                    culprits(intake));
        }

        /** Leaves out the records with a bad value that the query would use. If it fails, it has had no effect. */
        private void take(List<PartitionRecords> records, Intake intake) {
            List<PartitionRecords> rows = plan.readsTombstones
                    ? records
                    : records.stream().map(LiveRun::withoutTombstones).toList();
            Problems misfits = source.batch().load(rows);
            Map<Position, List<BadValue>> bad = source.batch().badValues();
            source.filter().removeUnwanted(bad, source.batch().name());
            if (!bad.isEmpty()) misfits = source.batch().load(without(rows, bad.keySet()));
            source.probe().ifPresent(query -> duck.execute("CREATE OR REPLACE TEMP TABLE __probe AS " + query));
            if (intake.windows().isPresent())
                intake.windows()
                        .get()
                        .add(intake.isReplay() ? Optional.empty() : Optional.of(reports(records, intake)));
            else if (plan.totals.isPresent()) plan.totals.get().add();
            else plan.result.add();
            if (!intake.isReplay()) intake.found().addAll(misfits);
            if (bad.isEmpty()) return;
            for (PartitionRecords part : rows)
                for (FetchedRecord record : part.getRecordsList()) {
                    List<BadValue> values = bad.get(new Position(part.getPartition(), record.getOffset()));
                    if (values != null) skipped.add(intake.found(), intake.origin(), record, values.get(0));
                }
        }

        private WindowProgress.Reports reports(List<PartitionRecords> records, Intake intake) {
            Supplier<Map<Position, FetchedRecord>> byPosition = Suppliers.memoize(() -> {
                Map<Position, FetchedRecord> all = new HashMap<>();
                for (PartitionRecords part : records)
                    part.getRecordsList()
                            .forEach(record -> all.put(new Position(part.getPartition(), record.getOffset()), record));
                return all;
            });
            return new WindowProgress.Reports() {
                @Override
                public void untimed(long rows) {
                    intake.found()
                            .add(
                                    "no valid time for the window, or one that is more than an hour ahead, and so no window",
                                    rows);
                }

                @Override
                public void inSeconds(long rows) {
                    remark(WindowCall.SECONDS, rows);
                }

                @Override
                public void invalid(int partition, long offset) {
                    keep(
                            intake.origin(),
                            new Position(partition, offset),
                            "it has " + WindowCall.INVALID_TIME + ", or one that is more than an hour ahead");
                }

                @Override
                public void late(int partition, long offset, long closed) {
                    keep(
                            intake.origin().late(closed),
                            new Position(partition, offset),
                            "it came after its window had closed");
                }

                private void keep(RecordOrigin missing, Position at, String reason) {
                    if (skipped.isWritten())
                        skipped.write(
                                position.getTopic(),
                                Optional.of(missing),
                                at.partition(),
                                Objects.requireNonNull(byPosition.get().get(at)),
                                reason);
                }
            };
        }

        private void remark(String what, long records) {
            if (records > 0)
                unreported.computeIfAbsent(position.getTopic(), Problems::new).add(what, records);
        }

        /** Also shows the node that a long step is alive. */
        private void refreshIfDue() {
            if (System.nanoTime() - refreshedNanos < REPORT_NANOS) return;
            feed.refresh();
            refreshedNanos = System.nanoTime();
        }
    }

    /** Returns the batch without these records, and without the partitions that then have none. */
    private static List<PartitionRecords> without(List<PartitionRecords> batch, Set<Position> positions) {
        if (positions.isEmpty()) return batch;
        return batch.stream()
                .map(part -> part.toBuilder()
                        .clearRecords()
                        .addAllRecords(part.getRecordsList().stream()
                                .filter(record ->
                                        !positions.contains(new Position(part.getPartition(), record.getOffset())))
                                .toList())
                        .build())
                .filter(part -> part.getRecordsCount() > 0)
                .toList();
    }

    private static long tombstones(List<PartitionRecords> batch) {
        return batch.stream()
                .flatMap(part -> part.getRecordsList().stream())
                .filter(record -> !record.hasValue())
                .count();
    }

    private static PartitionRecords withoutTombstones(PartitionRecords part) {
        if (part.getRecordsList().stream().allMatch(FetchedRecord::hasValue)) return part;
        return part.toBuilder()
                .clearRecords()
                .addAllRecords(part.getRecordsList().stream()
                        .filter(FetchedRecord::hasValue)
                        .toList())
                .build();
    }
}
