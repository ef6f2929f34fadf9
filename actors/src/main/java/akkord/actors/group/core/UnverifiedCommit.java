package akkord.actors.group.core;

import akkord.protocol.group.GroupReply;
import akkord.protocol.group.GroupRequest.CommitOffsets;
import akkord.protocol.transaction.TransactionRequest.AddGroup;
import akkord.protocol.transaction.TransactionalProducer;
import java.util.function.Consumer;

/**
 * A transactional offset commit whose transaction the transaction coordinator has yet to identify.
 *
 * @param epoch of the producer
 * @param to receives the reply once the offsets are pending or refused
 */
public record UnverifiedCommit(
        CommitOffsets commit,
        TransactionalProducer producer,
        long producerId,
        short epoch,
        Consumer<GroupReply.OffsetsCommitted> to) {

    /** The request to the transaction coordinator. */
    public AddGroup question(String group) {
        return new AddGroup(producerId, epoch, group, !producer.joins());
    }
}
