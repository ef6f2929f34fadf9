package akkord.protocol.door.kafka.fetch;

import akkord.protocol.domain.TopicPartition;
import akkord.protocol.door.kafka.connection.Call;
import akkord.protocol.door.kafka.connection.RequestHandler;
import akkord.protocol.door.kafka.handler.Failures;
import akkord.protocol.door.kafka.handler.Leaders;
import akkord.protocol.partition.LogAnswer;
import akkord.protocol.partition.LogReader;
import akkord.protocol.partition.LogReader.TimestampedOffset;
import akkord.protocol.partition.PartitionView;
import akkord.protocol.partition.TierStatus;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.message.ListOffsetsRequestData;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsPartition;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsTopic;
import org.apache.kafka.common.message.ListOffsetsResponseData;
import org.apache.kafka.common.message.ListOffsetsResponseData.ListOffsetsPartitionResponse;
import org.apache.kafka.common.message.ListOffsetsResponseData.ListOffsetsTopicResponse;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ListOffsetsRequest;

/**
 * Handles ListOffsets: finds the offset for a timestamp, the earliest or latest offset, or that of the largest
 * timestamp.
 */
final class ListOffsetsHandler implements RequestHandler<ListOffsetsRequestData> {

    private static final byte READ_COMMITTED = 1;
    private static final long NONE = -1;
    private static final int EPOCH_FROM = 4;
    private static final int NOT_AVAILABLE_FROM = 5;

    private static final CompletableFuture<?> DONE = CompletableFuture.completedFuture(null);

    private final Leaders leaders;

    ListOffsetsHandler(Leaders leaders) {
        this.leaders = leaders;
    }

    @Override
    public void handle(Call call, ListOffsetsRequestData request) {
        ListOffsetsResponseData response = new ListOffsetsResponseData();
        Set<TopicPartition> twice = twice(request);
        List<CompletableFuture<?>> searches = new ArrayList<>();
        for (ListOffsetsTopic topic : request.topics()) {
            ListOffsetsTopicResponse found = new ListOffsetsTopicResponse().setName(topic.name());
            for (ListOffsetsPartition partition : topic.partitions()) {
                TopicPartition name = new TopicPartition(topic.name(), partition.partitionIndex());
                ListOffsetsPartitionResponse slot =
                        new ListOffsetsPartitionResponse().setPartitionIndex(partition.partitionIndex());
                if (twice.contains(name)) slot.setErrorCode(Errors.INVALID_REQUEST.code());
                else searches.add(find(call, name, partition, request.isolationLevel(), slot));
                found.partitions().add(slot);
            }
            response.topics().add(found);
        }
        CompletableFuture.allOf(searches.toArray(CompletableFuture<?>[]::new)).whenComplete((done, fault) -> {
            if (fault == null) call.answer(response);
            else call.fail(Failures.exception(fault));
        });
    }

    private static Set<TopicPartition> twice(ListOffsetsRequestData request) {
        Set<TopicPartition> once = new HashSet<>();
        Set<TopicPartition> twice = new HashSet<>();
        for (ListOffsetsTopic topic : request.topics())
            for (ListOffsetsPartition partition : topic.partitions()) {
                TopicPartition name = new TopicPartition(topic.name(), partition.partitionIndex());
                if (!once.add(name)) twice.add(name);
            }
        return twice;
    }

    /** Completes at once, unless the search needs the object store. */
    private CompletableFuture<?> find(
            Call call,
            TopicPartition name,
            ListOffsetsPartition wanted,
            byte isolation,
            ListOffsetsPartitionResponse slot) {
        short version = call.version();
        Leaders.Found found = leaders.findConfirmed(name, wanted.currentLeaderEpoch());
        if (found instanceof Leaders.Found.Refused refused)
            slot.setErrorCode(refused.why().code());
        if (!(found instanceof Leaders.Found.Leader leader)) return DONE;
        if (!isOffered(wanted.timestamp(), version)) {
            slot.setErrorCode(Errors.UNSUPPORTED_VERSION.code());
            return DONE;
        }
        return LogAnswer.whenReady(
                        leader.partition(),
                        () -> answer(leader, wanted.timestamp(), isolation == READ_COMMITTED, slot),
                        call::execute)
                .thenAccept(known -> finish(known, version, slot));
    }

