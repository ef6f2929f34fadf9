package akkord.protocol.services.queue;

import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;

/** The door's side of a consumer. Called on any thread, one call at a time, and must not block. */
public interface DeliveryListener {

    /**
     * Takes the next messages, in order. May be called before the stage of {@link Queues#consume} has completed.
     *
     * @return completes when the door has written the messages to its socket. Until then they count in the node's memory budget, and
     *     no more are delivered. A failure closes the consumer
     */
    CompletionStage<?> deliver(Subscription from, List<QueueDelivery> deliveries);

    /**
     * Asks the door to drop the unwritten messages of the last delivery, because its client does not read and the node needs the memory.
     * The consumer still holds them, and they are delivered again when the stage of that delivery has completed.
     *
     * @param onDropped gets their ids, before that stage completes
     * @return false if the door cannot do that. The consumer is then cancelled
     */
    default boolean takeBack(Consumer<List<Long>> onDropped) {
        return false;
    }

    /**
     * The last call, unless the door closed the consumer first: the queue was deleted (NOT_FOUND), the client lost its right
     * (PERMISSION_DENIED), or this node was cut off for so long that the held messages were requeued (UNAVAILABLE).
     *
     * @param reason for {@code CallFailure.of}
     */
    void cancelled(Throwable reason);
}
