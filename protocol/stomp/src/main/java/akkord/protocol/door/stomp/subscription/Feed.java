package akkord.protocol.door.stomp.subscription;

import akkord.protocol.net.PacedWrites;
import akkord.protocol.queue.Outcome;
import java.util.List;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/** The source of one subscription's messages. Event loop only; the stages may complete on any thread. */
interface Feed {

    /** Called on the event loop. */
    interface Listener {

        /** {@link #poll} has messages again. */
        void onAvailable();

        /** The feed has ended, for example because its queue was deleted. */
        void onFailed(Throwable reason);
    }

    /** Completes when the subscription is sure to get every message that is sent from then on. */
    CompletionStage<?> start(Listener listener);

    /** The next message, or null if there is none now. */
    @Nullable
    Message poll();

    /** Returns the source of the last polled message's body, if it is to be written in pieces. */
    default PacedWrites.@Nullable Source pacedBody() {
        return null;
    }

    /** Completes when the outcome of these polled messages is durable. */
    CompletionStage<?> settle(List<Position> positions, Outcome outcome);

    /** Ends the feed after the earlier settlements, also while it starts. Unsettled messages return to their queue. */
    CompletionStage<?> close();
}
