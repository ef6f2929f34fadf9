package akkord.protocol.door.kafka.rights;

import static akkord.protocol.door.kafka.rights.Inspection.only;
import static akkord.protocol.door.kafka.rights.Inspection.take;
import static akkord.protocol.door.kafka.rights.Inspection.with;
import static akkord.protocol.security.Operation.CLUSTER_ACTION;
import static akkord.protocol.security.Operation.IDEMPOTENT_WRITE;

import akkord.protocol.security.Operation;
import akkord.protocol.security.Resource;
import akkord.protocol.security.ResourceType;
import akkord.protocol.security.Rights;
import org.apache.kafka.common.message.AddPartitionsToTxnRequestData;
import org.apache.kafka.common.message.AddPartitionsToTxnRequestData.AddPartitionsToTxnTopic;
import org.apache.kafka.common.message.AddPartitionsToTxnResponseData;
import org.apache.kafka.common.message.AddPartitionsToTxnResponseData.AddPartitionsToTxnPartitionResult;
import org.apache.kafka.common.message.AddPartitionsToTxnResponseData.AddPartitionsToTxnTopicResult;
import org.apache.kafka.common.message.DescribeTransactionsRequestData;
import org.apache.kafka.common.message.DescribeTransactionsResponseData;
import org.apache.kafka.common.message.InitProducerIdRequestData;
import org.apache.kafka.common.message.ListTransactionsRequestData;
import org.apache.kafka.common.message.ListTransactionsResponseData;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.protocol.Errors;

/** Guards for requests about producers and their transactions. */
final class TransactionGuards {

    private static final int BETWEEN_BROKERS_FROM = 4;

    private TransactionGuards() {}

    static void produce(Inspection inspection, Operation needed, ProduceRequestData request) {
        if (request.transactionalId() != null)
            inspection.rights().require(needed, Resource.transactionalId(request.transactionalId()));
    }

    /** A producer without transactions needs the right on any one topic (KIP-679), or IDEMPOTENT_WRITE on the cluster. */
    static void initProducer(Inspection inspection, Operation needed, InitProducerIdRequestData request) {
        Rights rights = inspection.rights();
        if (request.transactionalId() != null)
            rights.require(needed, Resource.transactionalId(request.transactionalId()));
        else if (!rights.allowsAny(needed, ResourceType.TOPIC)) rights.require(IDEMPOTENT_WRITE, Resource.CLUSTER);
    }

    /** All of the partitions are added, or none. */
    static void addPartitions(Inspection inspection, Operation needed, AddPartitionsToTxnRequestData request) {
        if (inspection.version() >= BETWEEN_BROKERS_FROM) {
            inspection.rights().require(CLUSTER_ACTION, Resource.CLUSTER);
            return;
        }
        inspection.rights().require(needed, Resource.transactionalId(request.v3AndBelowTransactionalId()));
        var denied = inspection.takeTopics(needed, request.v3AndBelowTopics(), AddPartitionsToTxnTopic::name);
        if (denied.isEmpty()) return;
        AddPartitionsToTxnResponseData response = new AddPartitionsToTxnResponseData();
        for (var topic : denied) response.resultsByTopicV3AndBelow().add(notAdded(topic.part(), topic.code()));
        for (var topic : request.v3AndBelowTopics())
            response.resultsByTopicV3AndBelow().add(notAdded(topic, Errors.OPERATION_NOT_ATTEMPTED.code()));
        inspection.answer(response);
    }

    private static AddPartitionsToTxnTopicResult notAdded(AddPartitionsToTxnTopic topic, short code) {
        AddPartitionsToTxnTopicResult result = new AddPartitionsToTxnTopicResult().setName(topic.name());
        for (int partition : topic.partitions())
            result.resultsByPartition()
                    .add(new AddPartitionsToTxnPartitionResult()
                            .setPartitionIndex(partition)
                            .setPartitionErrorCode(code));
        return result;
    }

    static void describe(Inspection inspection, Operation needed, DescribeTransactionsRequestData request) {
        var denied = take(request.transactionalIds(), id -> inspection.refusal(needed, Resource.transactionalId(id)));
        inspection.amend(DescribeTransactionsResponseData.class, response -> {
            for (var state : response.transactionStates())
                state.topics().removeIf(topic -> !inspection.seesTopic(topic.topic()));
            response.setTransactionStates(with(
                    response.transactionStates(), denied, id -> new DescribeTransactionsResponseData.TransactionState()
                            .setTransactionalId(id.part())
                            .setErrorCode(id.code())));
        });
    }

    static void list(Inspection inspection, Operation needed, ListTransactionsRequestData request) {
        inspection.amend(
                ListTransactionsResponseData.class,
                response -> response.setTransactionStates(only(response.transactionStates(), state -> inspection
                        .rights()
                        .allows(needed, Resource.transactionalId(state.transactionalId())))));
    }
}
