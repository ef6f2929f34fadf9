package akkord.protocol.queue.keeper;

import akkord.protocol.queue.CopyId;
import java.util.List;

/**
 * Consecutive records that are copies of consecutive messages of one source.
 *
 * @param id of the first record
 */
public record CopyRun(long first, long count, CopyId id) {

    /** Keeps a report well below the size of a message between nodes. */
    public static final int PER_REPORT_MAX = 500;

    public CopyId idAt(long offset) {
        return new CopyId(id.source(), id.number() + offset - first, id.doneBelow());
    }

    /** Appends a record, and extends the last run if the record continues it. */
    public static void append(List<CopyRun> runs, long offset, CopyId id) {
        CopyRun last = runs.isEmpty() ? null : runs.get(runs.size() - 1);
        if (last != null
                && last.first + last.count == offset
                && last.idAt(offset).equals(id))
            runs.set(runs.size() - 1, new CopyRun(last.first, last.count + 1, last.id));
        else runs.add(new CopyRun(offset, 1, id));
    }
}
