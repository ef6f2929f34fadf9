package akkord.protocol.services.mirror;

import akka.actor.typed.ActorSystem;
import akkord.protocol.grpc.v1.Mirrors;
import akkord.protocol.grpc.v1.MirrorsClient;
import akkord.protocol.memory.NodeMemory;
import akkord.protocol.services.access.GuardedServices.Service;
import akkord.protocol.services.access.PeerClients;
import akkord.protocol.services.node.DoorContext;
import akkord.protocol.services.node.ServiceModule;
import akkord.protocol.services.rights.MethodRow;
import akkord.protocol.services.wiring.ServiceParts;
import java.util.List;

/** The mirrors of one node, and the gRPC service that administers them. */
public final class MirrorServices implements ServiceModule {

    private final MirrorsService service;

    public MirrorServices(ServiceParts parts) {
        service = new MirrorsService(parts.system, () -> context(parts, parts.system, parts.context));
    }

    @Override
    public List<Service<?>> services() {
        return List.of(new Service<>(Mirrors.name, Mirrors.class, service));
    }

    @Override
    public List<MethodRow> rights() {
        return MirrorRights.ROWS;
    }

    /** Returns the service without any check of rights. */
    public MirrorsService unguarded() {
        return service;
    }

    private static MirrorContext context(ServiceParts parts, ActorSystem<?> system, DoorContext context) {
        PeerClients<MirrorsClient> peers = new PeerClients<>(
                context.peers(system),
                MirrorsClient::create,
                channel -> channel.maxInboundMessageSize(Integer.MAX_VALUE));
        return new MirrorContext(
                context.nodeId(),
                context.metadata(),
                context.controller(),
                context.leaders(),
                context.settings(),
                context.groups(),
                parts.offsetEpochs,
                parts.securityAdmin,
                parts.schemas,
                context.events(),
                NodeMemory.of(system),
                peers::of,
                new MirrorLogins(context.security().listener().secret()),
                MirrorSettings.from(system.settings().config(), NodeMemory.of(system)));
    }
}
