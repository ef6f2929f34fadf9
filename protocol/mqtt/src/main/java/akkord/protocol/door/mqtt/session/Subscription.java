package akkord.protocol.door.mqtt.session;

import akkord.protocol.domain.TopicIdPartition;
import akkord.protocol.door.mqtt.packet.TopicFilters;
import akkord.protocol.door.mqtt.state.Offsets;
import akkord.protocol.grpc.v1.MqttStoredSubscription;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** One topic filter of a session, with its options. */
final class Subscription {

    /** A {@link #retainedEnd} that is not known yet, and excludes no message. */
    static final long UNKNOWN_END = Long.MAX_VALUE;

    final String filter;
    final int qos;
    final boolean noLocal;
    final boolean retainAsPublished;

    /** Empty, or the subscription identifier. */
    final List<Integer> identifiers;

    /** The first offsets that belong to the subscription, in the partitions where the session has not read that far. */
    Map<TopicIdPartition, Long> start;

    /** The topic of the last retained message that was sent, or empty before the first. Null if none are due. */
    @Nullable
    String retainedAfter;

    /** The end of the topic of retained messages at the SUBACK. Used only while retained messages are due. */
    long retainedEnd;

    /** A repeated SUBSCRIBE has asked for the retained messages below these offsets, which were still waiting in the log. */
    Map<TopicIdPartition, Long> repeatedAt = Map.of();

    Subscription(MqttStoredSubscription stored) {
        filter = stored.getFilter();
        qos = stored.getQos();
        noLocal = stored.getNoLocal();
        retainAsPublished = stored.getRetainAsPublished();
        identifiers = stored.getIdentifier() == 0 ? List.of() : List.of(stored.getIdentifier());
        start = Map.copyOf(Offsets.of(stored.getStartList()));
        retainedAfter = stored.hasRetainedAfter() ? stored.getRetainedAfter() : null;
        retainedEnd = stored.hasRetainedEnd() ? stored.getRetainedEnd() : UNKNOWN_END;
    }

    boolean isShared() {
        return TopicFilters.isShared(filter);
    }

    /** Without the start. */
    MqttStoredSubscription.Builder stored() {
        MqttStoredSubscription.Builder stored = MqttStoredSubscription.newBuilder()
                .setFilter(filter)
                .setQos(qos)
                .setNoLocal(noLocal)
                .setRetainAsPublished(retainAsPublished)
                .setIdentifier(identifiers.isEmpty() ? 0 : identifiers.get(0));
        if (retainedAfter != null) stored.setRetainedAfter(retainedAfter);
        if (retainedAfter != null && retainedEnd != UNKNOWN_END) stored.setRetainedEnd(retainedEnd);
        return stored;
    }
}
