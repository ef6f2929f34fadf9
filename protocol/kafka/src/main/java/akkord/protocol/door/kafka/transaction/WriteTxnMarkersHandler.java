package akkord.protocol.door.kafka.transaction;

import akkord.protocol.domain.TopicPartition;
import akkord.protocol.door.kafka.connection.Call;
import akkord.protocol.door.kafka.connection.RequestHandler;
import akkord.protocol.door.kafka.handler.Leaders;
import akkord.protocol.door.kafka.handler.TransactionErrors;
import akkord.protocol.partition.PartitionCommand.EndTransaction;
import akkord.protocol.time.SteadyTime;
import akkord.protocol.transaction.TransactionMarker;
import akkord.protocol.transaction.TransactionNumber;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.message.WriteTxnMarkersRequestData;
import org.apache.kafka.common.message.WriteTxnMarkersRequestData.WritableTxnMarker;
import org.apache.kafka.common.message.WriteTxnMarkersRequestData.WritableTxnMarkerTopic;
import org.apache.kafka.common.message.WriteTxnMarkersResponseData;
import org.apache.kafka.common.message.WriteTxnMarkersResponseData.WritableTxnMarkerPartitionResult;
import org.apache.kafka.common.message.WriteTxnMarkersResponseData.WritableTxnMarkerResult;
import org.apache.kafka.common.message.WriteTxnMarkersResponseData.WritableTxnMarkerTopicResult;
import org.apache.kafka.common.protocol.Errors;

/**
 * Forces hanging transactions to end in partitions that this node leads, for operators' tools. Coordinators do not use
 * this request. Its coordinator epoch is specific to Kafka and ignored.
 */
final class WriteTxnMarkersHandler implements RequestHandler<WriteTxnMarkersRequestData> {

    /** Clients of every version know only INVALID_PRODUCER_EPOCH here. */
    private static final TransactionErrors ERRORS = new TransactionErrors(Integer.MAX_VALUE, Integer.MAX_VALUE);

    private static final String TIMEOUT_MILLIS = "request.timeout.ms";

    private final Leaders leaders;
    private final int timeoutMillis;

    WriteTxnMarkersHandler(TransactionContext context, Leaders leaders) {
        this.leaders = leaders;
        this.timeoutMillis = context.settings().integer(TIMEOUT_MILLIS);
    }

    @Override
    public void handle(Call call, WriteTxnMarkersRequestData request) {
        long deadlineMillis = SteadyTime.millis() + timeoutMillis;
        WriteTxnMarkersResponseData response = new WriteTxnMarkersResponseData();
        List<CompletableFuture<Void>> ended = new ArrayList<>();
        for (WritableTxnMarker asked : request.markers()) {
            TransactionMarker marker = new TransactionMarker(
                    asked.producerId(), asked.producerEpoch(), TransactionNumber.NONE, asked.transactionResult());
            WritableTxnMarkerResult result = new WritableTxnMarkerResult().setProducerId(asked.producerId());
            response.markers().add(result);
            for (WritableTxnMarkerTopic topic : asked.topics()) {
                WritableTxnMarkerTopicResult slots = new WritableTxnMarkerTopicResult().setName(topic.name());
                result.topics().add(slots);
                for (int number : topic.partitionIndexes()) {
                    WritableTxnMarkerPartitionResult slot =
                            new WritableTxnMarkerPartitionResult().setPartitionIndex(number);
                    slots.partitions().add(slot);
                    ended.add(end(new TopicPartition(topic.name(), number), marker, deadlineMillis)
                            .thenAccept(why -> slot.setErrorCode(why.code())));
                }
            }
        }
        CompletableFuture.allOf(ended.toArray(CompletableFuture[]::new)).thenRun(() -> call.answer(response));
    }

    private CompletableFuture<Errors> end(TopicPartition name, TransactionMarker marker, long deadlineMillis) {
        Leaders.Found found = leaders.find(name, Leaders.ANY_EPOCH);
        if (found instanceof Leaders.Found.Refused refused) return CompletableFuture.completedFuture(refused.why());
        CompletableFuture<Errors> outcome = new CompletableFuture<>();
        if (found instanceof Leaders.Found.Leader leader)
            leader.partition()
                    .actor()
                    .tell(new EndTransaction(
                            marker, deadlineMillis, ended -> outcome.complete(ERRORS.of(ended.why(), 0))));
        return outcome;
    }
}
