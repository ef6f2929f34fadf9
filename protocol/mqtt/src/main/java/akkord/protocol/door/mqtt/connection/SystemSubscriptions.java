package akkord.protocol.door.mqtt.connection;

import akkord.protocol.door.mqtt.cluster.SystemTopics;
import akkord.protocol.door.mqtt.packet.Message;
import akkord.protocol.door.mqtt.packet.TopicFilters;
import akkord.protocol.door.mqtt.session.Subscribing.SharedDelivery;
import akkord.protocol.services.fanout.core.FilterSyntax;
import akkord.protocol.services.fanout.core.FilterTrie;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** One connection's filters below {@code $SYS}, and the messages that wait for it. Any thread. */
final class SystemSubscriptions implements Consumer<Message> {

    /** The messages have QoS 0, so a client that does not read them loses the oldest. */
    private static final long WAITING_BYTES_MAX = 256 << 10;

    private final SystemTopics topics;
    private final ConnectionLoop loop;
    private final FilterTrie<String> filters = new FilterTrie<>(FilterSyntax.MQTT);
    private final Queue<SharedDelivery> waiting = new ArrayDeque<>();
    private long waitingBytes;

    SystemSubscriptions(SystemTopics topics, ConnectionLoop loop) {
        this.topics = topics;
        this.loop = loop;
    }

    synchronized void add(String filter) {
        filters.add(filter, filter);
        topics.listen(this);
    }

    synchronized void remove(String filter) {
        filters.remove(filter, filter);
        if (filters.isEmpty()) close();
    }

    void sendCounters(String filter) {
        for (Message each : topics.counters())
            if (TopicFilters.covers(filter, each.topic())) enqueue(filter, each, true);
    }

    @Override
    public synchronized void accept(Message message) {
        filters.match(message.topic(), filter -> enqueue(filter, message, false));
    }

    synchronized @Nullable SharedDelivery poll() {
        SharedDelivery next = waiting.poll();
        if (next != null) waitingBytes -= next.message().weight();
        return next;
    }

    void close() {
        topics.stopListening(this);
    }

    private synchronized void enqueue(String filter, Message message, boolean isRetained) {
        if (waiting.isEmpty()) loop.wake();
        waiting.add(new SharedDelivery(filter, message, isRetained, () -> {}));
        waitingBytes += message.weight();
        while (waitingBytes > WAITING_BYTES_MAX) poll();
    }
}
