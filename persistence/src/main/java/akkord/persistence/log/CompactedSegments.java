package akkord.persistence.log;

import akkord.persistence.log.checkpoint.CleanPoint;
import akkord.persistence.log.compaction.CompactionState;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The changes that compaction makes to an open log: it replaces segments and stores the {@link CompactionState}. A pass runs in the
 * background, so each change takes the log's lock and checks that the log was not truncated or closed since the pass began.
 */
final class CompactedSegments {

    private final OpenLog log;

    /** Null until it has been read from the {@link CleanPoint}. Changed under the log's lock. */
    private volatile @Nullable CompactionState state;

    /** Guarded by the log's lock. */
    private int truncations;

    /** A replacement whose old segments are not all deleted yet. Guarded by the log's lock. */
    private @Nullable SegmentReplacement undeleted;

    CompactedSegments(OpenLog log) {
        this.log = log;
    }

    /** The first call reads a file. */
    CompactionState state() throws IOException {
        CompactionState known = state;
        if (known != null) return known;
        synchronized (log) {
            if (state == null) state = load();
            return state;
        }
    }

    /** Null before the first call of {@link #state}. */
    @Nullable
    CompactionState stateIfLoaded() {
        return state;
    }

    /** A clean point beyond the log's end belongs to records that are lost. */
    private CompactionState load() throws IOException {
        CompactionState stored = CleanPoint.read(log.folder);
        if (stored.cleanBelow() <= log.state().logEndOffset()) return stored;
        CleanPoint.write(log.folder, CompactionState.NONE);
        return CompactionState.NONE;
    }

    /** How often the log has been truncated. A pass is void once this number has changed. */
    int truncations() {
        synchronized (log) {
            return truncations;
        }
    }

    /**
     * Creates the segment that will replace {@code former}. Opening or emptying a log removes the file that marks a segment as
     * unfinished, so none may be created after that: recovery would take it for finished.
     */
    SegmentReplacement begin(List<Segment> former, int truncationsBefore) throws IOException {
        Path fresh = SegmentReplacement.note(log.resources.force(), log.folder, former.get(0));
        SegmentReplacement begun = null;
        try {
            synchronized (log) {
                if (log.isClosed() || truncations != truncationsBefore)
                    throw new IOException(log.folder + " was closed or cut while it was compacted");
                begun = SegmentReplacement.begin(
                        log.resources.files(),
                        log.resources.force(),
                        fresh,
                        former,
                        log.settings().indexIntervalBytes());
                return begun;
            }
        } finally {
            if (begun == null) SegmentReplacement.forget(fresh);
        }
    }

    /** Puts the new segment into the log. Owner only. False if the segments that it was made from have changed. */
    boolean swapIn(SegmentReplacement replacement, int truncationsBefore) throws IOException {
        synchronized (log) {
            log.checkWritable();
            if (truncations != truncationsBefore || !replacement.fits(log.state())) return false;
            log.publish(replacement.decide(log.state()));
            undeleted = replacement;
            return true;
        }
    }

    /** Deletes the segments that the last {@link #swapIn} replaced. Holds the lock for one segment at a time. */
    void deleteReplaced() throws IOException {
        SegmentReplacement due;
        synchronized (log) {
            due = undeleted;
        }
        if (due == null || !due.deleteFormer(former -> deleteIfStillDue(due, former))) return;
        synchronized (log) {
            if (undeleted == due) undeleted = null;
        }
    }

    /** After a close or a truncation, the segment's file names may belong to a newer segment or another log. */
    private boolean deleteIfStillDue(SegmentReplacement due, Segment former) throws IOException {
        synchronized (log) {
            if (undeleted != due || log.isClosed()) return false;
            former.delete();
            return true;
        }
    }

    /** Stores the result of a pass. False if the log was closed or truncated during it. */
    boolean finishPass(CompactionState after, int truncationsBefore) throws IOException {
        synchronized (log) {
            if (log.isClosed() || truncations != truncationsBefore) return false;
            CleanPoint.write(log.folder, after);
            state = after;
            return true;
        }
    }

    /**
     * Voids a running pass, and lowers the state to {@code offset}. Replaced segments are deleted now, or a crash could bring them
     * back behind the new end. The caller holds the log's lock.
     */
    void beforeTruncation(long offset) throws IOException {
        truncations++;
        if (undeleted != null)
            undeleted.deleteFormer(former -> {
                former.delete();
                return true;
            });
        undeleted = null;
        CompactionState before = state();
        if (before.dirtyFrom() <= offset && !CleanPoint.isAbove(log.folder, offset)) return;
        CompactionState after = before.truncatedTo(offset);
        CleanPoint.write(log.folder, after);
        log.resources.force().folder(log.folder);
        state = after;
    }
}
