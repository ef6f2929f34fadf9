package akkord.sharding.node;

import static akkord.sharding.settings.OptionalProtocol.AMQP;
import static akkord.sharding.settings.OptionalProtocol.MQTT;
import static akkord.sharding.settings.OptionalProtocol.STOMP;

import akka.actor.typed.ActorSystem;
import akkord.protocol.door.amqp.AmqpDoor;
import akkord.protocol.door.mqtt.MqttDoor;
import akkord.protocol.door.postgres.PostgresDoor;
import akkord.protocol.door.stomp.StompDoor;
import akkord.protocol.services.node.Door;
import akkord.protocol.services.node.DoorContext;
import akkord.protocol.services.node.DoorRow;
import akkord.sharding.node.NodeStop.Step;
import akkord.sharding.settings.OptionalProtocol;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;

/** The doors of one node. All are prepared in parallel while the node joins its cluster, and opened together when it can serve. */
final class Doors {

    private record Preparing(String name, CompletableFuture<Door> door) {}

    private final ActorSystem<?> system;
    private final CompletableFuture<NodeModules> modules;
    private final List<Preparing> doors;

    /** The table of doors. A new door adds its row here. */
    static List<DoorRow> table(NodeParts node) {
        return List.of(
                new DoorRow("the gRPC port", true, services -> HttpRoutes.prepare(services.get(), node)),
                OptionalPorts.row(
                        node,
                        AMQP,
                        services -> AmqpDoor.prepare(services.get(), OptionalPorts.port(node, AMQP), Version.TEXT)),
                OptionalPorts.row(
                        node, MQTT, services -> MqttDoor.prepare(services.get(), OptionalPorts.port(node, MQTT))),
                OptionalPorts.row(
                        node,
                        STOMP,
                        services -> StompDoor.prepare(services.get(), OptionalPorts.port(node, STOMP), Version.TEXT)),
                OptionalPorts.row(
                        node,
                        OptionalProtocol.SQL,
                        services -> PostgresDoor.prepare(
                                services.get(), OptionalPorts.port(node, OptionalProtocol.SQL), Version.TEXT)),
                OptionalPorts.row(
                        node, OptionalProtocol.MANAGEMENT, services -> ManagementPort.prepare(services.get(), node)),
                new DoorRow("the Kafka port", true, services -> KafkaPort.prepare(node, services)));
    }

    /** @param threads runs each task on a thread of its own, since a door's preparation may block */
    Doors(ActorSystem<?> system, DoorContext context, Path dataFolder, List<DoorRow> rows, Executor threads) {
        this.system = system;
        CompletableFuture<NodeModules> built =
                CompletableFuture.supplyAsync(() -> new NodeModules(system, context, dataFolder), threads);
        modules = built;
        doors = rows.stream()
                .filter(DoorRow::isOn)
                .map(row -> new Preparing(
                        row.name(),
                        CompletableFuture.supplyAsync(
                                () -> row.prepare().prepare(() -> built.join().forDoors()), threads)))
                .toList();
    }

    CompletableFuture<NodeModules> modules() {
        return modules;
    }

    /** Opens no door unless all are prepared. Blocks until all are open. */
    List<Door.Open> open(StartSteps steps) {
        for (Preparing next : doors) steps.await("making " + next.name(), next.door());
        List<CompletionStage<Door.Open>> opening =
                doors.stream().map(this::open).toList();
        // If one door fails, the others must still have added their tasks before the node is stopped.
        CompletableFuture<?> settled = CompletableFuture.allOf(
                opening.stream().map(CompletionStage::toCompletableFuture).toArray(CompletableFuture[]::new));
        steps.await("opening the ports", settled.exceptionally(failure -> null));
        List<Door.Open> open = new ArrayList<>();
        for (int i = 0; i < doors.size(); i++)
            open.add(steps.await("opening " + doors.get(i).name(), opening.get(i)));
        return open;
    }

    private CompletionStage<Door.Open> open(Preparing prepared) {
        return prepared.door().thenCompose(door -> door.open().<Door.Open>thenApply(open -> {
            NodeStop.at(system, Step.CLOSE_DOORS, prepared.name(), open::unbind);
            NodeStop.at(system, Step.DRAIN_DOORS, "requests at " + prepared.name(), open::drain);
            return open;
        }));
    }
}
