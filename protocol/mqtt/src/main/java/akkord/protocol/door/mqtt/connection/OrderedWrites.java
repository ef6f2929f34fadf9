package akkord.protocol.door.mqtt.connection;

import akkord.protocol.domain.TopicIdPartition;
import akkord.protocol.domain.TopicPartition;
import akkord.protocol.door.mqtt.cluster.Broker;
import akkord.protocol.door.mqtt.session.Outcome;
import akkord.protocol.services.fanout.core.Ordering.Predecessor;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.Executor;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Keeps one connection's messages in order across partitions. A write waits until the writes to another partition are done, and names
 * their offsets as its predecessors, for which subscribers wait. Event loop only.
 */
final class OrderedWrites {

    private record Write(
            TopicPartition partition, BiConsumer<List<Predecessor>, Consumer<Outcome>> start, Consumer<Outcome> done) {}

    private final Broker broker;
    private final Executor loop;
    private final Queue<Write> waiting = new ArrayDeque<>(0);
    private @Nullable TopicPartition current;
    private int inFlight;

    /** The offset of the last write to the current partition, or -1. */
    private long lastOffset = -1;

    /** For the writes to the current partition, the oldest first. */
    private List<Predecessor> predecessors = List.of();

    OrderedWrites(Broker broker, Executor loop) {
        this.broker = broker;
        this.loop = loop;
    }

    /**
     * @param start writes the record with the given predecessors, and reports the outcome on any thread
     * @param done runs on the event loop
     */
    void write(
            TopicPartition partition, BiConsumer<List<Predecessor>, Consumer<Outcome>> start, Consumer<Outcome> done) {
        waiting.add(new Write(partition, start, done));
        startNext();
    }

    private void startNext() {
        while (!waiting.isEmpty()) {
            Write next = waiting.element();
            if (!next.partition().equals(current) && broker.settings().orderedTopicsMax() > 0) {
                if (inFlight > 0) return;
                switchTo(next.partition());
            }
            waiting.remove();
            inFlight++;
            next.start().accept(predecessors, outcome -> loop.execute(() -> finish(next, outcome)));
        }
    }

    private void finish(Write write, Outcome outcome) {
        inFlight--;
        if (outcome instanceof Outcome.Written written) lastOffset = Math.max(lastOffset, written.offset());
        startNext();
        write.done().accept(outcome);
    }

    private void switchTo(TopicPartition partition) {
        TopicIdPartition left = current == null || lastOffset < 0 ? null : identified(current);
        List<Predecessor> all = new ArrayList<>(predecessors);
        if (left != null) all.add(new Predecessor(left, lastOffset));
        TopicIdPartition entered = identified(partition);
        current = partition;
        lastOffset = -1;
        for (Predecessor each : all) if (each.partition().equals(entered)) lastOffset = each.offset();
        all.removeIf(each -> each.partition().equals(entered));
        int dropped = Math.max(0, all.size() - broker.settings().orderedTopicsMax());
        predecessors = List.copyOf(all.subList(dropped, all.size()));
    }

    private @Nullable TopicIdPartition identified(TopicPartition partition) {
        return broker.metadata()
                .image()
                .topic(partition.topic())
                .map(topic -> new TopicIdPartition(topic.id(), partition.partition()))
                .orElse(null);
    }
}
