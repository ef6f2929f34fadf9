package akkord.protocol.door.amqp.v10.link;

import akkord.protocol.queue.Outcome;
import org.apache.qpid.protonj2.engine.OutgoingDelivery;
import org.jspecify.annotations.Nullable;

/** A message that a consumer has been sent and its queue still holds. */
final class SentMessage {

    final long id;
    final OutgoingDelivery delivery;

    /** The client's decision; null until it has made one, and again after a rollback. */
    @Nullable
    Outcome outcome;

    SentMessage(long id, OutgoingDelivery delivery) {
        this.id = id;
        this.delivery = delivery;
    }
}
