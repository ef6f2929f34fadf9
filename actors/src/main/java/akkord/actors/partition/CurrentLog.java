package akkord.actors.partition;

import akkord.actors.partition.core.ReplicaState;
import akkord.actors.partition.storage.ReplicaLog;
import akkord.actors.partition.storage.ReplicaLogs;
import akkord.protocol.domain.TopicPartition;
import java.io.IOException;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A replica's log, which may be opened and closed several times while the replica's actor lives. Each opening has a
 * number: an answer that belongs to an earlier one says nothing of the log that is open now. Only touched by the actor.
 */
final class CurrentLog {

    private static final Logger LOG = LoggerFactory.getLogger(Partition.class);

    private final ReplicaLogs logs;
    private final TopicPartition partition;
    private final Consumer<OwnMessage> mailbox;
    private @Nullable ReplicaLog log;
    private int opening;

    /** @param mailbox of the replica's actor, which hears there how flushes have ended; any thread uses it */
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

    /** Below it everything is committed, and every transaction has ended; the high watermark where there are none. */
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
        return failure instanceof CompletionException ? failure.getCause() : failure;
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
     * Also when the log could not be opened. A failure is told, but does not hold up the rest of the node.
     *
     * @param mayHaveFiles whether there may be files of a log that is not open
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
