package akkord.protocol.door.mqtt.session;

import akkord.protocol.domain.TopicIdPartition;
import akkord.protocol.door.mqtt.packet.TopicFilters;
import akkord.protocol.door.mqtt.state.Offsets;
import akkord.protocol.grpc.v1.MqttSession;
import akkord.protocol.grpc.v1.MqttStart;
import akkord.protocol.grpc.v1.MqttStoredSubscription;
import akkord.protocol.services.client.EpochOffset;
import java.util.ArrayList;
import java.util.Collection;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Writes a session's subscriptions into its checkpoints. A large session writes them all only now and then, and in between those that
 * differ from that whole checkpoint. It writes them all again once the differences have cost as much.
 */
final class SubscriptionCheckpoints {

    /** Smaller subscriptions are always written whole, which spares most sessions a second key. */
    private static final long WHOLE_BYTES_MAX = 1 << 10;

    /** A subscription with the values of its changing fields. */
    private record Written(
            Subscription subscription,
            Map<TopicIdPartition, EpochOffset> start,
            Map<TopicIdPartition, EpochOffset> heldBack,
            @Nullable String retainedAfter) {

        static Written of(Subscription own) {
            return new Written(own, own.start, own.heldBack, own.retainedAfter);
        }
    }

    /** The last whole checkpoint by filter; empty if the next one is to be whole too. */
    private Map<String, Written> whole = Map.of();

    private long wholeSequence;
    private long bytesUntilWhole;

    /** @param stored has its sequence */
    void store(Map<String, Subscription> byFilter, MqttSession.Builder stored) {
        if (hasWhole() && bytesUntilWhole > 0 && storeChanges(byFilter, stored)) return;
        bytesUntilWhole = add(byFilter.values(), stored);
        wholeSequence = stored.getSequence();
        whole = bytesUntilWhole > WHOLE_BYTES_MAX
                ? byFilter.values().stream().collect(Collectors.toMap(each -> each.filter, Written::of))
                : Map.of();
    }

    /** Stores nothing and returns false if a shared subscription has changed, which needs a whole checkpoint. */
    private boolean storeChanges(Map<String, Subscription> byFilter, MqttSession.Builder stored) {
        List<Subscription> changed = new ArrayList<>();
        for (Subscription each : byFilter.values())
            if (!Written.of(each).equals(whole.get(each.filter))) changed.add(each);
        List<String> removed = whole.keySet().stream()
                .filter(filter -> !byFilter.containsKey(filter))
                .toList();
        if (changed.stream().anyMatch(Subscription::isShared)
                || removed.stream().anyMatch(TopicFilters::isShared)) return false;
        stored.setBaseSequence(wholeSequence).addAllRemovedFilters(removed);
        bytesUntilWhole -= add(changed, stored)
                + removed.stream().mapToLong(String::length).sum();
        return true;
    }

    /** Whether the next checkpoint may build on an earlier one. If not, this object need not be kept. */
    boolean hasWhole() {
        return !whole.isEmpty();
    }

    void forgetWhole() {
        whole = Map.of();
    }

    /** The subscriptions of a checkpoint. Those that were stored with one start share it. */
    static List<Subscription> restore(MqttSession stored) {
        List<Map<TopicIdPartition, EpochOffset>> starts = new ArrayList<>(stored.getStartsCount());
        for (MqttStart start : stored.getStartsList()) starts.add(Map.copyOf(Offsets.of(start.getOffsetsList())));
        List<Subscription> all = new ArrayList<>();
        for (MqttStoredSubscription each : stored.getSubscriptionsList()) {
            Subscription subscription = new Subscription(each);
            int number = each.getStartNumber();
            if (number > 0 && number <= starts.size()) subscription.start = starts.get(number - 1);
            all.add(subscription);
        }
        return all;
    }

    /** Returns the added bytes. The node that fills the queue of a shared subscription reads its start from the subscription itself. */
    private static long add(Collection<Subscription> subscriptions, MqttSession.Builder stored) {
        IdentityHashMap<Map<TopicIdPartition, EpochOffset>, Integer> numbers = new IdentityHashMap<>(1);
        long bytes = 0;
        for (Subscription each : subscriptions) {
            MqttStoredSubscription.Builder next = each.stored();
            if (each.isShared() || each.start.isEmpty()) next.addAllStart(Offsets.stored(each.start));
            else {
                if (!numbers.containsKey(each.start)) {
                    MqttStart start = MqttStart.newBuilder()
                            .addAllOffsets(Offsets.stored(each.start))
                            .build();
                    bytes += start.getSerializedSize();
                    numbers.put(each.start, stored.addStarts(start).getStartsCount());
                }
                next.setStartNumber(Objects.requireNonNull(numbers.get(each.start)));
            }
            MqttStoredSubscription built = next.build();
            bytes += built.getSerializedSize();
            stored.addSubscriptions(built);
        }
        return bytes;
    }
}
