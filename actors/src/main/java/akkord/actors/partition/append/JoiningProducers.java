package akkord.actors.partition.append;

import akkord.protocol.domain.Refusal;
import akkord.protocol.transaction.TransactionMarker;
import akkord.protocol.transaction.TransactionalProducer;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Appends that would begin a transaction on this partition, waiting for their coordinator's response. Later appends of
 * the same producer wait behind them; other producers do not. Only used on the actor.
 */
public final class JoiningProducers {

    private record Producer(long id, short epoch) {}

    /** One request to a coordinator, shared by all appends that wait for it. */
    public static final class JoinRequest {

        private final Producer producer;
        private final TransactionalProducer transactional;
        private final List<PendingAppend> waiting = new ArrayList<>(1);

        private JoinRequest(Producer producer, TransactionalProducer transactional) {
            this.producer = producer;
            this.transactional = transactional;
        }

        public long producerId() {
            return producer.id();
        }

        public short epoch() {
            return producer.epoch();
        }

        public TransactionalProducer transactional() {
            return transactional;
        }
    }

    private final int waitingMax;
    private final Map<Producer, JoinRequest> asked = new LinkedHashMap<>();
    private int waiting;

    /** @param waitingMax the maximum number of waiting appends */
    public JoiningProducers(int waitingMax) {
        this.waitingMax = waitingMax;
    }

    public boolean isFull() {
        return waiting >= waitingMax;
    }

    /** Whether earlier appends of the same producer and epoch are waiting. */
    public boolean isBehind(PendingAppend append) {
        return !asked.isEmpty() && asked.containsKey(producer(append));
    }

    /** Returns the request to send, or null if one is already pending for this producer. */
    @Nullable
    public JoinRequest add(PendingAppend append, TransactionalProducer transactional) {
        Producer producer = producer(append);
        JoinRequest join = asked.get(producer);
        boolean isNew = join == null;
        if (join == null) join = new JoinRequest(producer, transactional);
        if (isNew) asked.put(producer, join);
        join.waiting.add(append);
        waiting++;
        return isNew ? join : null;
    }

    private static Producer producer(PendingAppend append) {
        return new Producer(append.producerId(), append.producerEpoch());
    }

    /** Removes and returns the appends that waited for this request; none if it is no longer pending. */
    public List<PendingAppend> answered(JoinRequest join) {
        if (!asked.remove(join.producer, join)) return List.of();
        waiting -= join.waiting.size();
        return join.waiting;
    }

    /**
     * Removes and returns the appends of the transaction that {@code marker} has ended. If the producer adds partitions
     * implicitly, appends with the marker's epoch belong to the next transaction and stay: they may arrive before the
     * marker. Other producers begin the next transaction only after the end is confirmed.
     */
    public List<PendingAppend> ended(TransactionMarker marker) {
        if (asked.isEmpty()) return List.of();
        List<PendingAppend> late = new ArrayList<>();
        for (Iterator<JoinRequest> all = asked.values().iterator(); all.hasNext(); ) {
            JoinRequest join = all.next();
            boolean isNext = join.transactional.joins() && join.epoch() == marker.epoch();
            if (join.producerId() != marker.producerId() || join.epoch() > marker.epoch() || isNext) continue;
            all.remove();
            late.addAll(join.waiting);
        }
        waiting -= late.size();
        return late;
    }

    public void refuseAll(Refusal why) {
        List<JoinRequest> all = List.copyOf(asked.values());
        asked.clear();
        waiting = 0;
        for (JoinRequest join : all)
            for (PendingAppend append : join.waiting) {
                append.refuse(why);
                append.release();
            }
    }
}
