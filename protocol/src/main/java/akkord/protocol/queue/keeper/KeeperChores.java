package akkord.protocol.queue.keeper;

import akkord.protocol.domain.TopicId;
import akkord.protocol.offsets.Span;
import akkord.protocol.queue.DeathReason;
import java.util.List;
import java.util.concurrent.CompletionStage;

/** The work that a keeper needs its node's services for. Any thread. */
public interface KeeperChores {

    /** Publishes some of the messages, from the first on, to the dead-letter queue. Completes with the offsets that are done. */
    CompletionStage<List<Span>> copyDeadLetters(TopicId queue, DeathReason reason, List<Span> offsets);

    /** Deletes a queue that was unused for too long. */
    CompletionStage<?> delete(TopicId queue);
}
