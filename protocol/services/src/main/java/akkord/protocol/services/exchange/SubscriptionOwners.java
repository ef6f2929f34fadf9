package akkord.protocol.services.exchange;

import java.util.Optional;
import java.util.concurrent.CompletionStage;

/**
 * Gives a durable subscription that has no owner to the client that subscribes to it. A claim does nothing without an authorizer, or if the
 * subscription has an owner. It grants no right: the subscription itself checks them. Any thread.
 */
public interface SubscriptionOwners {

    /** Returns the owner that a new subscription of this client gets; empty without an authorizer. */
    Optional<String> ofNew();

    /** Claims an existing queue, if the client may read it and may make each of its bindings. A new queue gets its owner when it is declared. */
    CompletionStage<?> claimQueue(String queue);

    /** Claims a share group, which need not exist yet, if the client may read it and the topic. */
    CompletionStage<?> claimGroup(String group, String topic);

    /** Forgets the owner of a share group that the client has deleted. */
    CompletionStage<?> releaseGroup(String group);
}
