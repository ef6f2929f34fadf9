package akkord.persistence.folders;

import akkord.persistence.log.LogCopy;
import akkord.persistence.log.PartitionLog;
import akkord.protocol.config.TopicSettings;
import akkord.protocol.domain.TopicId;
import akkord.protocol.domain.TopicPartition;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * An open log that can move to another folder while in use. The log is copied in the background; then its owner closes
 * it, copies the last bytes and reopens it in the new folder. Only {@link #failure} may be called by threads other than
 * the owner's.
 */
public final class PlacedLog {

    /** The most that the owner copies itself, blocking, to complete a move. */
    private static final long LAST_BYTES_MAX = 4 << 20;

    /** Called on any thread. */
    interface Listener {

        void closed(PlacedLog log);

        /** The log's whole folder may have failed. */
        void writeFailed();
    }

    private final FolderIndex index;
    private final LogMoves moves;
    private final Listener listener;
    private final TopicPartition partition;
    private final TopicId topicId;
    private final CompletableFuture<IOException> failure = new CompletableFuture<>();
    private volatile Volume folder;
    private volatile PartitionLog log;
    private volatile @Nullable LogMove move;
    private TopicSettings settings;

    /** The outcome of a move. */
    public sealed interface Outcome {

        /** There is no move, or it has more to copy. */
        enum Pending implements Outcome {
            PENDING
        }

        /** The log is in {@code folder} now. */
        record Moved(Path folder) implements Outcome {}

        /** The move to {@code folder} failed; the log stays in its old folder. */
        record Failed(Path folder, IOException why) implements Outcome {}
    }

    PlacedLog(
            FolderIndex index,
            LogMoves moves,
            Listener listener,
            TopicPartition partition,
            TopicId topicId,
            TopicSettings settings,
            Volume folder,
            PartitionLog log) {
        this.index = index;
        this.moves = moves;
        this.listener = listener;
        this.partition = partition;
        this.topicId = topicId;
        this.settings = settings;
        this.folder = folder;
        this.log = log;
        watch(log);
    }

    private void watch(PartitionLog opened) {
        opened.flushFailure().thenAccept(why -> {
            if (log != opened) return;
            failure.complete(why);
            listener.writeFailed();
        });
    }

    /** Reports a failed write, which triggers a check of the folders. */
    public void couldNotBeWritten() {
        listener.writeFailed();
    }

    /** The current log; a move replaces the instance. */
    public PartitionLog log() {
        return log;
    }

    /** Completes when nothing can be written any more until the node restarts: a flush, or the whole folder, has failed. */
    public CompletionStage<IOException> failure() {
        return failure;
    }

    public void updateSettings(TopicSettings newSettings) {
        settings = newSettings;
        log.updateSettings(newSettings);
    }

    /**
     * Starts moving the log to the given folder and cancels any other move. If the log is already there, only cancels.
     *
     * @param ownersTurn called on any thread when the owner should call {@link #moveOn}
     * @throws IOException if there is no such folder, or it cannot be used
     */
    public void moveTo(Path path, Runnable ownersTurn) throws IOException {
        Volume to = index.at(path);
        LogMove former = move;
        if (former != null && former.to() == to) return;
        giveUpMove();
        if (to == folder) return;
        LogCopy copy = LogCopy.begin(log, folder.logs(), to.logs(), topicId, moves.rate());
        LogMove begun = new LogMove(partition, copy, to, ownersTurn);
        move = begun;
        moves.catchUp(begun);
    }

    /**
     * Completes the move if little is left to copy.
     *
     * @throws IOException the log cannot be used any more
     */
    public Outcome moveOn() throws IOException {
        LogMove now = move;
        if (now == null || !now.awaitsOwner()) return Outcome.Pending.PENDING;
        IOException trouble = now.trouble();
        if (trouble != null) return failed(now, trouble);
        if (now.copy().missingBytes() > LAST_BYTES_MAX) {
            now.resume();
            moves.catchUp(now);
            return Outcome.Pending.PENDING;
        }
        log.close();
        try {
            now.copy().complete();
        } catch (IOException why) {
            now.copy().rollBack();
            open(folder);
            return failed(now, why);
        }
        // After an exception here it is unknown which copy is valid, so nothing is written until the log is reopened.
        index.moved(partition, topicId, now.to());
        move = null;
        open(now.to());
        moves.succeeded(now, log);
        return new Outcome.Moved(now.to().path);
    }

    private void open(Volume where) throws IOException {
        PartitionLog opened = where.logs().openLog(partition, topicId, settings);
        folder = where;
        log = opened;
        watch(opened);
    }

    private Outcome failed(LogMove failed, IOException why) {
        move = null;
        moves.remove(failed);
        return new Outcome.Failed(failed.to().path, why);
    }

    private void giveUpMove() {
        LogMove now = move;
        if (now == null) return;
        move = null;
        now.copy().giveUp();
        moves.remove(now);
    }

    /** The move in progress, or null. */
    @Nullable
    LogMove move() {
        return move;
    }

    TopicPartition partition() {
        return partition;
    }

    Volume folder() {
        return folder;
    }

    void folderFailed(FolderFailedException why) {
        failure.complete(why);
    }

    /** Flushes, and keeps the files. */
    public void close() throws IOException {
        giveUpMove();
        listener.closed(this);
        log.close();
    }

    /** Closes, and removes the files. */
    public void delete() throws IOException {
        giveUpMove();
        listener.closed(this);
        log.delete();
        index.deleted(partition, topicId);
    }
}
