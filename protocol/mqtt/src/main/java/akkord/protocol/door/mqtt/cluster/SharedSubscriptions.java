package akkord.protocol.door.mqtt.cluster;

import akkord.protocol.door.mqtt.packet.Reason;
import akkord.protocol.door.mqtt.packet.ReasonCode;
import akkord.protocol.door.mqtt.state.Checkpoint;
import akkord.protocol.door.mqtt.state.Offsets;
import akkord.protocol.door.mqtt.state.Owner;
import akkord.protocol.door.mqtt.state.Owners;
import akkord.protocol.door.mqtt.state.StateKey;
import akkord.protocol.grpc.v1.MqttOffset;
import akkord.protocol.grpc.v1.MqttSharePosition;
import akkord.protocol.grpc.v1.MqttStart;
import akkord.protocol.grpc.v1.MqttStoredSubscription;
import akkord.protocol.services.client.CallFailure;
import akkord.protocol.services.fanout.FanOut;
import akkord.protocol.services.queue.Queues;
import io.grpc.Status;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a durable queue for each shared subscription that some session has. The deputy fills the queues, and deletes those that have
 * no member any more. Members on all nodes consume them.
 */
public final class SharedSubscriptions {

    /** @param serial runs one task at a time */
    record Context(
            MqttSettings settings,
            MqttTopics topics,
            StateStore state,
            FanOut fanOut,

            Supplier<Queues> allQueues,
            Executor serial) {
        Queues queues() {
            return allQueues.get();
        }
    }

    private final Context context;
    private final LiveNodes nodes;
    private final Map<String, ShareFeed> feeds = new HashMap<>();
    private final Set<String> deleting = new HashSet<>();
    private volatile Set<String> inUse = Set.of();
    private boolean hasSwept;

    SharedSubscriptions(Context context, LiveNodes nodes) {
        this.context = context;
        this.nodes = nodes;
    }

    /** Any thread. */
    public @Nullable Reason refusal(String sharedFilter) {
        int max = context.settings().sharedSubscriptionsMax();
        if (inUse.size() < max || inUse.contains(sharedFilter)) return null;
        return new Reason(
                ReasonCode.QUOTA_EXCEEDED,
                "the cluster has " + max + " shared subscriptions (akkord.mqtt.shared-subscriptions-max)");
    }

    /** Whether the session has a shared subscription that the last sweep has not seen. Any thread. */
    boolean isNew(Owners owners) {
        for (MqttStoredSubscription each : sharedOf(owners)) if (!inUse.contains(each.getFilter())) return true;
        return false;
    }

    int count() {
        return inUse.size();
    }

    /**
     * Takes the shared subscriptions of all shards. These are read one after the other, and may miss a member that joins meanwhile, so a
     * queue is created or deleted only when two sweeps agree. On the serial executor.
     *
     * @return whether the next sweep is needed soon
     */
    boolean sweep(Map<String, MqttStart> starts) {
        Set<String> before = hasSwept ? inUse : null;
        hasSwept = true;
        inUse = Set.copyOf(starts.keySet());
        if (before == null) return true;
        if (!nodes.feedsSharedSubscriptions()) {
            close();
            return false;
        }
        Set<String> known = new HashSet<>(feeds.keySet());
        known.addAll(context.state().sharePositions().keySet());
        for (String filter : known)
            if (!starts.containsKey(filter) && !before.contains(filter) && deleting.add(filter)) delete(filter);
        starts.forEach((filter, start) -> {
            if (before.contains(filter) && !deleting.contains(filter)) feed(filter, start.getOffsetsList());
        });
        return !before.equals(inUse);
    }

    /** On the serial executor. */
    void close() {
        feeds.values().forEach(ShareFeed::close);
        feeds.clear();
    }

    /** The limit is applied again here, because many subscriptions may be accepted between two sweeps. The others wait. */
    private void feed(String filter, List<MqttOffset> start) {
        if (!feeds.containsKey(filter) && feeds.size() >= context.settings().sharedSubscriptionsMax()) return;
        ShareFeed feed = feeds.get(filter);
        if (feed == null) {
            MqttSharePosition stored = context.state().sharePositions().get(filter);
            feed = new ShareFeed(context, filter, Offsets.of(stored == null ? start : stored.getPositionList()));
            feeds.put(filter, feed);
        }
        feed.sweep();
    }

    /** The position is deleted last, so that the next sweep tries again after a failure. */
    private void delete(String filter) {
        ShareFeed feed = feeds.remove(filter);
        CompletionStage<?> closed = feed == null ? CompletableFuture.completedFuture(null) : feed.close();
        closed.thenCompose(done -> context.queues().delete(ShareQueues.name(filter)))
                .exceptionally(failure -> {
                    if (CallFailure.of(failure).code() != Status.Code.NOT_FOUND) throw CallFailure.of(failure);
                    return 0L;
                })
                .thenCompose(deleted ->
                        context.state().update(List.of(StateKey.share(filter).delete())))
                .whenCompleteAsync((done, failure) -> deleting.remove(filter), context.serial());
    }

    private static List<MqttStoredSubscription> sharedOf(Owners owners) {
        Owner current = owners.current();
        Checkpoint checkpoint = current == null ? null : current.checkpoint();
        return checkpoint == null ? List.of() : checkpoint.shared();
    }
}
