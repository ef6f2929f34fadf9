package akkord.protocol.queue.keeper;

import akkord.protocol.domain.TopicId;
import akkord.protocol.offsets.Span;
import akkord.protocol.queue.DeathReason;
import java.util.List;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/** The work that a keeper needs its node's services for. Any thread. */
public interface KeeperChores {

    /**
     * The result of a copy of dead letters. Letters in neither list are still to be copied.
     *
     * @param refused letters that the dead-letter queue refuses for their size or content
     * @param failure why a letter was not copied; null if none failed
     */
    record Copy(
            List<Span> copied, List<Span> refused, @Nullable Throwable failure) {}

    /** Publishes some of the messages, from the first on, to the dead-letter queue. */
    CompletionStage<Copy> copyDeadLetters(TopicId queue, DeathReason reason, List<Span> offsets);

    /** Deletes a queue that was unused for too long. */
    CompletionStage<?> delete(TopicId queue);
}
