package akkord.protocol.transaction;

import akka.actor.typed.ActorRef;
import akkord.protocol.domain.LocalRequest;
import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonIgnore;
import org.jspecify.annotations.Nullable;

/** The commands of a transactional id's coordinator. */
public sealed interface TransactionCommand extends TransactionMessage {

    record InitProducer(TransactionRequest.InitProducer request, ActorRef<TransactionReply.ProducerGiven> replyTo)
            implements TransactionCommand {}

    record AddPartitions(TransactionRequest.AddPartitions request, ActorRef<TransactionReply.Joined> replyTo)
            implements TransactionCommand {}

    record AddGroup(TransactionRequest.AddGroup request, ActorRef<TransactionReply.Joined> replyTo)
            implements TransactionCommand {}

    record End(TransactionRequest.End request, ActorRef<TransactionReply.Ended> replyTo)
            implements TransactionCommand {}

    record Describe(ActorRef<TransactionReply.Described> replyTo) implements TransactionCommand {}

    /**
     * Asks on which node the coordinator runs.
     *
     * @param local runs instead, if this message has not left its node
     */
    record Locate(@JsonIgnore @Nullable LocalRequest local, ActorRef<TransactionReply.Located> replyTo)
            implements TransactionCommand, LocalRequest.Carrier {
        @JsonCreator(mode = JsonCreator.Mode.PROPERTIES)
        public static Locate of(ActorRef<TransactionReply.Located> replyTo) {
            return new Locate(null, replyTo);
        }
    }

    /**
     * Wakes the coordinator to resume open work, which its predecessor may have left when it died.
     *
     * @param atMillis when the wake-up was found to be due
     */
    record Wake(long atMillis) implements TransactionCommand {}

    /** The shard moves elsewhere, or the coordinator has been idle for long. */
    enum Stop implements TransactionCommand {
        STOP
    }
}
