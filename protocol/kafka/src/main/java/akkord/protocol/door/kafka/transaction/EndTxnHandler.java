package akkord.protocol.door.kafka.transaction;

import akkord.protocol.door.kafka.connection.Call;
import akkord.protocol.door.kafka.connection.RequestHandler;
import akkord.protocol.door.kafka.handler.TransactionErrors;
import akkord.protocol.transaction.TransactionCommand;
import akkord.protocol.transaction.TransactionReply.Ended;
import akkord.protocol.transaction.TransactionRequest;
import org.apache.kafka.common.message.EndTxnRequestData;
import org.apache.kafka.common.message.EndTxnResponseData;
import org.apache.kafka.common.protocol.Errors;

/** Commits or aborts a transaction. Responds once the decision is persisted and so will reach all participants. */
final class EndTxnHandler implements RequestHandler<EndTxnRequestData> {

    private static final TransactionErrors ERRORS = new TransactionErrors(2, 4);

    /** The first version whose clients continue with the producer id and epoch in the response (KIP-890). */
    private static final int BUMPS_FROM = 5;

    /**
     * This client commits an empty transaction without a request. If its commit finds nothing, it has overtaken the records, which the
     * client then drops, or sends in its next transaction (decision 18).
     */
    private static final String JAVA_CLIENT = "apache-kafka-java ";

    private final TransactionContext context;

    EndTxnHandler(TransactionContext context) {
        this.context = context;
    }

    @Override
    public void handle(Call call, EndTxnRequestData request) {
        if (request.transactionalId().isEmpty()) {
            refuse(call, Errors.INVALID_REQUEST);
            return;
        }
        boolean bumpsEpoch = call.version() >= BUMPS_FROM;
        boolean refusesEmpty =
                bumpsEpoch && request.committed() && call.clientLibrary().startsWith(JAVA_CLIENT);
        TransactionRequest.End end = new TransactionRequest.End(
                request.producerId(), request.producerEpoch(), request.committed(), bumpsEpoch, refusesEmpty);
        context.transactions()
                .onThisNode()
                .<Ended>ask(request.transactionalId(), replyTo -> new TransactionCommand.End(end, replyTo))
                .whenComplete((ended, failure) -> {
                    if (failure != null) refuse(call, ERRORS.of(failure, call.version()));
                    else if (ended.why() != null) refuse(call, ERRORS.of(ended.why(), call.version()));
                    else
                        call.answer(new EndTxnResponseData()
                                .setProducerId(ended.producerId())
                                .setProducerEpoch(ended.epoch()));
                });
    }

    private static void refuse(Call call, Errors why) {
        call.answer(new EndTxnResponseData().setErrorCode(why.code()));
    }
}
