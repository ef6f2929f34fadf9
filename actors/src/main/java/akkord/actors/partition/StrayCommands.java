package akkord.actors.partition;

import akka.actor.DeadLetter;
import akka.actor.typed.Behavior;
import akka.actor.typed.SupervisorStrategy;
import akka.actor.typed.eventstream.EventStream;
import akka.actor.typed.javadsl.AbstractBehavior;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Behaviors;
import akka.actor.typed.javadsl.Receive;
import akkord.actors.partition.append.PendingAppend;
import akkord.protocol.domain.ErrorCode;
import akkord.protocol.domain.Refusal;
import akkord.protocol.partition.AppendResult;
import akkord.protocol.partition.PartitionCommand;
import akkord.protocol.partition.PartitionCommand.AbortCopiedTransactions;
import akkord.protocol.partition.PartitionCommand.Append;
import akkord.protocol.partition.PartitionCommand.AppendCopied;
import akkord.protocol.partition.PartitionCommand.AwaitCommitted;
import akkord.protocol.partition.PartitionCommand.AwaitLogEnd;
import akkord.protocol.partition.PartitionCommand.AwaitRecords;
import akkord.protocol.partition.PartitionCommand.Close;
import akkord.protocol.partition.PartitionCommand.Closed;
import akkord.protocol.partition.PartitionCommand.DeleteRecords;
import akkord.protocol.partition.PartitionCommand.DeleteRecordsResult;
import akkord.protocol.partition.PartitionCommand.DescribeProducers;
import akkord.protocol.partition.PartitionCommand.EndTransaction;
import akkord.protocol.partition.PartitionCommand.ProducersResult;
import akkord.protocol.partition.PartitionCommand.ReplicaRecords;
import akkord.protocol.partition.PartitionCommand.TransactionEnded;
import akkord.protocol.partition.PartitionMessage;
import java.util.List;

/**
 * Answers the commands that were left in the mailbox of a stopped replica, or were sent to it later. It subscribes to
 * dead letters, so normal delivery costs nothing extra. It does not run once the actor system terminates; the doors
 * have drained by then, and have timeouts.
 */
final class StrayCommands extends AbstractBehavior<DeadLetter> {

    private static final Refusal GONE = new Refusal(
            ErrorCode.NOT_LEADER_OR_FOLLOWER,
            "the partition has ended on this node before it came to this request; refresh the metadata");

    private StrayCommands(ActorContext<DeadLetter> actor) {
        super(actor);
        actor.getSystem().eventStream().tell(new EventStream.Subscribe<>(DeadLetter.class, actor.getSelf()));
    }

    static Behavior<DeadLetter> create() {
        return Behaviors.supervise(Behaviors.setup(StrayCommands::new)).onFailure(SupervisorStrategy.restart());
    }

    @Override
    public Receive<DeadLetter> createReceive() {
        return newReceiveBuilder()
                .onMessage(DeadLetter.class, this::onDeadLetter)
                .build();
    }

    private Behavior<DeadLetter> onDeadLetter(DeadLetter letter) {
        if (letter.message() instanceof PartitionMessage message) answer(message);
        return this;
    }

    /** Answers {@code command} if it expects a response, and releases its memory. */
    static void answer(PartitionMessage command) {
        if (command instanceof Append append) refuse(new PendingAppend(append));
        else if (command instanceof AwaitRecords await) await.fetch().complete();
        else if (command instanceof AwaitCommitted await) await.fetch().complete();
        else if (command instanceof AwaitLogEnd await) await.fetch().complete();
        else if (command instanceof ReplicaRecords records)
            records.batches().release().run();
        else if (command instanceof DeleteRecords delete)
            Replies.send(delete.replyTo(), new DeleteRecordsResult(-1, GONE));
        else if (command instanceof EndTransaction end) Replies.send(end.replyTo(), new TransactionEnded(GONE));
        else if (command instanceof AppendCopied copy) refuse(copy);
        else if (command instanceof AbortCopiedTransactions abort)
            Replies.send(abort.replyTo(), new AppendResult.NotAppended(GONE));
        else if (command instanceof PartitionCommand.TruncateCopied truncate)
            Replies.send(truncate.replyTo(), new AppendResult.NotAppended(GONE));
        else if (command instanceof DescribeProducers describe)
            Replies.send(describe.replyTo(), new ProducersResult(List.of(), GONE));
        // A request to delete the files gets no response, because they were not deleted.
        else if (command instanceof Close close && !close.deleteFiles()) Replies.send(close.replyTo(), Closed.CLOSED);
    }

    private static void refuse(AppendCopied copy) {
        copy.batches().release().run();
        Replies.send(copy.replyTo(), new AppendResult.NotAppended(GONE));
    }

    private static void refuse(PendingAppend append) {
        append.refuse(GONE);
        append.release();
    }
}
