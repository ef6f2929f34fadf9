package akkord.sharding.ask;

import akka.actor.AllDeadLetters;
import akka.actor.Dropped;
import akka.actor.Status;
import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.Props;
import akka.actor.typed.javadsl.Adapter;
import akka.actor.typed.javadsl.Behaviors;
import akka.cluster.sharding.typed.ShardingEnvelope;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/**
 * Makes a request time out at once when Akka has dropped it on its way to a sharded entity, as it does at the start of each move of a
 * shard. Sending the request again here could reorder it, so that is left to its sender (decision 10).
 */
public final class DroppedRequests {

    private DroppedRequests() {}

    public static void start(ActorSystem<?> system) {
        ActorRef<AllDeadLetters> listener = system.systemActorOf(
                Behaviors.receiveMessage(letter -> {
                    onLetter(letter);
                    return Behaviors.same();
                }),
                "dropped-requests",
                Props.empty());
        system.classicSystem().eventStream().subscribe(Adapter.toClassic(listener), AllDeadLetters.class);
    }

    private static void onLetter(AllDeadLetters letter) {
        // Remoting reports its full queues in this form, and earlier retries would add to their load.
        if (letter instanceof Dropped) return;
        Object message = letter.message() instanceof Dropped dropped ? dropped.message() : letter.message();
        if (!(message instanceof ShardingEnvelope<?> envelope)) return;
        ActorRef<?> asker = askerOf(envelope.message());
        if (asker != null)
            Adapter.toClassic(asker)
                    .tell(
                            new Status.Failure(new TimeoutException("the request was dropped while its shard moved")),
                            akka.actor.ActorRef.noSender());
    }

    /** Returns the command's {@code replyTo} if that belongs to an ask. An actor would not understand the failure. */
    private static @Nullable ActorRef<?> askerOf(Object command) {
        try {
            return command.getClass().getMethod("replyTo").invoke(command) instanceof ActorRef<?> replyTo
                            && replyTo.path().parent().name().equals("temp")
                    ? replyTo
                    : null;
        } catch (ReflectiveOperationException expectsNoReply) {
            return null;
        }
    }
}
