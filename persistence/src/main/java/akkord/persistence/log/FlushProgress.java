package akkord.persistence.log;

import akkord.persistence.log.file.Force;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Tracks how far a log is durable. A failed flush is never retried: the kernel may have dropped the pages, and a second
 * flush would report success. Read by any thread, advanced under the log's lock.
 */
final class FlushProgress {

    private final Force force;
    private final Path folder;
    private final CompletableFuture<IOException> failure = new CompletableFuture<>();
    private volatile long offset;

    /**
     * Whether the folder must be forced. Initially true: the previous process may have died before its new files were
     * durable.
     */
    private volatile boolean namesAreNew = true;

    FlushProgress(Force force, Path folder, long offset) {
        this.force = force;
        this.folder = folder;
        this.offset = offset;
    }

    /** All records below this offset are durable, and so are the directory entries of their files. */
    long offset() {
        return offset;
    }

    /** Completes with the cause when a flush fails. The log then accepts no more writes. */
    CompletionStage<IOException> failure() {
        return failure;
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
        } catch (IOException failed) {
            failure.complete(failed);
            throw failed;
        }
    }

    /** Call after the log was truncated. */
    void lowerTo(long logEndOffset) {
        offset = Math.min(offset, logEndOffset);
    }

    /** Forces the part of {@code now} that is not durable yet. Returns the new {@link #offset()}. */
    long force(LogState now) throws IOException {
        if (offset >= now.logEndOffset() && !namesAreNew) return offset;
        check();
        try {
            for (int i = now.indexOf(offset); i < now.segments().length; i++) now.segments()[i].force(force);
            if (namesAreNew) {
                // Cleared before forcing, so that a file created meanwhile sets it again.
                namesAreNew = false;
                force.folder(folder);
            }
        } catch (IOException failed) {
            failure.complete(failed);
            throw failed;
        }
        offset = Math.max(offset, now.logEndOffset());
        return offset;
    }
}
