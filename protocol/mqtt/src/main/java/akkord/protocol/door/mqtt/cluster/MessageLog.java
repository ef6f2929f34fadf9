package akkord.protocol.door.mqtt.cluster;

import akkord.protocol.batch.RecordBatch;
import akkord.protocol.codec.LogRecord;
import akkord.protocol.codec.PartitionHash;
import akkord.protocol.config.RoutingSettings;
import akkord.protocol.domain.ErrorCode;
import akkord.protocol.domain.RefusedException;
import akkord.protocol.domain.TopicIdPartition;
import akkord.protocol.domain.TopicPartition;
import akkord.protocol.door.mqtt.packet.Message;
import akkord.protocol.door.mqtt.packet.MessageRecords;
import akkord.protocol.door.mqtt.packet.Reason;
import akkord.protocol.door.mqtt.packet.ReasonCode;
import akkord.protocol.door.mqtt.session.Outcome;
import akkord.protocol.door.mqtt.state.Owner;
import akkord.protocol.grpc.v1.MqttNode;
import akkord.protocol.grpc.v1.MqttSlot;
import akkord.protocol.metadata.MetadataCache;
import akkord.protocol.metadata.TopicImage;
import akkord.protocol.queue.MessageHeaders;
import akkord.protocol.queue.QueueConfig;
import akkord.protocol.services.client.CallFailure;
import akkord.protocol.services.client.OwnWrites;
import akkord.protocol.services.common.TopicConfigs;
import akkord.protocol.services.fanout.core.Ordering.Predecessor;
import akkord.protocol.services.space.Space;
import akkord.protocol.services.space.SpaceRecords;
import java.nio.charset.StandardCharsets;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Writes messages to the topics of their routes. Callbacks run on any thread, also inside the call. Checks only the rights of wills. */
public final class MessageLog {

    private final Writers writers;
    private final OwnWrites sequenced;
    private final MetadataCache metadata;
    private final TopicConfigs configs;
    private final StateStore state;
    private final RetainedStore retained;
    private final WillRights wills;
    private final KnownOffsets known;
    private final OlderValues olderValues;

    MessageLog(
            Writers writers,
            OwnWrites sequenced,
            MetadataCache metadata,
            TopicConfigs configs,
            StateStore state,
            RetainedStore retained,
            WillRights wills,
            KnownOffsets known,
            OlderValues olderValues) {
        this.known = known;
        this.olderValues = olderValues;
        this.writers = writers;
        this.sequenced = sequenced;
        this.metadata = metadata;
        this.configs = configs;
        this.state = state;
        this.retained = retained;
        this.wills = wills;
    }

    /**
     * The topic's routing rule chooses the partition. Without a rule the client id does, so that all readers get a publisher's messages
     * in order. A retained message always goes by its MQTT topic, so that all readers agree on the last one.
     */
    public TopicPartition partitionOf(Message message) {
        String topic = state.routes().topicOf(message.topic());
        TopicImage image = metadata.image().topics().get(topic);
        if (image == null || image.partitions().size() == 1) return new TopicPartition(topic, 0);
        boolean isByName = message.retain();
        boolean isRuleByKey = RoutingSettings.of(image.config()).by().equals(RoutingSettings.DEFAULT.by());
        if (RoutingSettings.areSet(image.config()) && (isRuleByKey || !isByName))
            return new TopicPartition(topic, sequenced.router(image).applyAsInt(MessageRecords.record(message)));
        String key = isByName ? message.topic() : message.publisher();
        return new TopicPartition(topic, hashed(key, image));
    }

    /** Places a message of the exchange. Unless the topic has a routing rule, one partition for each node keeps a connection's order. */
    Space.Placed place(LogRecord message, int nodeId) {
        String name = SpaceRecords.nameOf(message.keyText());
        String stored = state.routes().topicOf(name);
        TopicImage topic = metadata.image()
                .topic(stored)
                .orElseThrow(() -> new RefusedException(
                        ErrorCode.INVALID_CONFIG,
                        "the route's topic " + stored
                                + " does not exist; create it, or run `akkord space route remove`"));
        LogRecord record = SpaceRecords.routed(stored, message);
        long ttlMillis = MessageHeaders.number(record.headers(), MessageHeaders.TTL);
        if (ttlMillis > 0 && MessageHeaders.number(record.headers(), MessageHeaders.EXPIRES_AT) < 0)
            record = MessageRecords.withHeader(
                    record, MessageHeaders.EXPIRES_AT, Long.toString(System.currentTimeMillis() + ttlMillis));
        int count = topic.partitions().size();
        int own =
                RoutingSettings.areSet(topic.config()) ? sequenced.router(topic).applyAsInt(record) : nodeId % count;
        TopicPartition to = new TopicPartition(stored, own);
        return new Space.Placed(to, olderValues.follow(record, name, name, to, List.of()));
    }

    /** The largest packet whose message fits one of the routed topics. */
    public int packetBytesMax() {
        int largest = 0;
        for (String topic : state.routes().topics()) {
            TopicImage image = metadata.image().topics().get(topic);
            largest = Math.max(
                    largest,
                    image == null ? Integer.MAX_VALUE : configs.of(image).maxMessageBytes());
        }
        return largest - Math.min(MqttTopics.RECORD_OVERHEAD_BYTES, largest / 8);
    }

