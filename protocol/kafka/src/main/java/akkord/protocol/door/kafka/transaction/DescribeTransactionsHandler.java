package akkord.protocol.door.kafka.transaction;

import akkord.protocol.domain.TopicIdPartition;
import akkord.protocol.door.kafka.connection.Call;
import akkord.protocol.door.kafka.connection.RequestHandler;
import akkord.protocol.door.kafka.handler.Answers;
import akkord.protocol.door.kafka.handler.TransactionErrors;
import akkord.protocol.metadata.MetadataImage;
import akkord.protocol.transaction.TransactionCommand;
import akkord.protocol.transaction.TransactionPhase;
import akkord.protocol.transaction.TransactionReply.Described;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.kafka.common.message.DescribeTransactionsRequestData;
import org.apache.kafka.common.message.DescribeTransactionsResponseData;
import org.apache.kafka.common.message.DescribeTransactionsResponseData.TopicData;
import org.apache.kafka.common.message.DescribeTransactionsResponseData.TopicDataCollection;
import org.apache.kafka.common.message.DescribeTransactionsResponseData.TransactionState;
import org.apache.kafka.common.protocol.Errors;

/** Describes the state and partitions of transactions. The response has no field for groups. */
final class DescribeTransactionsHandler implements RequestHandler<DescribeTransactionsRequestData> {

    private static final TransactionErrors ERRORS = new TransactionErrors(0, 0);

    private final TransactionContext context;

    DescribeTransactionsHandler(TransactionContext context) {
        this.context = context;
    }

    @Override
    public void handle(Call call, DescribeTransactionsRequestData request) {
        Answers.ofEach(request.transactionalIds(), this::describe)
                .thenAccept(states -> call.answer(new DescribeTransactionsResponseData().setTransactionStates(states)));
    }

    /** Never fails. */
    private CompletionStage<TransactionState> describe(String transactionalId) {
        if (transactionalId.isEmpty())
            return CompletableFuture.completedFuture(refused(transactionalId, Errors.INVALID_REQUEST));
        return context.transactions()
                .<Described>ask(transactionalId, TransactionCommand.Describe::new)
                .handle((described, failure) -> {
                    if (failure != null) return refused(transactionalId, ERRORS.of(failure, 0));
                    if (described.phase() == TransactionPhase.DEAD)
                        return refused(transactionalId, Errors.TRANSACTIONAL_ID_NOT_FOUND);
                    return state(transactionalId, described);
                });
    }

    private static TransactionState refused(String transactionalId, Errors why) {
        return new TransactionState().setTransactionalId(transactionalId).setErrorCode(why.code());
    }

    private TransactionState state(String transactionalId, Described described) {
        return new TransactionState()
                .setTransactionalId(transactionalId)
                .setTransactionState(described.phase().text())
                .setTransactionTimeoutMs(described.timeoutMillis())
                .setTransactionStartTimeMs(described.startMillis())
                .setProducerId(described.producerId())
                .setProducerEpoch(described.epoch())
                .setTopics(topics(described.partitions()));
    }

    private TopicDataCollection topics(List<TopicIdPartition> partitions) {
        MetadataImage image = context.metadata().image();
        TopicDataCollection topics = new TopicDataCollection();
        for (TopicIdPartition partition : partitions) {
            String name = image.topicNames().get(partition.topic());
            // The topic has been deleted.
            if (name == null) continue;
            TopicData topic = topics.find(name);
            if (topic == null) {
                topic = new TopicData().setTopic(name);
                topics.add(topic);
            }
            topic.partitions().add(partition.partition());
        }
        return topics;
    }
}
