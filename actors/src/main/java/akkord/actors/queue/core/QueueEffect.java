package akkord.actors.queue.core;

import akkord.protocol.offsets.Span;
import akkord.protocol.queue.DeathReason;
import akkord.protocol.queue.keeper.KeeperReply;
import java.util.List;
import java.util.function.Consumer;

/** The actions of the shell once a decision's events are persisted. */
public sealed interface QueueEffect {

    record Answer(Consumer<KeeperReply> to, KeeperReply reply) implements QueueEffect {}

    /** The result goes to {@link QueueCore#lettersCopied}. */
    record CopyLetters(DeathReason reason, List<Span> offsets) implements QueueEffect {}

    /** The queue was unused for too long. Repeated until the queue is gone. */
    record DeleteQueue() implements QueueEffect {}
}
