package akkord.protocol.services.consume;

import akkord.protocol.domain.ErrorCode;
import akkord.protocol.domain.Refusal;
import akkord.protocol.domain.TopicIdPartition;
import akkord.protocol.domain.TopicPartition;
import akkord.protocol.group.TopicIdPartitions;
import akkord.protocol.grpc.v1.Assigned;
import akkord.protocol.grpc.v1.Delivered;
import akkord.protocol.grpc.v1.DeliveryCount;
import akkord.protocol.grpc.v1.Failure;
import akkord.protocol.grpc.v1.FetchResponse;
import akkord.protocol.grpc.v1.JoinConsumers;
import akkord.protocol.grpc.v1.PartitionRecords;
import akkord.protocol.grpc.v1.Position;
import akkord.protocol.metadata.MetadataCache;
import akkord.protocol.metadata.MetadataImage;
import akkord.protocol.metadata.PartitionImage;
import akkord.protocol.partition.LogReader.EpochEnd;
import akkord.protocol.services.consume.SharePartition.Turn;
import akkord.protocol.share.ReadableLog;
import akkord.protocol.share.ShareKey;
import akkord.protocol.share.ShareReply.Acquired;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads a share group member's partitions in turn, one at a time: acquires records from the keeper and fetches them from the
 * leader. Changed by the member's actor only.
 */
final class ShareReading {

    private static final Logger LOG = LoggerFactory.getLogger(ShareReading.class);
    private static final long NO_OFFSET = -1;

    private final MetadataCache metadata;
    private final String group;
    private final String memberId;
    private final KeeperCalls keepers;
    private final ShareFetch fetch;
    private final Executor here;
    private final Consumer<Batch> onDelivered;
    private final ShareWaits waits;
    private final Map<TopicIdPartition, SharePartition> assigned = new LinkedHashMap<>();
    private final Deque<SharePartition> ready = new ArrayDeque<>();
    /** All partitions that the member has acquired from, and so may still hold records of. */
    private final Map<TopicPartition, ShareKey> asked = new HashMap<>();

    private final UnreadablePartitions unreadable = new UnreadablePartitions();
    private boolean everAssigned;
    private boolean busy;

    /** Records of one partition for the client. */
    record Batch(ShareKey key, Delivered delivered, List<DeliveryCount> counts, int lockMillis) {}

    /**
     * @param here runs tasks in the actor
     * @param onDelivered receives the records for the client, in the actor
     * @param inAMoment runs a task in the actor after the retry delay; at most one is pending
     */
    ShareReading(
            ConsumeContext context,
            JoinConsumers join,
            String memberId,
            Executor here,
            Consumer<Batch> onDelivered,
            Consumer<Runnable> afterBackoff) {
        this.metadata = context.metadata();
        this.group = join.getGroup();
        this.memberId = memberId;
        this.fetch = new ShareFetch(
                context.fetch(), join.getMaxBytes(), () -> context.uncommitted().test(join.getGroup()));
        this.keepers = new KeeperCalls(context, join, memberId, fetch);
        this.here = here;
        this.onDelivered = onDelivered;
        this.waits = new ShareWaits(context, fetch, here, afterBackoff, ready::add);
    }

    /** @return whether the assignment changed */
    boolean assign(List<TopicIdPartitions> told, MetadataImage image) {
        Map<TopicIdPartition, SharePartition> now = new LinkedHashMap<>();
        for (TopicIdPartition each : TopicIdPartitions.each(told)) {
            SharePartition known = assigned.get(each);
            // Skip a topic that is deleted or not yet known here; the next heartbeat checks again.
            String topic = image.topicNames().get(each.topic());
            if (topic == null) continue;
            now.put(each, known != null ? known : added(each, new TopicPartition(topic, each.partition())));
        }
        boolean changed = !everAssigned || !now.keySet().equals(assigned.keySet());
        assigned.forEach((id, former) -> {
            if (!now.containsKey(id)) gone(former);
        });
        assigned.clear();
        assigned.putAll(now);
        everAssigned = true;
        return changed;
    }

    private SharePartition added(TopicIdPartition id, TopicPartition name) {
        SharePartition partition = new SharePartition(new ShareKey(group, id), name);
        ready.add(partition);
        return partition;
    }

    private void gone(SharePartition partition) {
        partition.turn = Turn.GONE;
        ready.remove(partition);
    }

    Assigned assigned(int epoch) {
        Assigned.Builder message = Assigned.newBuilder().setGeneration(epoch).setMemberId(memberId);
        for (SharePartition each : assigned.values())
            message.addPartitions(Position.newBuilder()
                    .setTopic(each.name.topic())
                    .setPartition(each.name.partition())
                    .setOffset(NO_OFFSET));
        return message.build();
    }

    /** The share-partition of this name, or null if the member cannot hold records of it. */
    @Nullable
    ShareKey key(TopicPartition name) {
        return asked.get(name);
    }

    /** The client has room for so many records. */
    void readOn(int recordsMax) {
        waits.arm();
        if (busy || ready.isEmpty()) return;
        busy = true;
        if (ready.element().readable != null) {
            ask(ready.remove(), recordsMax);
            return;
        }
        List<SharePartition> unknown =
                ready.stream().filter(each -> each.readable == null).toList();
        then(fetch.ends(unknown), (ends, failure) -> onBounds(unknown, ends));
    }

