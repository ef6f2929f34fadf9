package akkord.protocol.services.queue.durable;

import akkord.protocol.domain.TopicPartition;
import akkord.protocol.queue.Outcome;
import akkord.protocol.services.queue.QueueMessage;
import akkord.protocol.services.queue.Subscription;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** The part of a client's transaction that takes effect as a whole or not at all. It is filled on one thread, and then committed once. */
public final class CommitWork {

    record Settling(DurableSubscription consumer, Outcome outcome) {}

    /** By name. */
    final Map<String, List<QueueMessage>> queues = new LinkedHashMap<>();

    final Map<String, List<QueueMessage>> topics = new LinkedHashMap<>();
    final Map<TopicPartition, List<QueueMessage>> partitions = new LinkedHashMap<>();
    final Map<Settling, List<Long>> settlements = new LinkedHashMap<>();

    private boolean requiresRoom;
    private volatile boolean mayHaveTakenEffect;

    /** Makes the commit fail at a full queue, also at one that would otherwise drop its oldest messages. */
    public void requireRoom() {
        requiresRoom = true;
    }

    boolean requiresRoom() {
        return requiresRoom;
    }

    public void publishToQueue(String queue, QueueMessage message) {
        queues.computeIfAbsent(queue, first -> new ArrayList<>()).add(message);
    }

    public void publishToTopic(String topic, QueueMessage message) {
        topics.computeIfAbsent(topic, first -> new ArrayList<>()).add(message);
    }

    public void publishToPartition(TopicPartition partition, QueueMessage message) {
        partitions.computeIfAbsent(partition, first -> new ArrayList<>()).add(message);
    }

    /** False, and nothing is added, unless the consumer is one of a durable queue. */
    public boolean settle(Subscription consumer, List<Long> ids, Outcome outcome) {
        if (!(consumer.unguarded() instanceof DurableSubscription durable)) return false;
        settlements
                .computeIfAbsent(new Settling(durable, outcome), first -> new ArrayList<>())
                .addAll(ids);
        return true;
    }

    /** If it is false after the commit has failed, nothing was stored or settled, and the consumers still hold their messages. */
    public boolean mayHaveTakenEffect() {
        return mayHaveTakenEffect;
    }

    void setMayHaveTakenEffect(boolean may) {
        mayHaveTakenEffect = may;
    }
}
