package akkord.actors.transaction;

import akkord.protocol.domain.ErrorCode;
import akkord.protocol.domain.Refusal;
import akkord.protocol.transaction.TransactionCommand;
import akkord.protocol.transaction.TransactionReply;

/** The replies to requests that do not reach a transactional id's core, as when its coordinator stops. */
final class CoordinatorStopRefusals {

    private static final Refusal STOPPED = new Refusal(
            ErrorCode.NOT_COORDINATOR,
            "the transactional id's coordinator has stopped here: look for it and ask again");

    private CoordinatorStopRefusals() {}

    /** Reads get no refusal: their senders use a short timeout. */
    static void refuse(TransactionCommand command) {
        refuse(command, STOPPED);
    }

    static void refuse(TransactionCommand command, Refusal why) {
        if (command instanceof TransactionCommand.InitProducer init)
            init.replyTo().tell(TransactionReply.ProducerGiven.refused(why));
        else if (command instanceof TransactionCommand.AddPartitions add)
            add.replyTo().tell(TransactionReply.Joined.refused(why));
        else if (command instanceof TransactionCommand.AddGroup add)
            add.replyTo().tell(TransactionReply.Joined.refused(why));
        else if (command instanceof TransactionCommand.End end) end.replyTo().tell(TransactionReply.Ended.refused(why));
        else if (command instanceof TransactionCommand.Locate locate)
            locate.replyTo().tell(TransactionReply.Located.NOWHERE);
    }
}
