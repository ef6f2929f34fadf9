package akkord.protocol.services.iceberg;

import akkord.protocol.config.IcebergTopics;
import akkord.protocol.config.TopicSettings;
import akkord.protocol.grpc.engine.LogBounds;
import akkord.protocol.grpc.engine.TableCommit;
import akkord.protocol.grpc.engine.TableJob;
import akkord.protocol.iceberg.TableFileNames;
import akkord.protocol.metadata.TableChanges;
import akkord.protocol.metadata.TopicImage;
import akkord.protocol.time.Backoff;
import com.google.common.base.Ascii;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Decides what one table needs next, and has it done. An idle table needs no engine. One thread at a time, except {@link #status}. */
final class TableWriter {

    private static final Logger LOG = LoggerFactory.getLogger(TableWriter.class);

    /** A commit must fit into one message between nodes. */
    private static final int PARTITIONS_MAX = 8000;

    private static final int APPENDS_BETWEEN_MERGES = 4;
    private static final int ERROR_CHARS_MAX = 1000;
    private static final long COMMIT_BYTES_MIN = 64 << 10;
    private static final long CLAIM_POLL_MILLIS = 500;
    private static final Backoff BACKOFF = new Backoff(1000, 30_000);

    /** @param completeMillis the table has every record that was committed before this time */
    record Status(TableCommit commit, long lag, long completeMillis, String error) {}

    private final TableContext context;
    private final TableSettings settings;
    private @Nullable WriterTerm term;
    private volatile Status status = new Status(TableCommit.getDefaultInstance(), 0, System.currentTimeMillis(), "");
    private List<LogBounds> logs = List.of();
    private long completeMillis;
    private int failures;

    /** The settings of the last append, which is repeated for a change although the topic has no new record. */
    private Map<String, String> appliedConfig = Map.of();

    private int unmergedAppends;
    private long sweptMillis = System.currentTimeMillis();
    private boolean mayHaveUnusedFiles = true;
    private String upkeepError = "";
    private int upkeepFailures;
    private long upkeepDueMillis;

    TableWriter(TableContext context) {
        this.context = context;
        settings = context.settings();
    }

    Status status() {
        return status;
    }

    /** Takes one step, and returns the time from its start to the next step, in milliseconds. */
    long step(TopicImage topic) throws InterruptedException {
        try {
            WriterTerm own = term == null ? new WriterTerm(context, topic) : term;
            term = own;
            long pauseMillis = IcebergTopics.isEnabled(topic.config()) ? write(own, topic) : pause(own);
            failures = 0;
            publish(own, topic, upkeepError);
            return pauseMillis;
        } catch (IOException | ExecutionException | RuntimeException failed) {
            publish(term, topic, WriterTerm.sentence(failed));
            term = null;
            mayHaveUnusedFiles = true;
            return Math.min(BACKOFF.afterFailures(++failures), 3 * settings.commitMillis());
        }
    }

    private void publish(@Nullable WriterTerm own, TopicImage topic, String error) {
        if (!error.isEmpty()
                && status.error().isEmpty()
                && context.image().topic(topic.id()).isPresent())
            LOG.warn("the table of {} has failed, and is retried: {}", topic.name(), error);
        TableCommit commit =
                own == null ? status.commit().toBuilder().setTopic(topic.name()).build() : own.current();
        if (commit.getMissedOffsets() > status.commit().getMissedOffsets())
            LOG.warn("the table of {} has a gap: {}", topic.name(), commit.getNotice());
        completeMillis = Math.max(completeMillis, commit.getCompleteUntilMs());
        status = new Status(
                commit,
                Commits.lag(commit, logs),
                completeMillis > 0 ? completeMillis : status.completeMillis(),
                Ascii.truncate(error, ERROR_CHARS_MAX, "..."));
        if (own != null) own.report(status.error());
    }

    /** Notes that compaction no longer waits for the table. */
    private long pause(WriterTerm own) throws InterruptedException, ExecutionException {
        logs = List.of();
        upkeepError = "";
        if (Commits.exists(own.current()) && !own.current().getWasPaused())
            own.commit(own.current().toBuilder().setWasPaused(true).build());
        return settings.commitMillis();
    }

    private long write(WriterTerm own, TopicImage topic) throws IOException, InterruptedException, ExecutionException {
        long now = System.currentTimeMillis();
        logs = WriterTerm.await(context.logsOf(topic));
        // Records that follow a change of the settings must not be written with the former ones.
        if (!context.image().topic(topic.id()).orElse(topic).config().equals(topic.config())) return 0;
        checkPossible(topic);
        if (!context.store().mayChange()) return CLAIM_POLL_MILLIS;
        long generation = IcebergTopics.number(topic.config(), IcebergTopics.GENERATION);
        // Reads no file of the former table, which may be damaged. The next sweep deletes them.
        if (generation > own.current().getGeneration())
            own.commit(TableCommit.newBuilder()
                    .setTopic(topic.name())
                    .setGeneration(generation)
                    .build());
        noteChanges(own, topic);
        TableCommit before = own.current();
        TableJob.Builder job = job(topic, before, now);
        boolean isIdle = Commits.isAtEnd(before, logs)
                && topic.config().equals(appliedConfig)
                && before.getIsLatest() == job.getCompacts();
        if (!isIdle) append(own, topic, job.clone());
        else if (before.getWasPaused() || now - before.getCompleteUntilMs() > settings.sweepMillis())
            own.commit(before.toBuilder()
                    .setCompleteUntilMs(now)
                    .setWasPaused(false)
                    .build());
        boolean isBehind = Commits.lag(own.current(), logs) > 0;
        if (!isBehind) completeMillis = now;
        if (mayHaveLaterNames(before)) sweptMillis = 0;
        if (now >= upkeepDueMillis) keepUp(own, job, isIdle);
        return isBehind && !before.getPositionsList().equals(own.current().getPositionsList())
                ? 0
                : settings.commitMillis();
    }

    /**
     * Whether the folder may have metadata files whose names sort after that of the next version: those of the former generation, or of
     * release 0.4.0. Readers of the folder see an old version until a sweep has deleted them.
     */
    private static boolean mayHaveLaterNames(TableCommit commit) {
        return Commits.exists(commit)
                ? TableFileNames.versionOf(commit.getMetadataLocation()).isEmpty()
                : commit.getGeneration() > 0;
    }

    /** Notes a pause that no step has seen. */
    private void noteChanges(WriterTerm own, TopicImage topic) throws InterruptedException, ExecutionException {
        int changes = TableChanges.count(
                topic, context.sql().configs().of(topic).cleanupPolicy().compacts());
        if (changes == own.current().getSettingChanges()) return;
        appliedConfig = Map.of();
        own.commit(own.current().toBuilder()
                .setSettingChanges(changes)
                .setWasPaused(Commits.exists(own.current()))
                .build());
    }

    private void checkPossible(TopicImage topic) throws IOException {
        if (topic.partitions().size() > PARTITIONS_MAX)
            throw new IOException("a topic with a table has at most " + PARTITIONS_MAX + " partitions");
        if (!context.sql().system().settings().config().getBoolean("akkord.sql.enabled"))
            throw new IOException("SQL's engine writes the tables, and is turned off on node "
                    + context.sql().nodeId() + " (akkord.sql.enabled)");
        // A restore from the store keeps its topics closed in this way until their logs have the former offsets.
        if (topic.config().containsKey(IcebergTopics.ORIGIN)
                && context.sql().configs().of(topic).maxMessageBytes() == 0)
            throw new IOException("the topic's restore has not finished (max.message.bytes is 0)");
    }

    private TableJob.Builder job(TopicImage topic, TableCommit base, long now) {
        TopicSettings log = context.sql().configs().of(topic);
        long behindMillis = now - Math.max(completeMillis, base.getCompleteUntilMs());
        long heldMillis = IcebergTopics.number(topic.config(), IcebergTopics.LOG_WAIT);
        return TableJob.newBuilder()
                .putAllConfig(topic.config())
                .addAllLogs(logs)
                .setNowMs(now)
                .setCompacts(log.cleanupPolicy().compacts())
                .setMayLackTombstones(base.getWasPaused()
                        || behindMillis - heldMillis > log.compaction().deleteRetentionMillis())
                // A commit that has failed may have been too large for the engine's memory.
                .setAppendBytesMax(
                        Math.max(COMMIT_BYTES_MIN, settings.commitBytesMax() >> Math.min(failures, Integer.SIZE)))
                .setFileBytes(settings.fileBytes())
                .setSnapshotRetentionMs(settings.snapshotRetentionMillis())
                .setCacheBytesMax(settings.cacheBytesMax());
    }

    private void append(WriterTerm own, TopicImage topic, TableJob.Builder job)
            throws IOException, InterruptedException, ExecutionException {
        if (!Commits.exists(own.current()))
            TableFolder.origin(context.store(), topic)
                    .filter(origin -> origin.getGeneration() >= own.current().getGeneration())
                    .ifPresent(job::setOrigin);
        own.run(job.setKind(TableJob.Kind.APPEND));
        appliedConfig = topic.config();
        unmergedAppends++;
        mayHaveUnusedFiles = true;
    }

    /** Merges and sweeps if that is due. Its failure does not hold up new rows. */
    private void keepUp(WriterTerm own, TableJob.Builder job, boolean isIdle) throws InterruptedException {
        TableCommit before = own.current();
        boolean sweeps = job.getNowMs() - sweptMillis >= settings.sweepMillis()
                && (mayHaveUnusedFiles
                        || before.getSnapshots() > 1
                        || IcebergTopics.number(job.getConfigMap(), IcebergTopics.RETENTION) >= 0);
        if (!sweeps && unmergedAppends < (isIdle ? 1 : APPENDS_BETWEEN_MERGES)) return;
        try {
            own.run(job.setKind(sweeps ? TableJob.Kind.SWEEP : TableJob.Kind.MERGE));
            boolean hasChanged = !own.current().equals(before);
            // One job does a bounded amount of work, so more may be left.
            unmergedAppends = hasChanged ? 1 : 0;
            mayHaveUnusedFiles = hasChanged || !sweeps;
            if (sweeps) sweptMillis = job.getNowMs();
            upkeepError = "";
            upkeepFailures = 0;
        } catch (IOException | ExecutionException | RuntimeException failed) {
            term = null;
            upkeepError = "cannot merge or delete files: " + WriterTerm.sentence(failed);
            upkeepDueMillis = System.currentTimeMillis()
                    + Math.min(settings.sweepMillis(), ++upkeepFailures * settings.commitMillis());
        }
    }
}
