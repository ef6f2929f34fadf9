package akkord.protocol.door.amqp.v091.core;

import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/** Numbers a channel's publishes, and turns their results into confirms. A result does not wait for those of earlier publishes. */
public final class Confirms {

    /** A {@code basic.ack} or {@code basic.nack}. */
    public record Confirm(long tag, boolean multiple, boolean isStored) {}

    /** The publishes without a result, oldest first. */
    private final Set<Long> open = new LinkedHashSet<>(2);

    private final List<Confirm> unsent = new ArrayList<>(0);
    private long lastTag;

    /** Returns the number of a new publish. */
    public long started() {
        open.add(++lastTag);
        return lastTag;
    }

    /** Merges the result into the previous confirm if that is its neighbour, has the same result, and no earlier publish is open. */
    public void finished(long tag, boolean isStored) {
        boolean isOldest = open.iterator().next() == tag;
        open.remove(tag);
        int last = unsent.size() - 1;
        if (isOldest
                && last >= 0
                && unsent.get(last).tag() == tag - 1
                && unsent.get(last).isStored() == isStored) unsent.set(last, new Confirm(tag, true, isStored));
        else unsent.add(new Confirm(tag, false, isStored));
    }

    public List<Confirm> takeUnsent() {
        if (unsent.isEmpty()) return List.of();
        List<Confirm> taken = List.copyOf(unsent);
        unsent.clear();
        return taken;
    }
}
