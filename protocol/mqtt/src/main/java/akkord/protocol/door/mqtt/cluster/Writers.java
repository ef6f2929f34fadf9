package akkord.protocol.door.mqtt.cluster;

import akkord.protocol.codec.LogRecord;
import akkord.protocol.domain.TopicPartition;
import akkord.protocol.door.mqtt.packet.Reason;
import akkord.protocol.door.mqtt.packet.ReasonCode;
import akkord.protocol.door.mqtt.session.Outcome;
import akkord.protocol.metadata.MetadataCache;
import akkord.protocol.services.client.Client;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/** The node's {@link PartitionWriter} for each partition. Any thread. */
final class Writers {

    private final Client node;
    private final MetadataCache metadata;
    private final MqttSettings settings;
    private final Executor executor;
    private final StateLease lease;
    private final Map<TopicPartition, PartitionWriter> byPartition = new ConcurrentHashMap<>();

    Writers(Client node, MetadataCache metadata, MqttSettings settings, Executor executor, StateLease lease) {
        this.lease = lease;
        this.node = node;
        this.metadata = metadata;
        this.settings = settings;
        this.executor = executor;
    }

    static Outcome missing(String topic) {
        return new Outcome.Refused(new Reason(
                ReasonCode.IMPLEMENTATION_SPECIFIC_ERROR,
                "the route's topic " + topic + " does not exist; create it, or run `akkord mqtt route remove`"));
    }

    /** Never creates a topic: one that is made on first use would have the wrong settings. */
    void write(TopicPartition partition, List<LogRecord> records, Lane lane, Consumer<Outcome> done) {
        String topic = partition.topic();
        if (metadata.image().topics().containsKey(topic))
            byPartition
                    .computeIfAbsent(
                            partition,
                            first -> new PartitionWriter(
                                    node,
                                    partition,
                                    settings.batchBytesMax(),
                                    executor,
                                    topic.equals(MqttTopics.STATE)
                                            ? () -> CompletableFuture.completedFuture(null)
                                            : lease::await))
                    .write(records, lane, done);
        else if (List.of(MqttTopics.STATE, MqttTopics.RETAINED, settings.defaultTopic())
                .contains(topic)) {
            lane.isBroken = true;
            done.accept(new Outcome.Unknown("topic " + topic + " was deleted; the next CONNECT creates it again"));
        } else done.accept(missing(topic));
    }

    StateLease lease() {
        return lease;
    }

    void forgetDeletedTopics() {
        byPartition
                .keySet()
                .removeIf(partition -> metadata.image().partition(partition).isEmpty());
    }
}
