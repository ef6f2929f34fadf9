package akkord.actors.gather;

import akka.actor.typed.ActorRef;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Who waits for an answer: until others have come, or what was decided is written. When the actor ends, for whatever reason,
 * they are told to ask again; some would wait for many minutes otherwise.
 *
 * @param <C> the commands
 */
public final class UnansweredRequests<C> {

    /** Small: of thousands of actors most are asked for one thing at a time. */
    private static final int EXPECTED = 2;

    private final Set<C> commands = Collections.newSetFromMap(new IdentityHashMap<>(EXPECTED));
    private final Consumer<C> refuse;

    public UnansweredRequests(Consumer<C> refuse) {
        this.refuse = refuse;
    }

    /** @return answers {@code command}, which waits until then */
    public <R> Consumer<R> until(C command, ActorRef<R> replyTo) {
        commands.add(command);
        return reply -> {
            commands.remove(command);
            replyTo.tell(reply);
        };
    }

    public void refuseAll() {
        commands.forEach(refuse);
        commands.clear();
    }
}
