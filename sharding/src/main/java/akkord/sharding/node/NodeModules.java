package akkord.sharding.node;

import akka.actor.typed.ActorSystem;
import akkord.protocol.door.amqp.v10.address.TopicSubscription;
import akkord.protocol.door.mqtt.MqttDoor;
import akkord.protocol.grpc.v1.Fetch;
import akkord.protocol.services.mirror.MirrorServices;
import akkord.protocol.services.node.DoorContext;
import akkord.protocol.services.node.OwnServices;
import akkord.protocol.services.queue.wiring.QueueServices;
import akkord.protocol.services.security.AuditWriter;
import akkord.protocol.services.space.SpaceAccess;
import akkord.protocol.services.sql.SqlServices;
import akkord.protocol.services.wiring.CoreServices;
import akkord.protocol.services.wiring.ServiceParts;
import com.google.common.base.Suppliers;
import java.io.IOException;
import java.nio.file.Path;

/** The modules that bring a node's services. The node uses them directly; doors get only {@link #forDoors}. */
final class NodeModules {

    final Fetch fetch;
    final CoreServices core;
    final QueueServices queues;
    final MirrorServices mirrors;
    final SqlServices sql;
    final DoorContext context;
    private final OwnServices forDoors;

    NodeModules(ActorSystem<?> system, DoorContext context, Path dataFolder) {
        this.context = context;
        ServiceParts parts = new ServiceParts(system, context, this::forDoors);
        if (system.settings().config().getBoolean("akkord.security.audit-topic"))
            startAuditWriter(parts, dataFolder.resolve("audit"));
        fetch = parts.fetch;
        // A lambda, so that the classes of AMQP 1.0 load only at their first use.
        queues = new QueueServices(parts, queue -> TopicSubscription.storedFilter(queue));
        mirrors = new MirrorServices(parts);
        sql = new SqlServices(parts);
        core = new CoreServices(parts, queues);
        forDoors = core.collect(mirrors, sql);
        serveSpace();
    }

    private static void startAuditWriter(ServiceParts parts, Path folder) {
        try {
            AuditWriter audit =
                    new AuditWriter(parts.context.nodeId(), parts.auditTopic, folder, parts.system.executionContext());
            audit.start();
            NodeStop.at(parts.system, NodeStop.Step.DRAIN_DOORS, "the audit topic", audit::stop);
        } catch (IOException unreadable) {
            throw new StartFailedException(
                    "the audit events in " + folder + " cannot be read: " + unreadable, unreadable);
        }
    }

    /** Routes and rules also serve AMQP and STOMP, so a node without an MQTT port builds the space too, at its first use. */
    private void serveSpace() {

        forDoors.serveSpace(
                new SpaceAccess(
                        context.metadata(),
                        context.settings().file(),
                        Suppliers.memoize(() -> MqttDoor.newSpace(forDoors, context))),
                () -> MqttDoor.admin(forDoors));
    }

    OwnServices forDoors() {
        return forDoors;
    }
}
