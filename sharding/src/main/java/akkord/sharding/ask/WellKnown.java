package akkord.sharding.ask;

import akka.actor.ActorRef;
import akka.actor.ActorSelection;
import akka.actor.Address;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.javadsl.Adapter;
import akka.pattern.Patterns;
import java.time.Duration;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/**
 * Sends messages to an actor that has the same name below {@code /system} on every node. Messages are dropped if the
 * actor is not running.
 *
 * <p>Each message uses a new actor selection. Never use a reference resolved from an address and a name: Artery (Akka
 * 2.8.5) assigns compression ids to the references that a node receives messages for, and after a minute has the sender
 * use only the id. A message that arrives before its actor exists resolves to an empty reference. That reference gets
 * an id too, and from then on no message sent to the name arrives.
 */
public final class WellKnown {

    private WellKnown() {}

    /** @param address the address of the node */
    public static void tell(ActorSystem<?> system, Address address, String name, Object message) {
        tell(system, address.toString(), name, message);
    }

    /** @param address as {@code akka://system@host:port} */
    public static void tell(ActorSystem<?> system, String address, String name, Object message) {
        ActorSelection there = Adapter.toClassic(system).actorSelection(address + "/system/" + name);
        there.tell(message, ActorRef.noSender());
    }

    /** Fails if no response comes within {@code atMost}, or this node has stopped. */
    @SuppressWarnings("unchecked")
    public static <R> CompletionStage<R> ask(
            ActorSystem<?> system,
            Address address,
            String name,
            Duration atMost,
            Function<akka.actor.typed.ActorRef<R>, Object> request) {
        ActorSelection there = Adapter.toClassic(system).actorSelection(address + "/system/" + name);
        return Patterns.askWithReplyTo(there, replyTo -> request.apply(Adapter.toTyped(replyTo)), atMost)
                .thenApply(response -> (R) response);
    }
}
