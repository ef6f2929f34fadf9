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
 * Appends that would begin a transaction here. Each waits for the word of its producer's coordinator, and what the same producer
 * sends meanwhile waits behind it; nobody else does. Only touched by the actor.
 */
public final class JoiningProducers {

    private record Producer(long id, short epoch) {}

    /** What one coordinator is asked, once for all that wait for it. */
    public static final class Question {

        private final Producer producer;
        private final TransactionalProducer transactional;
        private final List<PendingAppend> waiting = new ArrayList<>(1);

        private Question(Producer producer, TransactionalProducer transactional) {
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
    private final Map<Producer, Question> asked = new LinkedHashMap<>();
    private int waiting;

    /** @param waitingMax so many appends may wait */
    public JoiningProducers(int waitingMax) {
        this.waitingMax = waitingMax;
    }

    public boolean isFull() {
        return waiting >= waitingMax;
    }

    /** Whether there is something that {@code append} must not overtake. */
    public boolean isBehind(PendingAppend append) {
        return !asked.isEmpty() && asked.containsKey(producer(append));
    }

    /** Returns what is to be asked now; null: it has been. */
    @Nullable
    public Question add(PendingAppend append, TransactionalProducer transactional) {
        Producer producer = producer(append);
        Question question = asked.get(producer);
        boolean isNew = question == null;
        if (question == null) question = new Question(producer, transactional);
        if (isNew) asked.put(producer, question);
        question.waiting.add(append);
        waiting++;
        return isNew ? question : null;
    }

    private static Producer producer(PendingAppend append) {
        return new Producer(append.producerId(), append.producerEpoch());
    }

    /** Takes out all that have waited for this answer; none if it is not awaited any more. */
    public List<PendingAppend> answered(Question question) {
        if (!asked.remove(question.producer, question)) return List.of();
        waiting -= question.waiting.size();
        return question.waiting;
    }

    /**
     * A marker was written: takes out what belonged to the transaction that it ends. What joins by being written is of the next
     * one if it has the marker's epoch, and may come before the marker does; else a producer hears of the end first.
     */
    public List<PendingAppend> ended(TransactionMarker marker) {
        if (asked.isEmpty()) return List.of();
        List<PendingAppend> late = new ArrayList<>();
        for (Iterator<Question> all = asked.values().iterator(); all.hasNext(); ) {
            Question question = all.next();
            boolean isNext = question.transactional.joins() && question.epoch() == marker.epoch();
            if (question.producerId() != marker.producerId() || question.epoch() > marker.epoch() || isNext) continue;
            all.remove();
            late.addAll(question.waiting);
        }
        waiting -= late.size();
        return late;
    }

    public void refuseAll(Refusal why) {
        List<Question> all = List.copyOf(asked.values());
        asked.clear();
        waiting = 0;
        for (Question question : all)
            for (PendingAppend append : question.waiting) {
                append.refuse(why);
                append.release();
            }
    }
}
