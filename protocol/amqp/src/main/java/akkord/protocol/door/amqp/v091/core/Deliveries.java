package akkord.protocol.door.amqp.v091.core;

import static akkord.protocol.door.amqp.v091.frame.ReplyCode.PRECONDITION_FAILED;

import akkord.protocol.door.amqp.v091.frame.AmqpException;
import akkord.protocol.queue.Outcome;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;

/**
 * The delivery tags of a channel, its unacknowledged messages, and its prefetch limits.
 *
 * @param <C> identifies a consumer to the caller
 */
public final class Deliveries<C> {

    /** @param isPulled by {@code basic.get}, to which no prefetch applies */
    public record Unacknowledged<C>(long tag, C consumer, long messageId, boolean isPulled) {}

    public record Settlement<C>(Unacknowledged<C> delivery, Outcome outcome) {}

    private final NavigableMap<Long, Unacknowledged<C>> open = new TreeMap<>();
    private List<Settlement<C>> uncommitted = new ArrayList<>(0);
    private long lastTag;
    /** The consumers' messages that are open or uncommitted. */
    private int prefetched;

    private int channelPrefetch;
    private int consumerPrefetch;

    /** The tag of a message that needs no acknowledgement. */
    public long nextTag() {
        return ++lastTag;
    }

    /** Returns the message's tag. */
    public long add(C consumer, long messageId, boolean isPulled) {
        long tag = nextTag();
        open.put(tag, new Unacknowledged<>(tag, consumer, messageId, isPulled));
        if (!isPulled) prefetched++;
        return tag;
    }

    /** Settles one message, or all up to it. Tag 0 with {@code multiple} stands for all. */
    public List<Settlement<C>> settle(long tag, boolean multiple, Outcome outcome) {
        return released(take(tag, multiple, outcome));
    }

    /** As {@link #settle}, but the messages count against the prefetch until {@link #commit}. */
    public void settleAtCommit(long tag, boolean multiple, Outcome outcome) {
        uncommitted.addAll(take(tag, multiple, outcome));
    }

    public List<Settlement<C>> commit() {
        List<Settlement<C>> committed = uncommitted;
        uncommitted = new ArrayList<>(0);
        return released(committed);
    }

    public void rollback() {
        for (Settlement<C> undone : uncommitted) open.put(undone.delivery().tag(), undone.delivery());
        uncommitted = new ArrayList<>(0);
    }

    public int size() {
        return open.size() + uncommitted.size();
    }

    /** @param count 0 for no limit */
    public void limitChannel(int count) {
        channelPrefetch = count;
    }

    /** @param count 0 for no limit */
    public void limitEachConsumer(int count) {
        consumerPrefetch = count;
    }

    /** Whether the channel's limit allows another delivery. */
    public boolean hasRoom() {
        return channelPrefetch == 0 || prefetched < channelPrefetch;
    }

    /** The most messages that one consumer may take from its queue; 0 for no limit. */
    public int prefetchOfConsumer() {
        if (channelPrefetch == 0 || consumerPrefetch == 0) return Math.max(channelPrefetch, consumerPrefetch);
        return Math.min(channelPrefetch, consumerPrefetch);
    }

    private List<Settlement<C>> take(long tag, boolean multiple, Outcome outcome) {
        if (!multiple) {
            Unacknowledged<C> one = open.remove(tag);
            if (one == null) throw unknown(tag);
            return List.of(new Settlement<>(one, outcome));
        }
        if (tag != 0 && !open.containsKey(tag)) throw unknown(tag);
        List<Settlement<C>> taken = new ArrayList<>();
        while (!open.isEmpty() && (tag == 0 || open.firstKey() <= tag))
            taken.add(new Settlement<>(open.pollFirstEntry().getValue(), outcome));
        return taken;
    }

    private List<Settlement<C>> released(List<Settlement<C>> settlements) {
        for (Settlement<C> settlement : settlements) if (!settlement.delivery().isPulled()) prefetched--;
        return settlements;
    }

    private static AmqpException unknown(long tag) {
        return PRECONDITION_FAILED.because("unknown delivery tag " + Long.toUnsignedString(tag)
                + ": a message is settled once, on the channel that delivered it");
    }
}
