package akkord.actors.door;

import akka.actor.testkit.typed.javadsl.ActorTestKit;
import akka.actor.typed.ActorRef;
import akka.actor.typed.javadsl.AskPattern;
import akka.actor.typed.javadsl.Behaviors;
import akka.pattern.StatusReply;
import akka.persistence.testkit.PersistenceTestKitPlugin;
import akka.persistence.testkit.PersistenceTestKitSnapshotPlugin;
import akkord.actors.controller.shell.Controller;
import akkord.actors.controller.shell.ControllerContext;
import akkord.actors.partition.Partition;
import akkord.actors.partition.PartitionContext;
import akkord.actors.partition.PartitionRegistry;
import akkord.actors.partition.PartitionSettings;
import akkord.actors.partition.storage.SegmentLogs;
import akkord.persistence.folders.NodeLogs;
import akkord.persistence.log.LogBounds;
import akkord.persistence.log.LogEnvironment;
import akkord.persistence.log.PageCache;
import akkord.persistence.log.file.DiskRate;
import akkord.protocol.config.BrokerSettings;
import akkord.protocol.config.Durability;
import akkord.protocol.config.LiveSettings;
import akkord.protocol.controller.ControllerAccess;
import akkord.protocol.controller.ControllerCommand;
import akkord.protocol.controller.ControllerCommand.RegisterNode;
import akkord.protocol.controller.ControllerCommand.Subscribe;
import akkord.protocol.controller.MetadataUpdate;
import akkord.protocol.domain.TopicPartition;
import akkord.protocol.door.kafka.KafkaDoor;
import akkord.protocol.metadata.MetadataCache;
import akkord.protocol.metadata.MetadataImage;
import akkord.protocol.metadata.NodeImage;
import akkord.protocol.metadata.NodeStatus;
import akkord.protocol.partition.PartitionCommand;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/**
 * A Kafka door on real partitions with real files and the real controller; only the cluster around them is
 * missing, and the controller's journal is in memory.
 */
final class KafkaNode implements AutoCloseable, ControllerAccess {

    static final int ID = 1;
    static final Duration PATIENCE = Duration.ofSeconds(30);

    private final ActorTestKit kit;
    private final PartitionRegistry registry = new PartitionRegistry();
    private final AwaitableImage image = new AwaitableImage();
    private final PartitionContext partitions;
    private final NodeLogs logs;
    private final ActorRef<ControllerCommand> controller;
    private final Map<TopicPartition, ActorRef<PartitionCommand>> replicas = new HashMap<>();
    private final LocalGroups groups;
    private final TestDoor context;
    private final KafkaDoor door;
    /** Replicas open their logs when it is complete. */
    private volatile CompletableFuture<Void> opening = CompletableFuture.completedFuture(null);

    private volatile HeldNews held;

    private volatile double copyRate = Double.MAX_VALUE;

    KafkaNode(Path data, Map<String, String> broker) throws Exception {
        this(data, broker, ConfigFactory.empty());
    }

    /** @param overrides of the configuration */
    KafkaNode(Path data, Map<String, String> broker, Config overrides) throws Exception {
        this(data, List.of(), broker, overrides);
    }

    /** @param further folders for records */
    KafkaNode(Path data, List<Path> further, Map<String, String> broker, Config overrides) throws Exception {
        BrokerSettings settings = BrokerSettings.of(broker);
        Config config = overrides.withFallback(ConfigFactory.load());
        kit = ActorTestKit.create(
                "kafka-door",
                PersistenceTestKitPlugin.config()
                        .withFallback(PersistenceTestKitSnapshotPlugin.config())
                        .withFallback(config));
        logs = logs(data, further, config);
        partitions = new PartitionContext(
                ID,
                new SegmentLogs(logs),
                new LiveSettings(ID, settings),
                PartitionSettings.from(config, Durability.PAGE_CACHE),
                registry,
                new Silence(),
                Clock.systemUTC());
        controller = kit.spawn(Controller.create(new ControllerContext(ID, settings, new Silence())), "controller");
        groups = new LocalGroups(kit, ID, settings, config, PATIENCE, image::image);
        LocalShares shares = new LocalShares(kit, config, PATIENCE);
        context = new TestDoor(ID, registry, image, this, groups, shares, settings, logs);
        door = context.open(config);
        join();
    }

    private NodeLogs logs(Path data, List<Path> further, Config config) throws IOException {
        List<NodeLogs.Further> others = new ArrayList<>();
        for (Path folder : further) {
            LogEnvironment logs = environment(folder, config);
            others.add(new NodeLogs.Further(folder.getFileName().toString(), logs.folder(), logs, null));
        }
        return NodeLogs.of(environment(data, config), others, DiskRate.of(() -> copyRate));
    }

