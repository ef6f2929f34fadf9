package akkord.protocol.services.wiring;

import akka.actor.typed.ActorSystem;
import akka.actor.typed.DispatcherSelector;
import akkord.protocol.controller.ProducerIds;
import akkord.protocol.grpc.v1.Schemas;
import akkord.protocol.memory.NodeMemory;
import akkord.protocol.memory.core.Pool;
import akkord.protocol.security.admin.SecurityAdmin;
import akkord.protocol.services.access.GuardContext;
import akkord.protocol.services.common.TopicConfigs;
import akkord.protocol.services.fetch.RemoteFetch;
import akkord.protocol.services.group.OffsetEpochs;
import akkord.protocol.services.node.DoorContext;
import akkord.protocol.services.node.OwnServices;
import akkord.protocol.services.node.ServiceSettings;
import akkord.protocol.services.produce.ProduceCall;
import akkord.protocol.services.produce.ProduceContext;
import akkord.protocol.services.registry.RegistryContext;
import akkord.protocol.services.registry.SchemasService;
import akkord.protocol.services.relay.LeaderReads;
import akkord.protocol.services.security.AuditTopic;
import akkord.protocol.services.topic.TopicCreation;
import java.util.function.Supplier;

/** The parts that the services of several modules are built from. None of them checks rights. */
public final class ServiceParts {

    public final ActorSystem<?> system;
    public final DoorContext context;
    public final TopicCreation creation;
    public final RemoteFetch fetch;
    public final ProduceCall produce;
    public final Schemas schemas;
    public final SecurityAdmin securityAdmin;
    public final AuditTopic auditTopic;
    public final GuardContext guards;
    public final OffsetEpochs offsetEpochs;

    /** The services of all modules, for a service that calls others. Not available until all modules are built. */
    public final Supplier<OwnServices> collected;

    /** The node's reads for itself. They never wait for the memory of clients, because those may be waiting for these reads. */
    final RemoteFetch ownFetch;

    final ServiceSettings settings;
    final LeaderReads leaders;
    final ProduceContext writing;

    public ServiceParts(ActorSystem<?> system, DoorContext context, Supplier<OwnServices> collected) {
        this.system = system;
        this.context = context;
        this.collected = collected;
        settings = ServiceSettings.from(system.settings().config());
        creation = new TopicCreation(system, context.forTopics(settings));
        leaders = new LeaderReads(context.peers(system));
        fetch = new RemoteFetch(
                system, leaders::fetch, context.metadata(), context.leaders(), settings.fetch(), Pool.IN_FLIGHT);
        ownFetch = new RemoteFetch(
                system, leaders::ownFetch, context.metadata(), context.leaders(), settings.fetch(), Pool.OWN_READS);
        offsetEpochs = new OffsetEpochs(ownFetch, context.metadata());
        leaders.serveEnds(ownFetch);
        ownFetch.remoteTails().serve();
        writing = new ProduceContext(
                context.metadata(),
                context.leaders(),
                creation,
                new TopicConfigs(context.settings()),
                new ProducerIds(context.nodeId(), context.controller()),
                context.copies(),
                context.peers(system),
                context.payloads(system),
                settings.produce());
        schemas = new SchemasService(RegistryContext.of(
                context.schemas(),
                system.dispatchers().lookup(DispatcherSelector.fromConfig("akkord.schema-registry-dispatcher")),
                NodeMemory.of(system),
                system.settings().config()));
        securityAdmin = new SecurityAdmin(
                context.controller(),
                context.metadata(),
                context.security().authorizer(),
                settings.topicServesWithin());
        guards = new GuardContext(
                context.security().authorizer(),
                context.security().quotas(),
                context.metadata(),
                system.executionContext(),
                settings.recheckInterval(),
                settings.quotaWaitMax());
        produce = new ProduceCall(system, writing);
        auditTopic = new AuditTopic(context.metadata(), creation, produce);
    }
}
