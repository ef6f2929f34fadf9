package akkord.sharding.failover;

import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import akka.actor.typed.javadsl.Behaviors;
import java.util.function.LongSupplier;

/**
 * Answers the heartbeats of other nodes. It runs on the partitions' dispatcher, so that a node with stalled partitions
 * does not answer.
 */
public final class Pulse {

    /** Under {@code /system}, on every node. */
    public static final String NAME = "pulse";

    /** Serialized between nodes. */
    public sealed interface Message {}

    /** @param sentMillis by the sender's clock */
    record Ask(long sentMillis, ActorRef<Beat> replyTo) implements Message {}

    /**
     * @param sentMillis from the {@link Ask}
     * @param imageVersion of the answering node's metadata
     */
    record Beat(int nodeId, long sentMillis, long imageVersion) implements Message {}

    private Pulse() {}

    public static Behavior<Message> create(int nodeId, LongSupplier imageVersion) {
        return Behaviors.receive(Message.class)
                .onMessage(Ask.class, ask -> {
                    ask.replyTo().tell(new Beat(nodeId, ask.sentMillis(), imageVersion.getAsLong()));
                    return Behaviors.same();
                })
                .build();
    }
}
