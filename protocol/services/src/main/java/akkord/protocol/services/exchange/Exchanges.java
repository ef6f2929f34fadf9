package akkord.protocol.services.exchange;

import akkord.protocol.exchange.Binding;
import akkord.protocol.exchange.Exchange;
import akkord.protocol.services.queue.Queues.Precondition;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/**
 * The exchanges and bindings of a virtual host. A change completes when it counts on every node. The default exchange and new names that
 * begin with {@code amq.} are refused as ACCESS_REFUSED. Any thread.
 */
public interface Exchanges {

    /** Creates the exchange, or checks that the existing one is equivalent: PRECONDITION_FAILED. Needs CREATE to create. */
    CompletionStage<Void> declare(Exchange exchange);

    /** Also finds the default and the predeclared exchanges. Needs DESCRIBE. */
    CompletionStage<Optional<Exchange>> find(String name);

    /** The exchanges that the client may describe, by name. */
    CompletionStage<List<Exchange>> list();

    /**
     * Deletes the exchange and its bindings. Succeeds if it does not exist. Needs DELETE.
     *
     * @param only UNUSED: fails as PRECONDITION_FAILED if the exchange is the source of a binding
     */
    CompletionStage<Void> delete(String name, Precondition... only);

    /**
     * Adds the binding, unless it exists. Fails as NOT_FOUND if an end is missing, and as RESOURCE_LOCKED for another connection's
     * exclusive queue. Needs READ on the source and WRITE on the destination; for a queue, CREATE is enough.
     */
    CompletionStage<Void> bind(Binding binding);

    /** Succeeds if the binding or one of its ends does not exist. Needs the rights of {@link #bind}. */
    CompletionStage<Void> unbind(Binding binding);

    /** The bindings whose ends the client may describe, without the implicit ones of the default exchange. */
    CompletionStage<List<Binding>> bindings();
}
