package akkord.actors.partition.append;

import java.util.ArrayList;
import java.util.List;

/** Admitted appends that wait to be written together; bounded by number and bytes. */
public final class AppendQueue {

    private final int appendsMax;
    private final int bytesMax;
    private List<PendingAppend> waiting = new ArrayList<>();
    private long bytes;

    public AppendQueue(int appendsMax, int bytesMax) {
        this.appendsMax = appendsMax;
        this.bytesMax = bytesMax;
    }

    public void add(PendingAppend append) {
        waiting.add(append);
        bytes += append.bytes().remaining();
    }

    public boolean isEmpty() {
        return waiting.isEmpty();
    }

    /** Whether the limit on number or bytes is reached, so the appends must be written now. */
    public boolean isFull() {
        return waiting.size() >= appendsMax || bytes >= bytesMax;
    }

    /** Removes and returns all appends. */
    public List<PendingAppend> take() {
        List<PendingAppend> taken = waiting;
        waiting = new ArrayList<>();
        bytes = 0;
        return taken;
    }
}
