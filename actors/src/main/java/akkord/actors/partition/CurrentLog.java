package akkord.actors.partition;

import akkord.actors.partition.core.ReplicaState;
import akkord.actors.partition.storage.ReplicaLog;
import akkord.actors.partition.storage.ReplicaLogs;
import akkord.protocol.domain.TopicPartition;
import akkord.protocol.time.Stages;
import java.io.IOException;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A replica's log, which may be opened and closed several times during the actor's life. Each opening has a number, so
 * that responses for an earlier one can be ignored. Only used on the actor.
 */
final class CurrentLog {

    private static final Logger LOG = LoggerFactory.getLogger(Partition.class);

    private final ReplicaLogs logs;
    private final TopicPartition partition;
    private final Consumer<OwnMessage> mailbox;
    private @Nullable ReplicaLog log;
    private int opening;

    /** @param mailbox sends the results of flushes to the replica's actor; called from any thread */
    CurrentLog(ReplicaLogs logs, TopicPartition partition, Consumer<OwnMessage> mailbox) {
        this.logs = logs;
        this.partition = partition;
        this.mailbox = mailbox;
    }

    /** Null before the first opening, and when the log cannot be used. */
    @Nullable
    ReplicaLog get() {
        return log;
    }

    /**
     * Below this offset all records are committed and all transactions have ended. Equals the high watermark if no
     * transaction is open.
     */
    long lastStableOffset(ReplicaState state) {
        if (log == null) return state.highWatermark();
        return Math.max(state.logStartOffset(), log.producers().lastStableOffset(state.highWatermark()));
    }

    /** The number of the latest opening. */
    int opening() {
        return opening;
    }

    boolean isOpening(int number) {
        return log != null && number == opening;
    }

    void opened(ReplicaLog newLog) {
        log = newLog;
        opening++;
        int number = opening;
        newLog.failure().thenAccept(cause -> mailbox.accept(new OwnMessage.FlushDone(number, -1, cause)));
    }

    void flush(long upToOffset) {
        if (log == null) throw new IllegalStateException("a closed log cannot be flushed");
        int number = opening;
        CompletionStage<Long> done = log.flush(upToOffset);
        done.whenComplete((offset, failure) ->
                mailbox.accept(new OwnMessage.FlushDone(number, failure == null ? offset : -1, cause(failure))));
    }

    private static @Nullable Throwable cause(@Nullable Throwable failure) {
        return failure == null ? null : Stages.cause(failure);
    }

    /** Flushes, and keeps the files, which {@link #delete} may still remove. @return whether all went well */
    boolean close() {
        if (log == null) return true;
        try {
            log.close();
            return true;
        } catch (IOException | RuntimeException trouble) {
            warn("a log could not be closed well", trouble);
            return false;
        }
    }

    /** Closes a log that cannot be used any more. */
    void abandon() {
        close();
        log = null;
    }

    /**
     * Deletes the files, even if the log could not be opened. A failure is only logged.
     *
     * @param mayHaveFiles whether files may exist although the log is not open
     */
    void delete(boolean mayHaveFiles) {
        ReplicaLog deleting = log;
        log = null;
        try {
            if (deleting != null) deleting.delete();
            else if (mayHaveFiles) logs.deleteFiles(partition);
        } catch (IOException trouble) {
            warn("the files of a log could not be deleted", trouble);
        }
    }

    private void warn(String what, Exception cause) {
        LOG.atWarn().addKeyValue("partition", partition).setCause(cause).log(what);
    }
}
