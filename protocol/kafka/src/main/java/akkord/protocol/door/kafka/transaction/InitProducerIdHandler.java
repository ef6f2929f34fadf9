package akkord.protocol.door.kafka.transaction;

import akkord.protocol.controller.ProducerIds;
import akkord.protocol.door.kafka.connection.Call;
import akkord.protocol.door.kafka.connection.RequestHandler;
import akkord.protocol.door.kafka.handler.TransactionErrors;
import akkord.protocol.transaction.TransactionCommand;
import akkord.protocol.transaction.TransactionReply.ProducerGiven;
import akkord.protocol.transaction.TransactionRequest;
import org.apache.kafka.common.message.InitProducerIdRequestData;
import org.apache.kafka.common.message.InitProducerIdResponseData;
import org.apache.kafka.common.protocol.Errors;

/** Assigns a producer id and epoch: from the coordinator for a transactional id, otherwise a new id. */
final class InitProducerIdHandler implements RequestHandler<InitProducerIdRequestData> {

    private static final TransactionErrors ERRORS = new TransactionErrors(4, 5);
    private static final short FIRST_EPOCH = 0;
    private static final short NONE = -1;

    private final TransactionContext context;
    private final ProducerIds ids;

    InitProducerIdHandler(TransactionContext context) {
        this.context = context;
        this.ids = new ProducerIds(context.nodeId(), context.controller());
    }

    @Override
    public void handle(Call call, InitProducerIdRequestData request) {
        String transactionalId = request.transactionalId();
        // Without a transactional id, this is the only check of the producer id and epoch.
        boolean half = (request.producerId() == NONE) != (request.producerEpoch() == NONE);
        if (half || "".equals(transactionalId)) refuse(call, Errors.INVALID_REQUEST);
        else if (transactionalId == null) giveId(call);
        else ask(call, request);
    }

    /** Reports any controller failure as COORDINATOR_LOAD_IN_PROGRESS, on which clients of all versions retry. */
    private void giveId(Call call) {
        ids.next().whenComplete((id, fault) -> {
            if (fault != null) refuse(call, Errors.COORDINATOR_LOAD_IN_PROGRESS);
            else give(call, id, FIRST_EPOCH);
        });
    }

    private void ask(Call call, InitProducerIdRequestData request) {
        TransactionRequest.InitProducer init = new TransactionRequest.InitProducer(
                request.transactionTimeoutMs(), request.producerId(), request.producerEpoch());
        context.transactions()
                .onThisNode()
                .<ProducerGiven>ask(
                        request.transactionalId(), replyTo -> new TransactionCommand.InitProducer(init, replyTo))
                .whenComplete((given, failure) -> {
                    if (failure != null) refuse(call, ERRORS.of(failure, call.version()));
                    else if (given.why() != null) refuse(call, ERRORS.of(given.why(), call.version()));
                    else give(call, given.producerId(), given.epoch());
                });
    }

    private static void give(Call call, long id, short epoch) {
        call.answer(new InitProducerIdResponseData().setProducerId(id).setProducerEpoch(epoch));
    }

    private static void refuse(Call call, Errors why) {
        call.answer(new InitProducerIdResponseData().setProducerEpoch(NONE).setErrorCode(why.code()));
    }
}
