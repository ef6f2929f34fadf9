package akkord.protocol.door.amqp.v091.core;

import java.util.ArrayList;
import java.util.List;

/** Numbers the results of a channel's publishes, which it gets in their order, and merges neighbours with the same result. */
public final class Confirms {

    /** A {@code basic.ack} or {@code basic.nack}. */
    public record Confirm(long tag, boolean multiple, boolean isStored) {}

    private final List<Confirm> unsent = new ArrayList<>(0);
    private long lastTag;

    public void add(boolean isStored) {
        int last = unsent.size() - 1;
        if (last >= 0 && unsent.get(last).isStored() == isStored)
            unsent.set(last, new Confirm(++lastTag, true, isStored));
        else unsent.add(new Confirm(++lastTag, false, isStored));
    }

    public List<Confirm> takeUnsent() {
        if (unsent.isEmpty()) return List.of();
        List<Confirm> taken = List.copyOf(unsent);
        unsent.clear();
        return taken;
    }
}