    private static LogEnvironment environment(Path data, Config config) throws IOException {
        return LogEnvironment.open(data, LogBounds.from(config), new RecordTimes(), Clock.systemUTC(), PageCache.KEPT);
    }

    private void join() throws Exception {
        NodeImage self =
                new NodeImage(ID, "first", "127.0.0.1", this.door.port(), 8080, 25520, null, "test", NodeStatus.UP);
        this.<StatusReply<String>>ask(replyTo -> new RegisterNode(self, null, replyTo))
                .toCompletableFuture()
                .get(PATIENCE.toSeconds(), TimeUnit.SECONDS);
        ActorRef<MetadataUpdate> subscriber = kit.spawn(Behaviors.receive(MetadataUpdate.class)
                .onAnyMessage(update -> {
                    HeldNews news = held;
                    if (news != null) news.passOne();
                    image.update(update);
                    reconcile(image.image());
                    return Behaviors.same();
                })
                .build());
        controller.tell(new Subscribe(ID, subscriber));
        image.await(known -> known.nodes().containsKey(ID), PATIENCE)
                .toCompletableFuture()
                .get(PATIENCE.toSeconds(), TimeUnit.SECONDS);
    }

    /** The subscriber's thread: what a node's reconciliation does. */
    private void reconcile(MetadataImage now) {
        partitions.nodeConfigChanged(now.nodeConfig());
        replicas.entrySet().removeIf(replica -> {
            boolean gone = now.partition(replica.getKey()).isEmpty();
            if (gone) replica.getValue().tell(new PartitionCommand.Close(true, closed -> {}));
            return gone;
        });
        now.topics().values().forEach(topic -> {
            for (int number = 0; number < topic.partitions().size(); number++) {
                TopicPartition name = new TopicPartition(topic.name(), number);
                ActorRef<PartitionCommand> replica = replicas.computeIfAbsent(
                        name, absent -> kit.spawn(Partition.create(partitions, name), Partition.dispatcher()));
                PartitionCommand assign = new PartitionCommand.Assign(
                        name, topic.id(), topic.partitions().get(number), topic.config());
                opening.thenRun(() -> replica.tell(assign));
            }
        });
    }

    /** Replicas that are decided from now on do not serve before {@code gate} is complete. */
    void holdOpening(CompletableFuture<Void> gate) {
        opening = gate;
    }

    /** What the controller decides from now on is not shown before it is let go. */
    HeldNews holdNews() {
        HeldNews news = new HeldNews();
        held = news;
        return news;
    }

    /** News of the controller that has come and is not taken yet. */
    static final class HeldNews implements AutoCloseable {
        private final CompletableFuture<Void> came = new CompletableFuture<>();
        private final CompletableFuture<Void> go = new CompletableFuture<>();

        private void passOne() {
            came.complete(null);
            go.join();
        }

        void await() throws Exception {
            came.get(PATIENCE.toSeconds(), TimeUnit.SECONDS);
        }

        @Override
        public void close() {
            go.complete(null);
        }
    }

    /** Tells clients another port than the door's own: that of somebody in between. */
    void advertise(int port) throws Exception {
        NodeImage moved = new NodeImage(ID, "second", "127.0.0.1", port, 8080, 25520, null, "test", NodeStatus.UP);
        this.<StatusReply<String>>ask(replyTo -> new RegisterNode(moved, null, replyTo))
                .toCompletableFuture()
                .get(PATIENCE.toSeconds(), TimeUnit.SECONDS);
        image.await(known -> known.nodes().get(ID).kafkaPort() == port, PATIENCE)
                .toCompletableFuture()
                .get(PATIENCE.toSeconds(), TimeUnit.SECONDS);
    }

    /** How many bytes a second are copied from folder to folder. */
    void copyRate(double bytesPerSecond) {
        copyRate = bytesPerSecond;
    }

    /** What its door is told of it. */
    TestDoor context() {
        return context;
    }

    LocalGroups groups() {
        return groups;
    }

    KafkaDoor door() {
        return door;
    }

    String bootstrap() {
        return "127.0.0.1:" + door.port();
    }

    @Override
    public <R> CompletionStage<R> ask(Function<ActorRef<R>, ControllerCommand> command) {
        return AskPattern.ask(controller, command::apply, PATIENCE, kit.system().scheduler());
    }

    MetadataCache metadata() {
        return image;
    }

    @Override
    public void close() throws IOException {
        TestDoor.close(door);
        kit.shutdownTestKit();
        logs.close();
    }
}
