package akkord.actors.gather;

import akka.actor.typed.ActorRef;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Tracks requests whose reply waits for other requests or for a write. When the actor stops, they are refused so that
 * the clients retry; some would otherwise wait for many minutes.
 *
 * @param <C> the command type
 */
public final class UnansweredRequests<C> {

    /** Small, because there are thousands of actors and most have one request at a time. */
    private static final int EXPECTED = 2;

    private final Set<C> commands = Collections.newSetFromMap(new IdentityHashMap<>(EXPECTED));
    private final Consumer<C> refuse;

    public UnansweredRequests(Consumer<C> refuse) {
        this.refuse = refuse;
    }

    /** Tracks {@code command} until the returned callback sends its reply. */
    public <R> Consumer<R> until(C command, ActorRef<R> replyTo) {
        return until(command, (Consumer<R>) replyTo::tell);
    }

    /** Tracks {@code command} until the returned callback passes its reply to {@code send}. */
    public <R> Consumer<R> until(C command, Consumer<R> send) {
        commands.add(command);
        return reply -> {
            commands.remove(command);
            send.accept(reply);
        };
    }

    public void refuseAll() {
        commands.forEach(refuse);
        commands.clear();
    }
}
