package akkord.actors.transaction;

import akkord.protocol.domain.ErrorCode;
import akkord.protocol.domain.Refusal;
import akkord.protocol.transaction.TransactionCommand;
import akkord.protocol.transaction.TransactionReply;

/** What those hear who wait for an answer of a transactional id's coordinator when it ends. */
final class CoordinatorStopRefusals {

    private static final Refusal STOPPED = new Refusal(
            ErrorCode.NOT_COORDINATOR,
            "the transactional id's coordinator has stopped here: look for it and ask again");

    private CoordinatorStopRefusals() {}

    /** What only reads is not refused: it is asked for with a short patience. */
    static void refuse(TransactionCommand command) {
        if (command instanceof TransactionCommand.InitProducer init)
            init.replyTo().tell(TransactionReply.ProducerGiven.refused(STOPPED));
        else if (command instanceof TransactionCommand.AddPartitions add)
            add.replyTo().tell(TransactionReply.Joined.refused(STOPPED));
        else if (command instanceof TransactionCommand.AddGroup add)
            add.replyTo().tell(TransactionReply.Joined.refused(STOPPED));
        else if (command instanceof TransactionCommand.End end)
            end.replyTo().tell(TransactionReply.Ended.refused(STOPPED));
        else if (command instanceof TransactionCommand.Locate locate)
            locate.replyTo().tell(TransactionReply.Located.NOWHERE);
    }
}