    private static void finish(LogAnswer<Boolean> known, short version, ListOffsetsPartitionResponse slot) {
        if (!(known instanceof LogAnswer.Given<Boolean> given)) slot.setErrorCode(Errors.KAFKA_STORAGE_ERROR.code());
        else if (!given.value()) slot.setErrorCode(notAvailable(version).code());
        // Older versions lack the field, and serialization fails unless it has its default.
        if (version < EPOCH_FROM) slot.setLeaderEpoch(Leaders.ANY_EPOCH);
    }

    /** Which version brought each special timestamp. */
    private static boolean isOffered(long timestamp, short version) {
        if (timestamp >= ListOffsetsRequest.EARLIEST_TIMESTAMP) return true;
        if (timestamp == ListOffsetsRequest.MAX_TIMESTAMP) return version >= 7;
        if (timestamp == ListOffsetsRequest.EARLIEST_LOCAL_TIMESTAMP) return version >= 8;
        if (timestamp == ListOffsetsRequest.LATEST_TIERED_TIMESTAMP) return version >= 9;
        return timestamp == ListOffsetsRequest.EARLIEST_PENDING_UPLOAD_TIMESTAMP && version >= 11;
    }

    private static Errors notAvailable(short version) {
        return version >= NOT_AVAILABLE_FROM ? Errors.OFFSET_NOT_AVAILABLE : Errors.LEADER_NOT_AVAILABLE;
    }

    /**
     * Returns false if the result depends on the high watermark and a new leader does not know it yet. Its own may be
     * lower than the one the previous leader reported, and the end offset must not go backwards.
     */
    private static boolean answer(
            Leaders.Found.Leader leader, long timestamp, boolean committed, ListOffsetsPartitionResponse slot)
            throws IOException {
        PartitionView view = leader.view();
        boolean endKnown = view.knowsCommittedEnd();
        long end = committed ? view.lastStableOffset() : view.highWatermark();
        if (timestamp == ListOffsetsRequest.LATEST_TIMESTAMP) {
            if (!endKnown) return false;
            slot.setOffset(end).setLeaderEpoch(view.leaderEpoch());
        } else if (timestamp == ListOffsetsRequest.EARLIEST_TIMESTAMP) {
            putFirst(leader, view.earliestOffset(), slot);
        } else if (timestamp == ListOffsetsRequest.EARLIEST_LOCAL_TIMESTAMP) {
            putFirst(leader, view.localStartOffset(), slot);
        } else if (timestamp == ListOffsetsRequest.MAX_TIMESTAMP) {
            return put(leader.log().maxTimestamp(end), slot) || endKnown;
        } else if (timestamp >= 0) {
            return put(leader.log().firstAtOrAfter(timestamp, end), slot) || endKnown;
        } else {
            return putTiered(leader.log(), timestamp, slot);
        }
        return true;
    }

    /** The last offset in the object store, or the first that waits for its upload. As in Kafka, none while nothing is uploaded. */
    private static boolean putTiered(LogReader log, long timestamp, ListOffsetsPartitionResponse slot) {
        TierStatus tiers = log.tiers();
        if (tiers != null && !tiers.isLoaded()) return false;
        if (tiers == null || tiers.remoteSegments() == 0) slot.setOffset(NONE).setTimestamp(NONE);
        else if (timestamp == ListOffsetsRequest.LATEST_TIERED_TIMESTAMP)
            slot.setOffset(tiers.uploadOffset() - 1).setLeaderEpoch(tiers.lastRemoteEpoch());
        else slot.setOffset(tiers.uploadOffset()).setLeaderEpoch(log.epochAt(tiers.uploadOffset()));
        return true;
    }

    /**
     * Puts {@code offset} with the leader epoch of its record, or the current one for an empty log. A consumer that commits it must be
     * able to validate it in later epochs.
     */
    private static void putFirst(Leaders.Found.Leader leader, long offset, ListOffsetsPartitionResponse slot) {
        PartitionView view = leader.view();
        int epoch = offset >= view.logEndOffset() ? -1 : leader.log().epochAt(offset);
        slot.setOffset(offset).setLeaderEpoch(epoch < 0 ? view.leaderEpoch() : epoch);
    }

    private static boolean put(Optional<TimestampedOffset> found, ListOffsetsPartitionResponse slot) {
        found.ifPresent(at ->
                slot.setOffset(at.offset()).setTimestamp(at.timestampMillis()).setLeaderEpoch(at.leaderEpoch()));
        return found.isPresent();
    }
}
