package akkord.protocol.door.mqtt.session;

import akkord.protocol.domain.TopicIdPartition;
import akkord.protocol.door.mqtt.packet.Message;
import akkord.protocol.door.mqtt.state.Offsets;
import akkord.protocol.door.mqtt.state.RetainedMessage;
import akkord.protocol.grpc.v1.MqttInFlight;
import akkord.protocol.services.client.EpochOffset;
import java.util.List;

/**
 * How one message goes to the client, and where it can be read again. It is kept until the client has acknowledged the message.
 *
 * @param topicHash of the MQTT topic, once this connection has sent the message
 */
record Delivery(int qos, boolean retain, List<Integer> subscriptionIds, Source source, int topicHash) {

    /** A QoS 2 message that the client has received, so that only PUBREL is repeated. */
    static final Delivery RELEASED = new Delivery(2, false, List.of(), new Released());

    record WithMessage(Delivery delivery, Message message) {}

    sealed interface Source {}

    record Logged(TopicIdPartition partition, EpochOffset offset) implements Source {}

    /** @param end the offset of the message's {@link RetainedMessage#origin}, {@link #NO_ORIGIN} or {@link #UNKNOWN_END} */
    record Retained(String topic, long end) implements Source {

        /** After a restore, which gives the records other offsets. */
        static final long UNKNOWN_END = Long.MAX_VALUE;

        /** The message was migrated from feature level 4. */
        static final long NO_ORIGIN = Long.MAX_VALUE - 1;

        /** Whether the topic's present message must not be sent in the place of this one, because the log has it. */
        boolean isReplacedBy(RetainedMessage present) {
            return present.origin() != null
                    && end != UNKNOWN_END
                    && end != present.origin().offset();
        }
    }

    /** Never stored: the subscription's queue delivers the message again. */
    record Shared(Runnable acknowledge) implements Source {}

    record Released() implements Source {}

    Delivery(int qos, boolean retain, List<Integer> subscriptionIds, Source source) {
        this(qos, retain, subscriptionIds, source, 0);
    }

    static Delivery of(MqttInFlight stored) {
        Source source =
                switch (stored.getSourceCase()) {
                    case RECORD ->
                        new Logged(Offsets.partition(stored.getRecord()), Offsets.offset(stored.getRecord()));
                    case RETAINED_TOPIC ->
                        new Retained(
                                stored.getRetainedTopic(),
                                stored.hasRetainedEnd() ? stored.getRetainedEnd() : Retained.UNKNOWN_END);
                    case SOURCE_NOT_SET -> new Released();
                };
        return new Delivery(stored.getQos(), stored.getRetain(), stored.getSubscriptionIdentifiersList(), source);
    }

    MqttInFlight stored(int packetId) {
        MqttInFlight.Builder stored = MqttInFlight.newBuilder()
                .setPacketId(packetId)
                .setQos(qos)
                .setRetain(retain)
                .addAllSubscriptionIdentifiers(subscriptionIds);
        if (source instanceof Logged logged) stored.setRecord(Offsets.stored(logged.partition(), logged.offset()));
        if (source instanceof Retained retained)
            stored.setRetainedTopic(retained.topic()).setRetainedEnd(retained.end());
        return stored.build();
    }

    Delivery withTopicOf(Message message) {
        return new Delivery(
                qos, retain, subscriptionIds, source, message.topic().hashCode());
    }

    boolean isReleased() {
        return source instanceof Released;
    }

    /** The client has acknowledged the message, or will never get it. */
    void complete() {
        if (source instanceof Shared shared) shared.acknowledge().run();
    }
}
