package akkord.persistence.log;

import akkord.persistence.log.file.Force;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * Tracks how far a log is durable: in its own files, or by copies in the {@link WriteAheadLog}. A failed flush is never retried: the
 * kernel may have dropped the pages, and a second flush would report success. Read by any thread; forced and lowered under the log's lock.
 */
final class FlushProgress {

    private final Force force;
    private final Path folder;
    private final CompletableFuture<IOException> failure = new CompletableFuture<>();
    private volatile long offset;

    /** All records below it are durable in the log's own files. Guarded by the log's lock. */
    private long offsetInPlace;

    /** The segment and the position at which {@link #offset} lies; null while only a flush in place may advance it. */
    private @Nullable Segment segment;

    private int position;

    /**
     * Whether the folder must be forced. Initially true: the previous process may have died before its new files were
     * durable.
     */
    private volatile boolean namesAreNew = true;

    FlushProgress(Force force, Path folder, long offset) {
        this.force = force;
        this.folder = folder;
        this.offset = offset;
        this.offsetInPlace = offset;
    }

    /** All records below this offset are durable, and so are the directory entries of their files. */
    long offset() {
        return offset;
    }

    /** The position up to which that segment is durable; -1 if the next flush must be in place. */
    synchronized int positionIn(Segment active) {
        return active == segment && !failure.isDone() ? position : -1;
    }

    /** Makes the next flush one in place. */
    synchronized void forgetPosition() {
        segment = null;
    }

    /** Notes that all of {@code state} is durable. Returns the new {@link #offset()}. */
    synchronized long reached(LogState state) {
        if (state.logEndOffset() < offset) return offset;
        offset = state.logEndOffset();
        segment = state.active();
        position = state.activeBytes();
        return offset;
    }

    /** Completes with the cause when a flush fails. The log then accepts no more writes. */
    CompletionStage<IOException> failure() {
        return failure;
    }

    void failed(IOException cause) {
        failure.complete(cause);
    }

    void check() throws IOException {
        if (failure.isDone())
            throw new IOException("an earlier flush of " + folder + " failed: restart the node", failure.join());
    }

    /**
     * Call after creating a segment and before publishing it, so that a flush that covers it also forces the folder.
     */
    void named() {
        namesAreNew = true;
    }

    /** Forces the folder, which makes deletions durable. */
    void forceNames() throws IOException {
        try {
            force.folder(folder);
        } catch (IOException cause) {
            failed(cause);
            throw cause;
        }
    }

    /** Call after the log was truncated. */
    synchronized void lowerTo(long logEndOffset) {
        offset = Math.min(offset, logEndOffset);
        offsetInPlace = Math.min(offsetInPlace, logEndOffset);
    }

    /** Forces the part of {@code now} that is not durable in the log's own files yet. Returns the new {@link #offset()}. */
    long force(LogState now) throws IOException {
        if (offsetInPlace >= now.logEndOffset() && !namesAreNew) return offset;
        check();
        try {
            for (int i = now.indexOf(offsetInPlace); i < now.segments().length; i++) now.segments()[i].force(force);
            if (namesAreNew) {
                // Cleared before forcing, so that a file created meanwhile sets it again.
                namesAreNew = false;
                force.folder(folder);
            }
        } catch (IOException cause) {
            failed(cause);
            throw cause;
        }
        offsetInPlace = Math.max(offsetInPlace, now.logEndOffset());
        return reached(now);
    }
}
