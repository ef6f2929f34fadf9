package akkord.protocol.services.mirror.source;

import akkord.protocol.domain.TopicPartition;
import akkord.protocol.services.mirror.core.SourceRead;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.kafka.clients.ClientResponse;
import org.apache.kafka.clients.FetchSessionHandler;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.requests.FetchRequest;
import org.apache.kafka.common.requests.FetchResponse;
import org.apache.kafka.common.utils.internals.LogContext;

/** The fetch session with one broker of the source (KIP-227). A response leaves out the partitions without news; this adds them. */
final class SourceSession {

    private static final short LAST_VERSION_WITH_NAMES = 12;
    private static final ByteBuffer NO_BATCHES = ByteBuffer.allocate(0);

    private final FetchSessionHandler handler;
    /** The latest offsets of each partition in the session, without batches. */
    private final Map<TopicPartition, SourceResult<SourceRead>> unchanged = new HashMap<>();

    SourceSession(int broker) {
        handler = new FetchSessionHandler(new LogContext(), broker);
    }

    FetchRequest.Builder request(
            SourceMetadata metadata, Map<TopicPartition, Long> offsets, SourceClient.FetchLimits limits) {
        FetchSessionHandler.Builder next = handler.newBuilder(offsets.size(), true);
        offsets.forEach((partition, offset) -> {
            int epoch = metadata.epoch(partition);
            next.add(
                    new org.apache.kafka.common.TopicPartition(partition.topic(), partition.partition()),
                    new FetchRequest.PartitionData(
                            metadata.uuid(partition.topic()),
                            offset,
                            FetchRequest.INVALID_LOG_START_OFFSET,
                            limits.partitionBytesMax(),
                            epoch < 0 ? Optional.empty() : Optional.of(epoch)));
        });
        FetchSessionHandler.FetchRequestData data = next.build();
        short version = data.canUseTopicIds() ? ApiKeys.FETCH.latestVersion() : LAST_VERSION_WITH_NAMES;
        return FetchRequest.Builder.forConsumer(version, limits.waitMillis(), 1, data.toSend())
                .isolationLevel(IsolationLevel.READ_UNCOMMITTED)
                .setMaxBytes(limits.bytesMax())
                .metadata(data.metadata())
                .removed(data.toForget())
                .replaced(data.toReplace());
    }

    Map<TopicPartition, SourceResult<SourceRead>> results(
            Set<TopicPartition> asked, SourceResult<ClientResponse> result) {
        ClientResponse received = result.value();
        if (received == null) {
            handler.handleError(new SourceException(result.problem()));
            return failed(asked, result.asFailure());
        }
        FetchResponse response = (FetchResponse) received.responseBody();
        short version = received.requestHeader().apiVersion();
        if (!handler.handleResponse(response, version)) {
            // A broker whose quota is exceeded responds without any partition.
            boolean isRoutine = response.error() == Errors.NONE && response.throttleTimeMs() > 0
                    || response.error() == Errors.FETCH_SESSION_ID_NOT_FOUND
                    || response.error() == Errors.INVALID_FETCH_SESSION_EPOCH;
            return isRoutine
                    ? Map.of()
                    : failed(asked, SourceResult.failed(response.error().code()));
        }
        unchanged.keySet().retainAll(asked);
        Map<TopicPartition, SourceResult<SourceRead>> results =
                response.throttleTimeMs() > 0 ? new HashMap<>() : new HashMap<>(unchanged);
        response.responseData(handler.sessionTopicNames(), version).forEach((named, data) -> {
            TopicPartition partition = new TopicPartition(named.topic(), named.partition());
            if (asked.contains(partition)) results.put(partition, read(partition, data, version));
        });
        return results;
    }

    private SourceResult<SourceRead> read(
            TopicPartition partition, FetchResponseData.PartitionData data, short version) {
        if (data.errorCode() != Errors.NONE.code()) {
            unchanged.remove(partition);
            return SourceResult.failed(data.errorCode());
        }
        ByteBuffer batches = data.records() instanceof MemoryRecords records ? records.buffer() : NO_BATCHES;
        // Kafka 3.1 brought both fetches by topic id and delete horizons.
        boolean hasDeleteHorizons = version > LAST_VERSION_WITH_NAMES;
        unchanged.put(
                partition,
                SourceResult.of(new SourceRead(
                        NO_BATCHES,
                        data.logStartOffset(),
                        data.highWatermark(),
                        data.lastStableOffset(),
                        hasDeleteHorizons)));
        return SourceResult.of(new SourceRead(
                batches, data.logStartOffset(), data.highWatermark(), data.lastStableOffset(), hasDeleteHorizons));
    }

    private Map<TopicPartition, SourceResult<SourceRead>> failed(
            Set<TopicPartition> asked, SourceResult<SourceRead> failure) {
        unchanged.clear();
        return asked.stream().collect(Collectors.toMap(partition -> partition, partition -> failure));
    }
}
