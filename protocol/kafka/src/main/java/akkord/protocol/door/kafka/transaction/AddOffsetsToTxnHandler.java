package akkord.protocol.door.kafka.transaction;

import akkord.protocol.door.kafka.connection.Call;
import akkord.protocol.door.kafka.connection.RequestHandler;
import akkord.protocol.door.kafka.handler.TransactionErrors;
import akkord.protocol.group.GroupName;
import akkord.protocol.transaction.TransactionCommand;
import akkord.protocol.transaction.TransactionReply.Joined;
import akkord.protocol.transaction.TransactionRequest;
import org.apache.kafka.common.message.AddOffsetsToTxnRequestData;
import org.apache.kafka.common.message.AddOffsetsToTxnResponseData;
import org.apache.kafka.common.protocol.Errors;

/** Makes a consumer group part of a transaction, before offsets are committed to it. */
final class AddOffsetsToTxnHandler implements RequestHandler<AddOffsetsToTxnRequestData> {

    private static final TransactionErrors ERRORS = new TransactionErrors(2, 4);

    private final TransactionContext context;

    AddOffsetsToTxnHandler(TransactionContext context) {
        this.context = context;
    }

    @Override
    public void handle(Call call, AddOffsetsToTxnRequestData request) {
        if (request.transactionalId().isEmpty()) {
            answer(call, Errors.INVALID_REQUEST);
            return;
        }
        if (!GroupName.isPossible(request.groupId())) {
            answer(call, Errors.INVALID_GROUP_ID);
            return;
        }
        TransactionRequest.AddGroup add = new TransactionRequest.AddGroup(
                request.producerId(), request.producerEpoch(), request.groupId(), false);
        context.transactions()
                .onThisNode()
                .<Joined>ask(request.transactionalId(), replyTo -> new TransactionCommand.AddGroup(add, replyTo))
                .whenComplete((joined, failure) -> answer(
                        call,
                        failure == null
                                ? ERRORS.of(joined.why(), call.version())
                                : ERRORS.of(failure, call.version())));
    }

    private static void answer(Call call, Errors why) {
        call.answer(new AddOffsetsToTxnResponseData().setErrorCode(why.code()));
    }
}