    /** Finds a message that is too large before it is retained, or makes a batch of other clients' messages fail. */
    public @Nullable Reason refusal(Message message, String topic) {
        TopicImage image = metadata.image().topics().get(topic);
        if (image == null) return null;
        int bytesMax = configs.of(image).maxMessageBytes();
        // The weight counts characters, which take up to three bytes.
        if (3 * message.weight() + 3L * message.publisher().length() < bytesMax) return null;
        long bytes = RecordBatch.HEADER_BYTES + MessageRecords.record(message).storedBytes();
        if (bytes <= bytesMax) return null;
        return new Reason(
                ReasonCode.QUOTA_EXCEEDED,
                "the message takes " + bytes + " bytes, and topic " + topic + " allows " + bytesMax
                        + " (max.message.bytes)");
    }

    /** See {@link WriterFences#revoke}. */
    public CompletionStage<Void> fence(Collection<MqttNode> nodes) {
        return writers.fences().revoke(nodes);
    }

    public void append(
            Message message,
            TopicPartition partition,
            List<Predecessor> predecessors,
            Lane lane,
            Consumer<Outcome> done) {
        writers.write(
                partition,
                List.of(record(message, partition)),
                new Writers.Sender(lane, message.topic(), record -> ordered(record, message, partition, predecessors)),
                noting(message, partition, done));
    }

    /** See {@link RetainedStore#admit}. */
    public void admitRetained(Message message, Consumer<Outcome> done) {
        retained.admit(message, done);
    }

    public CompletionStage<Long> newProducerId() {
        return sequenced.newProducerId();
    }

    /** Appends the message unless the partition has one with the slot's numbers. */
    public void appendOnce(
            Message message, MqttSlot slot, List<Predecessor> predecessors, Lane lane, Consumer<Outcome> done) {
        TopicPartition partition = new TopicPartition(slot.getTopic(), slot.getPartition());
        Consumer<Outcome> report = noting(message, partition, done);
        if (metadata.image().partition(partition).isEmpty()) {
            report.accept(Writers.missing(slot.getTopic()));
            return;
        }
        writers.awaitOlderValues(List.of(message.topic()))
                .thenCompose(read -> sequenced.append(
                        partition,
                        ordered(record(message, partition), message, partition, predecessors),
                        slot.getProducerId(),
                        slot.getSequence(),
                        writers.fence(partition, lane.mayWrite)))
                .whenComplete((offset, failure) -> report.accept(
                        failure == null ? new Outcome.Written(offset) : Writers.outcome(CallFailure.of(failure))));
    }

    /** @param generation at least that of the will's connection, and below that of the next one */
    public void publishWill(Message will, SessionWatch watch, long generation, Consumer<Outcome> done) {
        Reason refusal = wills.refusal(will, watch.owners().current());
        if (refusal != null) {
            done.accept(new Outcome.Refused(refusal));
            return;
        }
        Lane lane = new Lane(() -> {
            Owner current = watch.owners().current();
            return current != null && current.generation() <= generation;
        });
        Consumer<Message> append = message -> append(message, partitionOf(will), List.of(), lane, done);
        if (!will.retain()) append.accept(will);
        else
            retained.admit(will, outcome -> {
                if (outcome instanceof Outcome.Unknown) done.accept(outcome);
                else if (outcome instanceof Outcome.Written) append.accept(will);
                else
                    removeOldValue(will, lane, removed -> {
                        if (removed instanceof Outcome.Unknown) done.accept(removed);
                        else append.accept(will.notRetained());
                    });
            });
    }

    /** Removes the value that a will has no room to replace. A full store admits a message of QoS 0 only if there is such a value. */
    private void removeOldValue(Message will, Lane lane, Consumer<Outcome> done) {
        retained.admit(will.atQosZero(), admitted -> {
            if (!(admitted instanceof Outcome.Written)) done.accept(admitted);
            else append(will.removal(), partitionOf(will), List.of(), lane, done);
        });
    }

    private Consumer<Outcome> noting(Message message, TopicPartition partition, Consumer<Outcome> done) {
        TopicImage topic = metadata.image().topics().get(partition.topic());
        return outcome -> {
            if (topic != null && outcome instanceof Outcome.Written written)
                known.reached(new TopicIdPartition(topic.id(), partition.partition()), written.offset());
            if (message.retain()) retained.written(message);
            done.accept(outcome);
        };
    }

    private static int hashed(String key, TopicImage topic) {
        return PartitionHash.partition(
                key.getBytes(StandardCharsets.UTF_8), topic.partitions().size());
    }

    private LogRecord record(Message message, TopicPartition to) {
        LogRecord record = MessageRecords.record(message);
        TopicImage topic = metadata.image().topics().get(to.topic());
        return topic != null && topic.config().containsKey(QueueConfig.KEY) ? MessageRecords.forQueue(record) : record;
    }

    private LogRecord ordered(LogRecord record, Message message, TopicPartition to, List<Predecessor> own) {
        return olderValues.follow(record, message.topic(), message.publisher(), to, own);
    }
}
