package akkord.protocol.door.mqtt.cluster;

import akkord.protocol.batch.RecordBatch;
import akkord.protocol.codec.PartitionHash;
import akkord.protocol.config.RoutingSettings;
import akkord.protocol.domain.TopicPartition;
import akkord.protocol.door.mqtt.packet.Message;
import akkord.protocol.door.mqtt.packet.MessageRecords;
import akkord.protocol.door.mqtt.packet.Reason;
import akkord.protocol.door.mqtt.packet.ReasonCode;
import akkord.protocol.door.mqtt.session.Outcome;
import akkord.protocol.door.mqtt.state.RetainedLimit;
import akkord.protocol.door.mqtt.state.Routes;
import akkord.protocol.grpc.v1.MqttSlot;
import akkord.protocol.grpc.v1.NewRecord;
import akkord.protocol.metadata.MetadataCache;
import akkord.protocol.metadata.TopicImage;
import akkord.protocol.services.client.CallFailure;
import akkord.protocol.services.client.Routing;
import akkord.protocol.services.client.SequencedWrites;
import akkord.protocol.services.common.TopicConfigs;
import akkord.protocol.services.fanout.core.Ordering.Predecessor;
import akkord.protocol.time.SteadyTime;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Writes messages to the topics of their routes. Callbacks run on any thread, also inside the call. Checks only the rights of wills. */
public final class MessageLog {

    private final Writers writers;
    private final SequencedWrites sequenced;
    private final MetadataCache metadata;
    private final TopicConfigs configs;
    private final Supplier<Routes> routes;
    private final RetainedLimit retainedLimit;
    private final WillRights wills;
    /** Every message has a key, so the location of leaders plays no part. */
    private final Routing routing;

    MessageLog(
            Writers writers,
            SequencedWrites sequenced,
            MetadataCache metadata,
            TopicConfigs configs,
            Supplier<Routes> routes,
            RetainedLimit retainedLimit,
            WillRights wills,
            Routing routing) {
        this.routing = routing;
        this.writers = writers;
        this.sequenced = sequenced;
        this.metadata = metadata;
        this.configs = configs;
        this.routes = routes;
        this.retainedLimit = retainedLimit;
        this.wills = wills;
    }

    /**
     * The topic's routing rule chooses the partition. Without a rule the client id does, so that all readers get a publisher's messages
     * in order.
     */
    public TopicPartition partitionOf(Message message) {
        String topic = routes.get().topicOf(message.topic());
        TopicImage image = metadata.image().topics().get(topic);
        if (image == null || image.partitions().size() == 1) return new TopicPartition(topic, 0);
        if (RoutingSettings.areSet(image.config()))
            return new TopicPartition(topic, routing.partitionOf(image, MessageRecords.record(message)));
        byte[] clientId = message.publisher().getBytes(StandardCharsets.UTF_8);
        return new TopicPartition(
                topic, PartitionHash.partition(clientId, image.partitions().size()));
    }

    /** Finds a message that is too large before it is retained, or makes a batch of other clients' messages fail. */
    public @Nullable Reason refusal(Message message, String topic) {
        TopicImage image = metadata.image().topics().get(topic);
        if (image == null) return null;
        int bytesMax = configs.of(image).maxMessageBytes();
        // The weight counts characters, which take up to three bytes.
        if (3 * message.weight() + 3L * message.publisher().length() < bytesMax) return null;
        long bytes =
                (long) RecordBatch.HEADER_BYTES + MessageRecords.record(message).getSerializedSize();
        if (bytes <= bytesMax) return null;
        return new Reason(
                ReasonCode.QUOTA_EXCEEDED,
                "the message takes " + bytes + " bytes, and topic " + topic + " allows " + bytesMax
                        + " (max.message.bytes)");
    }

    public void append(
            Message message,
            TopicPartition partition,
            List<Predecessor> predecessors,
            Lane lane,
            Consumer<Outcome> done) {
        writers.write(
                partition, List.of(PublisherOrder.after(predecessors, MessageRecords.record(message))), lane, done);
    }

    public void retain(Message message, OptionalLong sentAt, Lane lane, Consumer<Outcome> done) {
        Reason refusal = retainedLimit.reserve(message, SteadyTime.millis());
        if (refusal != null) {
            done.accept(new Outcome.Refused(refusal));
            return;
        }
        NewRecord record = MessageRecords.retainedRecord(message, sentAt);
        writers.write(new TopicPartition(MqttTopics.RETAINED, 0), List.of(record), lane, done);
    }

    public CompletionStage<Long> newProducerId() {
        return sequenced.newProducerId();
    }

    public void appendOnce(Message message, MqttSlot slot, List<Predecessor> predecessors, Consumer<Outcome> done) {
        TopicPartition partition = new TopicPartition(slot.getTopic(), slot.getPartition());
        if (metadata.image().partition(partition).isEmpty()) {
            done.accept(Writers.missing(slot.getTopic()));
            return;
        }
        sequenced
                .append(
                        partition,
                        PublisherOrder.after(predecessors, MessageRecords.record(message)),
                        slot.getProducerId(),
                        slot.getSequence())
                .whenComplete((offset, failure) -> done.accept(
                        failure == null
                                ? new Outcome.Written(offset)
                                : PartitionWriter.outcome(CallFailure.of(failure))));
    }

    public void publishWill(Message will, Consumer<Outcome> done) {
        Reason refusal = wills.refusal(will);
        if (refusal != null) {
            done.accept(new Outcome.Refused(refusal));
            return;
        }
        Lane lane = new Lane();
        Consumer<Message> append = message -> append(message, partitionOf(will), List.of(), lane, done);
        if (!will.retain()) append.accept(will);
        else
            retain(will, OptionalLong.empty(), lane, retained -> {
                if (retained instanceof Outcome.Unknown) done.accept(retained);
                else append.accept(retained instanceof Outcome.Refused ? will.notRetained() : will);
            });
    }
}
