package akkord.protocol.door.grpc;

import akka.actor.typed.ActorSystem;
import akkord.protocol.services.mirror.MirrorServices;
import akkord.protocol.services.node.DoorContext;
import akkord.protocol.services.node.OwnServices;
import akkord.protocol.services.queue.wiring.QueueServices;
import akkord.protocol.services.sql.SqlServices;
import akkord.protocol.services.wiring.CoreServices;
import akkord.protocol.services.wiring.ServiceParts;
import java.util.concurrent.CompletionStage;

/** The services of all modules, put together as a node does. */
final class AllServices {

    final CoreServices core;
    final ServiceParts parts;
    private final OwnServices forDoors;

    AllServices(ActorSystem<?> system, DoorContext context) {
        parts = new ServiceParts(system, context, this::forDoors);
        core = new CoreServices(parts, new QueueServices(parts, queue -> message -> true));
        forDoors = core.collect(new MirrorServices(parts), new SqlServices(parts));
    }

    OwnServices forDoors() {
        return forDoors;
    }

    static CompletionStage<OpenDoor> bind(ActorSystem<?> system, DoorContext context, String host, int port) {
        return GrpcDoor.prepare(new AllServices(system, context).forDoors, host, host, port)
                .open();
    }
}
