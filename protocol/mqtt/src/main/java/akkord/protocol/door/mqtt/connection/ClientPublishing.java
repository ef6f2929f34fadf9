package akkord.protocol.door.mqtt.connection;

import akkord.protocol.domain.TopicPartition;
import akkord.protocol.door.mqtt.cluster.Broker;
import akkord.protocol.door.mqtt.cluster.Lane;
import akkord.protocol.door.mqtt.cluster.SessionWatch;
import akkord.protocol.door.mqtt.packet.Message;
import akkord.protocol.door.mqtt.packet.Reason;
import akkord.protocol.door.mqtt.session.Outcome;
import akkord.protocol.door.mqtt.session.Publishing;
import akkord.protocol.grpc.v1.MqttNode;
import akkord.protocol.grpc.v1.MqttSlot;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Writes one client's messages. A connection that needs slots has a producer id of its own. */
final class ClientPublishing implements Publishing {

    private static final long NO_PRODUCER = -1;

    private final Broker broker;
    private final ClientAccess access;
    private final Executor loop;
    private final long token;
    private final SessionWatch watch;
    private long generation;
    private @Nullable Lane lane;
    private @Nullable OrderedWrites writes;
    private long producerId = NO_PRODUCER;
    private Map<TopicPartition, Integer> nextSequences = Map.of();

    ClientPublishing(Broker broker, ClientAccess access, Executor loop, SessionWatch watch, long token) {
        this.watch = watch;
        this.token = token;
        this.broker = broker;
        this.access = access;
        this.loop = loop;
    }

    @Override
    public void claimed(long ownGeneration) {
        generation = ownGeneration;
    }

    @Override
    public int packetBytesMax() {
        return broker.log().packetBytesMax();
    }

    @Override
    public @Nullable Reason refusal(Message message) {
        String topic = broker.state().routes().topicOf(message.topic());
        Reason refusal = access.refusalToPublish(message.topic(), topic);
        return refusal != null ? refusal : broker.log().refusal(message, topic);
    }

    @Override
    public void admitRetained(Message message, Consumer<Outcome> done) {
        broker.log().admitRetained(message, onLoop(done));
    }

    @Override
    public void append(Message message, Consumer<Outcome> done) {
        TopicPartition partition = broker.log().partitionOf(message);
        writes().write(
                        partition,
                        (predecessors, report) -> broker.log().append(message, partition, predecessors, lane(), report),
                        done);
    }

    @Override
    public void reserve(Message message, int packetId, Consumer<@Nullable MqttSlot> done) {
        if (producerId != NO_PRODUCER) {
            MqttSlot slot = slot(message, packetId);
            loop.execute(() -> done.accept(slot));
            return;
        }
        broker.log()
                .newProducerId()
                .whenCompleteAsync(
                        (id, failure) -> {
                            if (failure == null) {
                                producerId = id;
                                nextSequences = new HashMap<>();
                            }
                            done.accept(failure == null ? slot(message, packetId) : null);
                        },
                        loop);
    }

    /** Only a written message uses up its sequence number. After any other outcome the next slot gets a new producer id. */
    @Override
    public void appendOnce(Message message, MqttSlot slot, Consumer<Outcome> done) {
        TopicPartition partition = new TopicPartition(slot.getTopic(), slot.getPartition());
        writes().write(
                        partition,
                        (predecessors, report) -> broker.log().appendOnce(message, slot, predecessors, lane(), report),
                        outcome -> {
                            if (slot.getProducerId() == producerId) {
                                if (outcome instanceof Outcome.Written && slot.getSequence() < Integer.MAX_VALUE)
                                    nextSequences.put(partition, slot.getSequence() + 1);
                                else producerId = NO_PRODUCER;
                            }
                            done.accept(outcome);
                        });
    }

    @Override
    public void publishWill(Message will, Consumer<Outcome> done) {
        broker.log().publishWill(will, watch, generation - 1, onLoop(done));
    }

    @Override
    public void fence(Collection<MqttNode> writers, Consumer<Outcome> done) {
        broker.log()
                .fence(writers)
                .whenCompleteAsync(
                        (fenced, failure) -> done.accept(
                                failure == null
                                        ? Outcome.WRITTEN
                                        : new Outcome.Unknown(
                                                "the previous connection's writes could not be stopped; connect again")),
                        loop);
    }

    private Lane lane() {
        if (lane == null) lane = new Lane(() -> watch.owners().isHeldBy(token));
        return lane;
    }

    private OrderedWrites writes() {
        if (writes == null) writes = new OrderedWrites(broker, loop);
        return writes;
    }

    private MqttSlot slot(Message message, int packetId) {
        TopicPartition partition = broker.log().partitionOf(message);
        return MqttSlot.newBuilder()
                .setPacketId(packetId)
                .setTopic(partition.topic())
                .setPartition(partition.partition())
                .setProducerId(producerId)
                .setSequence(nextSequences.getOrDefault(partition, 0))
                .build();
    }

    private Consumer<Outcome> onLoop(Consumer<Outcome> done) {
        return outcome -> loop.execute(() -> done.accept(outcome));
    }
}
