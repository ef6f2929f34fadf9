package akkord.protocol.door.mqtt.session;

import akkord.protocol.domain.TopicIdPartition;
import akkord.protocol.door.mqtt.packet.TopicFilters;
import akkord.protocol.door.mqtt.state.Offsets;
import akkord.protocol.door.mqtt.state.Origin;
import akkord.protocol.grpc.v1.MqttStoredSubscription;
import akkord.protocol.services.client.EpochOffset;
import akkord.protocol.services.fanout.core.PartitionLanes;
import com.google.common.collect.Maps;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** One topic filter of a session, with its options. */
final class Subscription {

    final String filter;
    final int qos;
    final boolean noLocal;
    final boolean retainAsPublished;

    /** Empty, or the subscription identifier. */
    final List<Integer> identifiers;

    /** The first offsets that belong to the subscription, in the partitions where the session has not read that far. */
    Map<TopicIdPartition, EpochOffset> start;

    /** The topic of the last retained message that was sent, or empty before the first. Null if none are due. */
    @Nullable
    String retainedAfter;

    /** A repeated SUBSCRIBE has asked for the retained messages below these offsets, which were still waiting in the log. */
    Map<TopicIdPartition, EpochOffset> repeatedAt = Map.of();

    /** The retained messages from below these offsets are sent once their partitions have leaders. Until then they may be outdated. */
    Map<TopicIdPartition, EpochOffset> heldBack;

    /** Unless it is empty, the search sends only these messages, which were held back. */
    Map<TopicIdPartition, EpochOffset> released = Map.of();

    Subscription(MqttStoredSubscription stored) {
        filter = stored.getFilter();
        qos = stored.getQos();
        noLocal = stored.getNoLocal();
        retainAsPublished = stored.getRetainAsPublished();
        identifiers = stored.getIdentifier() == 0 ? List.of() : List.of(stored.getIdentifier());
        start = stored.getStartCount() == 0 ? Map.of() : Map.copyOf(Offsets.of(stored.getStartList()));
        heldBack = stored.getHeldBackCount() == 0 ? Map.of() : Offsets.of(stored.getHeldBackList());
        retainedAfter = stored.hasRetainedAfter() ? stored.getRetainedAfter() : null;
    }

    boolean hasOptionsOf(Subscription other) {
        return qos == other.qos
                && noLocal == other.noLocal
                && retainAsPublished == other.retainAsPublished
                && identifiers.equals(other.identifiers);
    }

    boolean isShared() {
        return TopicFilters.isShared(filter);
    }

    /** Holds back the search's messages from these partitions. Those from the session's position on come from the log instead. */
    void holdBack(Map<TopicIdPartition, EpochOffset> unreached, Map<TopicIdPartition, EpochOffset> position) {
        Map<TopicIdPartition, EpochOffset> all = new HashMap<>(heldBack);
        unreached.forEach((lane, head) -> {
            EpochOffset end = released.isEmpty()
                    ? PartitionLanes.offset(position, lane, head).later(PartitionLanes.offset(start, lane))
                    : released.get(lane);
            if (end != null) all.putIfAbsent(lane, end);
        });
        heldBack = Map.copyOf(all);
    }

    /** Holds back the released messages again. */
    void undoRelease() {
        if (!released.isEmpty()) holdBack(released, Map.of());
    }

    /** Makes the held-back messages of the partitions that have leaders due. False if there are none, or a search is due already. */
    boolean release(Predicate<TopicIdPartition> isLeaderless) {
        if (retainedAfter != null || heldBack.isEmpty()) return false;
        released = Map.copyOf(Maps.filterKeys(heldBack, partition -> !isLeaderless.test(partition)));
        if (released.isEmpty()) return false;
        heldBack = Map.copyOf(Maps.filterKeys(heldBack, partition -> !released.containsKey(partition)));
        retainedAfter = "";
        return true;
    }

    /** Whether the present search sends a retained message of this origin. */
    boolean isDueNow(@Nullable Origin origin) {
        if (origin == null) return released.isEmpty();
        return !origin.isBelow(heldBack) && (released.isEmpty() || origin.isBelow(released));
    }

    /** Without the start. */
    MqttStoredSubscription.Builder stored() {
        MqttStoredSubscription.Builder stored = MqttStoredSubscription.newBuilder()
                .setFilter(filter)
                .setQos(qos)
                .setNoLocal(noLocal)
                .setRetainAsPublished(retainAsPublished)
                .setIdentifier(identifiers.isEmpty() ? 0 : identifiers.get(0));
        if (!heldBack.isEmpty()) stored.addAllHeldBack(Offsets.stored(heldBack));
        if (retainedAfter != null && !released.isEmpty()) stored.addAllHeldBack(Offsets.stored(released));
        else if (retainedAfter != null) stored.setRetainedAfter(retainedAfter);
        return stored;
    }
}
