package akkord.protocol.door.kafka.produce;

import akkord.protocol.door.kafka.connection.Call;
import akkord.protocol.door.kafka.produce.ProduceTarget.Place;
import io.netty.util.Attribute;
import io.netty.util.AttributeKey;
import io.netty.util.concurrent.EventExecutor;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Queues one connection's batches for partitions that this node is about to lead: another node's leader hint (KIP-951)
 * reached the client before this node learned of the election. The batches wait briefly, in order, because a refused
 * client would retry only after {@code retry.backoff.ms}. Bounded by the connection's limit on requests in flight.
 * Event loop only.
 */
final class EarlyBatches {

    private static final AttributeKey<EarlyBatches> OF_CONNECTION = AttributeKey.valueOf("early batches");

    /** All nodes learn of an election within milliseconds of each other, or tens of milliseconds on a busy machine. */
    private static final long WAIT_NANOS_MAX = TimeUnit.MILLISECONDS.toNanos(150);

    private static final Logger LOG = LoggerFactory.getLogger(EarlyBatches.class);
    private static final long POLL_MILLIS = 2;

    /**
     * @param isEarly whether the batch must still wait for leadership
     * @param settle appends or refuses the batch; never throws
     */
    private record Batch(BooleanSupplier isEarly, Runnable settle, long untilNanos) {}

    private final EventExecutor loop;
    private final Map<Place, Deque<Batch>> waiting = new HashMap<>();

    private EarlyBatches(EventExecutor loop) {
        this.loop = loop;
    }

    /** Whether batches for {@code place} are queued, so that later ones must queue behind them. */
    static boolean areWaiting(Call call, Place place) {
        if (!call.ofConnection().hasAttr(OF_CONNECTION)) return false;
        EarlyBatches early = call.ofConnection().attr(OF_CONNECTION).get();
        return early != null && early.waiting.containsKey(place);
    }

    static void await(Call call, Place place, BooleanSupplier isEarly, Runnable settle) {
        Attribute<EarlyBatches> known = call.ofConnection().attr(OF_CONNECTION);
        EarlyBatches early = known.get();
        if (early == null) known.set(early = new EarlyBatches(call.eventLoop()));
        early.add(place, new Batch(isEarly, settle, System.nanoTime() + WAIT_NANOS_MAX));
    }

    private void add(Place place, Batch batch) {
        boolean first = waiting.isEmpty();
        waiting.computeIfAbsent(place, none -> new ArrayDeque<>()).add(batch);
        if (first) schedulePoll();
    }

    private void schedulePoll() {
        try {
            loop.schedule(this::poll, POLL_MILLIS, TimeUnit.MILLISECONDS);
        } catch (RejectedExecutionException stopping) {
            ArrayList<Deque<Batch>> all = new ArrayList<>(waiting.values());
            waiting.clear();
            all.forEach(ofPlace -> ofPlace.forEach(batch -> batch.settle().run()));
        }
    }

    private void poll() {
        List<Batch> due = new ArrayList<>();
        for (Iterator<Deque<Batch>> all = waiting.values().iterator(); all.hasNext(); ) {
            Deque<Batch> ofPlace = all.next();
            Batch head = ofPlace.element();
            if (System.nanoTime() - head.untilNanos() < 0 && isEarly(head)) continue;
            all.remove();
            due.addAll(ofPlace);
        }
        // Reschedule first, so that a failing batch does not strand the others.
        if (!waiting.isEmpty()) schedulePoll();
        for (Batch batch : due) batch.settle().run();
    }

    /** An exception here recurs when the batch is settled, and is reported to the client then. */
    private static boolean isEarly(Batch batch) {
        try {
            return batch.isEarly().getAsBoolean();
        } catch (RuntimeException fault) {
            LOG.error("the leader lookup for a waiting batch failed", fault);
            return false;
        }
    }
}
