package akkord.protocol.door.kafka.transaction;

import akkord.protocol.domain.ErrorCode;
import akkord.protocol.domain.TopicIdPartition;
import akkord.protocol.door.kafka.connection.Call;
import akkord.protocol.door.kafka.connection.RequestHandler;
import akkord.protocol.door.kafka.handler.Answers;
import akkord.protocol.door.kafka.handler.TransactionErrors;
import akkord.protocol.metadata.MetadataImage;
import akkord.protocol.metadata.TopicImage;
import akkord.protocol.transaction.TransactionCommand;
import akkord.protocol.transaction.TransactionReply.Described;
import akkord.protocol.transaction.TransactionReply.Joined;
import akkord.protocol.transaction.TransactionRequest;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.apache.kafka.common.message.AddPartitionsToTxnRequestData;
import org.apache.kafka.common.message.AddPartitionsToTxnRequestData.AddPartitionsToTxnTopic;
import org.apache.kafka.common.message.AddPartitionsToTxnRequestData.AddPartitionsToTxnTransaction;
import org.apache.kafka.common.message.AddPartitionsToTxnResponseData;
import org.apache.kafka.common.message.AddPartitionsToTxnResponseData.AddPartitionsToTxnPartitionResult;
import org.apache.kafka.common.message.AddPartitionsToTxnResponseData.AddPartitionsToTxnResult;
import org.apache.kafka.common.message.AddPartitionsToTxnResponseData.AddPartitionsToTxnTopicResult;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/**
 * Adds partitions to a transaction before they are written to, all or none. Newer versions carry several transactions
 * and can merely verify that partitions were added.
 */
final class AddPartitionsToTxnHandler implements RequestHandler<AddPartitionsToTxnRequestData> {

    private static final int SEVERAL_FROM = 4;
    private static final TransactionErrors ERRORS = new TransactionErrors(2, SEVERAL_FROM);

    private final TransactionContext context;

    AddPartitionsToTxnHandler(TransactionContext context) {
        this.context = context;
    }

    /** A requested partition, null if unknown, and its entry in the response. */
    private record RequestedPartition(@Nullable TopicIdPartition partition, AddPartitionsToTxnPartitionResult slot) {}

    @Override
    public void handle(Call call, AddPartitionsToTxnRequestData request) {
        boolean several = call.version() >= SEVERAL_FROM;
        Answers.ofEach(several ? request.transactions() : List.of(only(request)), asked -> add(asked, call.version()))
                .thenAccept(results -> {
                    AddPartitionsToTxnResponseData response = new AddPartitionsToTxnResponseData();
                    if (several) results.forEach(response.resultsByTransaction()::add);
                    else response.setResultsByTopicV3AndBelow(results.get(0).topicResults());
                    call.answer(response);
                });
    }

    private static AddPartitionsToTxnTransaction only(AddPartitionsToTxnRequestData request) {
        return new AddPartitionsToTxnTransaction()
                .setTransactionalId(request.v3AndBelowTransactionalId())
                .setProducerId(request.v3AndBelowProducerId())
                .setProducerEpoch(request.v3AndBelowProducerEpoch())
                .setTopics(request.v3AndBelowTopics());
    }

    /** Never fails. */
    private CompletionStage<AddPartitionsToTxnResult> add(AddPartitionsToTxnTransaction asked, int version) {
        AddPartitionsToTxnResult result = new AddPartitionsToTxnResult().setTransactionalId(asked.transactionalId());
        List<RequestedPartition> named = named(asked, result);
        if (named.stream().anyMatch(each -> each.partition() == null)) {
            fill(
                    named,
                    partition ->
                            partition == null ? Errors.UNKNOWN_TOPIC_OR_PARTITION : Errors.OPERATION_NOT_ATTEMPTED);
            return CompletableFuture.completedFuture(result);
        }
        if (asked.transactionalId().isEmpty()) {
            fill(named, partition -> Errors.INVALID_REQUEST);
            return CompletableFuture.completedFuture(result);
        }
        return ask(asked, named)
                .thenCompose(joined -> outcome(asked, joined, version))
                .exceptionally(failure -> partition -> ERRORS.of(failure, version))
                .thenApply(outcome -> {
                    fill(named, outcome);
                    return result;
                });
    }

    private List<RequestedPartition> named(AddPartitionsToTxnTransaction asked, AddPartitionsToTxnResult result) {
        MetadataImage image = context.metadata().image();
        List<RequestedPartition> named = new ArrayList<>();
        for (AddPartitionsToTxnTopic topic : asked.topics()) {
            AddPartitionsToTxnTopicResult slots = new AddPartitionsToTxnTopicResult().setName(topic.name());
            result.topicResults().add(slots);
            TopicImage known = image.topic(topic.name()).orElse(null);
            for (int number : topic.partitions()) {
                AddPartitionsToTxnPartitionResult slot =
                        new AddPartitionsToTxnPartitionResult().setPartitionIndex(number);
                slots.resultsByPartition().add(slot);
                named.add(new RequestedPartition(find(known, number), slot));
            }
        }
        return named;
    }

    private static @Nullable TopicIdPartition find(@Nullable TopicImage topic, int number) {
        return topic == null || number < 0 || number >= topic.partitions().size()
                ? null
                : new TopicIdPartition(topic.id(), number);
    }

    private static void fill(List<RequestedPartition> named, Function<@Nullable TopicIdPartition, Errors> outcome) {
        for (RequestedPartition each : named)
            each.slot().setPartitionErrorCode(outcome.apply(each.partition()).code());
    }

    private CompletionStage<Joined> ask(AddPartitionsToTxnTransaction asked, List<RequestedPartition> named) {
        List<TopicIdPartition> partitions = new ArrayList<>();
        for (RequestedPartition each : named) if (each.partition() != null) partitions.add(each.partition());
        TransactionRequest.AddPartitions add = new TransactionRequest.AddPartitions(
                asked.producerId(), asked.producerEpoch(), partitions, asked.verifyOnly());
        return context.transactions()
                .onThisNode()
                .ask(asked.transactionalId(), replyTo -> new TransactionCommand.AddPartitions(add, replyTo));
    }

    private CompletionStage<Function<@Nullable TopicIdPartition, Errors>> outcome(
            AddPartitionsToTxnTransaction asked, Joined joined, int version) {
        Errors error = ERRORS.of(joined.why(), version);
        boolean someMayBe =
                asked.verifyOnly() && joined.why() != null && joined.why().code() == ErrorCode.TRANSACTION_ABORTABLE;
        if (!someMayBe) return CompletableFuture.completedFuture(partition -> error);
        return context.transactions()
                .<Described>ask(asked.transactionalId(), TransactionCommand.Describe::new)
                .thenApply(described -> {
                    Set<TopicIdPartition> known = new HashSet<>(described.partitions());
                    return partition -> known.contains(partition) ? Errors.NONE : error;
                });
    }
}