    /** Handles the result in the actor, which then continues reading. */
    private <R> void then(CompletionStage<R> answer, BiConsumer<@Nullable R, @Nullable Throwable> what) {
        answer.whenCompleteAsync(
                (result, failure) -> {
                    busy = false;
                    if (failure != null) LOG.debug("share group {} could not be read", group, failure);
                    what.accept(result, failure);
                },
                here);
    }

    private void onBounds(List<SharePartition> unknown, @Nullable FetchResponse ends) {
        Map<TopicPartition, ReadableLog> bounds = ends == null ? Map.of() : fetch.bounds(ends);
        Map<TopicPartition, PartitionRecords> refused = ends == null ? Map.of() : ShareFetch.refused(ends);
        for (SharePartition each : unknown) {
            if (each.turn == Turn.GONE) continue;
            each.readable = bounds.get(each.name);
            if (each.readable != null) continue;
            PartitionRecords why = refused.get(each.name);
            if (why != null) tell(each, why);
            ready.remove(each);
            waits.rest(each);
        }
    }

    private void ask(SharePartition partition, int recordsMax) {
        partition.turn = Turn.ASKED;
        asked.put(partition.name, partition.key);
        ReadableLog bounds = Objects.requireNonNull(partition.readable, "its bounds have just been asked for");
        ReadableLog readable = new ReadableLog(bounds.start(), bounds.end(), leaderEpoch(partition));
        partition.readable = readable;
        partition.askedEpoch = readable.leaderEpoch();
        then(
                keepers.acquire(partition, readable.with(EpochEnd.UNKNOWN), recordsMax),
                (acquired, failure) -> onAcquired(partition, acquired));
    }

    /**
     * The leader epoch by this node's metadata. The keeper grants nothing for a stale epoch, nor for a recreated topic,
     * whose records belong to another keeper.
     */
    private int leaderEpoch(SharePartition partition) {
        MetadataImage image = metadata.image();
        String topic = image.topicNames().get(partition.key.partition().topic());
        if (!partition.name.topic().equals(topic)) return ShareFetch.NO_EPOCH;
        return image.partition(partition.name).map(PartitionImage::leaderEpoch).orElse(ShareFetch.NO_EPOCH);
    }

    private void onAcquired(SharePartition partition, @Nullable Acquired acquired) {
        Refusal why = acquired == null ? null : acquired.why();
        if (why != null) LOG.debug("{} gives nothing: {}", partition.key, why);
        if (acquired == null || why != null) waits.rest(partition);
        else if (acquired.ranges().isEmpty()) waits.idle(partition);
        else {
            busy = true;
            then(
                    acquired.ordered()
                            ? new ScatteredRead(fetch, partition, acquired.ranges()).read()
                            : fetch.records(partition, acquired.ranges()),
                    (read, failure) -> onRead(partition, acquired, read));
        }
    }

    private void onRead(SharePartition partition, Acquired acquired, @Nullable PartitionRecords read) {
        // A later leader may have other records at the acquired offsets.
        if (read == null || read.hasError() || read.getLeaderEpoch() > partition.askedEpoch) {
            if (read != null && read.hasError()) tell(partition, read);
            keepers.giveBackAll(partition.key, acquired.ranges());
            // The log start or the leader may have changed.
            partition.readable = null;
            waits.rest(partition);
            return;
        }
        unreadable.isReadable(partition.name);
        AcquiredRecords got = AcquiredRecords.of(acquired.ranges(), read);
        keepers.settle(partition.key, got.offsets());
        partition.read(read, fetch.readable(read));
        boolean further = !got.records().isEmpty() || !got.offsets().gaps().isEmpty();
        if (further) again(partition);
        else waits.rest(partition);
        if (!got.records().isEmpty())
            onDelivered.accept(new Batch(
                    partition.key, delivered(read, got, acquired.lockMillis()), got.counts(), acquired.lockMillis()));
    }

    /**
     * Reports an unreadable partition to the client, except for an advanced log start, which the next acquire request
     * passes to the keeper.
     */
    private void tell(SharePartition partition, PartitionRecords refused) {
        Failure why = refused.getError();
        if (why.getReason().equals(ErrorCode.OFFSET_OUT_OF_RANGE.name()) || !unreadable.tell(partition.name, why))
            return;
        Delivered message = Delivered.newBuilder()
                .setRecords(FetchResponse.newBuilder().addPartitions(refused))
                .build();
        onDelivered.accept(new Batch(partition.key, message, List.of(), 0));
    }

    private void again(SharePartition partition) {
        if (partition.turn == Turn.GONE) return;
        partition.turn = Turn.READY;
        ready.add(partition);
    }

    private static Delivered delivered(PartitionRecords read, AcquiredRecords got, int lockMillis) {
        PartitionRecords records =
                read.toBuilder().clearRecords().addAllRecords(got.records()).build();
        return Delivered.newBuilder()
                .setRecords(FetchResponse.newBuilder().addPartitions(records))
                .addAllCounts(got.counts())
                .setLockTimeoutMs(lockMillis)
                .build();
    }

    /** Releases all of the member's records. */
    void close() {
        asked.values().forEach(keepers::releaseAll);
    }
}
