package akkord.protocol.door.amqp.v10.link;

import java.util.concurrent.CompletionStage;

/** The node's end of an attached link. Event loop only. */
public interface OpenLink {

    /** Why a link ends. */
    enum Ending {
        /** The client has closed the link, which deletes a durable subscription. */
        CLOSED,
        /** The client has detached the link, or ended its session or connection. */
        DETACHED,
        /** An error or a broken connection. Unsettled deliveries count as failed. */
        BROKEN
    }

    /**
     * Finishes the link's work, before the engine sees the client's detach. May be called again.
     *
     * @return fails if the client should get an error with the node's detach
     */
    CompletionStage<?> finish(Ending ending);
}
