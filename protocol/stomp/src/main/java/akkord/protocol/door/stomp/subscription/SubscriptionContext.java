package akkord.protocol.door.stomp.subscription;

import akka.actor.typed.ActorSystem;
import akkord.protocol.door.stomp.destination.Declarations;
import akkord.protocol.door.stomp.frame.Version;
import akkord.protocol.memory.SteppedAccount;
import akkord.protocol.net.DoorConnection;
import akkord.protocol.services.fanout.SharedReader;
import java.util.function.Consumer;

/**
 * The parts of a logged-in connection that its subscriptions use.
 *
 * @param session the connection's unique id, with which its message ids begin
 * @param onFailure ends the connection with an ERROR frame; event loop only
 */
public record SubscriptionContext(
        ActorSystem<?> system,
        DoorConnection connection,
        Version version,
        String session,
        Declarations declarations,
        SharedReader reader,
        SteppedAccount memory,
        SubscriptionSettings settings,
        Consumer<Throwable> onFailure) {}
