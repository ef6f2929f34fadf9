package akkord.protocol.door.kafka.produce;

import akka.actor.typed.ActorRef;
import akkord.protocol.domain.Refusal;
import akkord.protocol.partition.AppendResult;
import akkord.protocol.partition.BatchBytes;
import akkord.protocol.partition.LocalPartition;
import akkord.protocol.partition.PartitionCommand;
import akkord.protocol.partition.PartitionCommand.Append;
import akkord.protocol.partition.Reply;
import akkord.protocol.transaction.TransactionalProducer;
import java.nio.ByteBuffer;
import org.apache.kafka.common.message.ProduceResponseData.PartitionProduceResponse;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/**
 * One partition's batch and its entry in the response. Is either appended or refused, once.
 *
 * @param retriable see {@link Append#refusal}
 */
record SentBatch(
        ProduceTarget to,
        ByteBuffer bytes,
        PartitionProduceResponse slot,
        ProduceAnswer answer,
        @Nullable Refusal retriable) {

    SentBatch refusedForNow(Refusal why) {
        return new SentBatch(to, bytes, slot, answer, why);
    }

    void append(LocalPartition partition) {
        // First, so that if this throws, no bytes are held and no result is pending.
        ActorRef<PartitionCommand> actor = partition.actor();
        BatchBytes held = new BatchBytes(bytes, answer.holdBytes());
        TransactionalProducer transaction = TransactionalBatches.isTransactional(bytes) ? to.transaction() : null;
        Reply<AppendResult> reply = transaction == null
                ? result -> answer.appended(slot, result)
                : result -> answer.appended(slot, TransactionalBatches.forVersion(answer.version(), result));
        answer.asked();
        actor.tell(
                new Append(held, to.acks(), to.deadlineMillis(), answer.connectionId(), transaction, retriable, reply));
    }

    void refuse(AppendResult.NotAppended refusal) {
        answer.asked();
        answer.appended(slot, refusal);
    }

    void refuse(Errors why, @Nullable String message) {
        answer.refuse(slot, why, message);
    }
}
