package akkord.protocol.queue.keeper;

import akka.actor.typed.ActorRef;

/** The messages of a keeper's actor. */
public sealed interface KeeperCommand extends KeeperMessage {

    record Ask(KeeperRequest request, ActorRef<KeeperReply> replyTo) implements KeeperCommand {}

    /** The shard moves elsewhere, or the keeper has been idle for long. */
    enum Stop implements KeeperCommand {
        STOP
    }
}
