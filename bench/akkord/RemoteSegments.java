import akka.actor.typed.ActorSystem;
import akkord.actors.tier.CatalogCommand;
import akkord.actors.tier.Catalogs;
import akkord.persistence.tier.TierKey;
import akkord.persistence.tier.core.CatalogChange;
import akkord.persistence.tier.core.RemoteSegment;
import akkord.persistence.tier.core.SegmentList;
import akkord.protocol.domain.TopicId;
import akkord.protocol.grpc.v1.AlterTopicConfigRequest;
import akkord.protocol.grpc.v1.CreateTopicRequest;
import akkord.protocol.grpc.v1.DescribeTopicRequest;
import akkord.protocol.grpc.v1.TopicDescription;
import akkord.protocol.grpc.v1.TopicsMethods;
import akkord.protocol.services.node.Door;
import akkord.protocol.services.node.DoorRow;
import akkord.sharding.client.AkkordClient;
import akkord.sharding.client.ServerAddress;
import akkord.sharding.node.Node;
import akkord.sharding.settings.ConfigLayers;
import akkord.sharding.settings.SettingOverride;
import akkord.sharding.settings.SettingsReader;
import akkord.sharding.tier.CatalogLink;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * {@code RemoteSegments FOLDER PARTITIONS SEGMENTS_EACH}: starts a node in this JVM, and fills the catalogs of a topic as a restore
 * does, but without objects. Prints the MiB of live heap before, when the leaders have loaded the catalogs, and when their keepers
 * have stopped.
 */
public final class RemoteSegments {

    private static final String TOPIC = "history";
    private static final int AT_ONCE = 2000;
    private static final long RECORDS_EACH = 1_000_000;

    public static void main(String[] args) throws Exception {
        int partitions = Integer.parseInt(args[1]);
        int each = Integer.parseInt(args[2]);
        CompletableFuture<ActorSystem<?>> system = new CompletableFuture<>();
        Node node = start(Path.of(args[0]), system);
        try (AkkordClient client = new AkkordClient(new ServerAddress("127.0.0.1", node.grpcPort()), Duration.ofMinutes(2))) {
            client.call(TopicsMethods.CREATE, CreateTopicRequest.newBuilder().setName(TOPIC).setPartitions(partitions).setReplicationFactor(1).putConfig("retention.ms", "-1").build());
            long before = liveMib();
            Catalogs catalogs = new CatalogLink(system.join(), Duration.ofMinutes(1), Set::of);
            TierKey key = new TierKey("", TopicId.parse(describe(client).getId()), 1, 0);
            for (int partition = 0; partition < partitions; partition++) fill(catalogs, key.withPartition(partition).catalogId(), each);
            client.call(TopicsMethods.ALTER_CONFIG, AlterTopicConfigRequest.newBuilder().setName(TOPIC).putSet("remote.storage.enable", "true").build());
            while (!describe(client).getPartitionsList().stream().allMatch(one -> one.getTiers().getRemoteSegments() == each)) Thread.sleep(200);
            long loaded = liveMib();
            Thread.sleep(Duration.ofSeconds(130).toMillis());
            System.out.println("heap " + before + " " + loaded + " " + liveMib());
        } finally {
            node.stop();
        }
        System.exit(0);
    }

    /** The node's actor system is handed to its doors only, so this adds one that does nothing. */
    private static Node start(Path folder, CompletableFuture<ActorSystem<?>> system) throws Exception {
        List<SettingOverride> overrides = new ArrayList<>();
        Map.of("data-folder", folder.resolve("data"), "store.folder", Files.createDirectories(folder.resolve("store")), "host", "127.0.0.1", "grpc.port", 0, "kafka.port", 0, "cluster.port", 0)
                .forEach((name, value) -> overrides.add(SettingOverride.property("akkord." + name, value.toString())));
        ConfigLayers layers = ConfigLayers.load(null, overrides, new Properties());
        DoorRow probe = new DoorRow("the benchmark", true, services -> {
            system.complete(services.get().system());
            return () -> CompletableFuture.completedFuture(new NoPort());
        });
        return Node.start(SettingsReader.read(layers), SettingsReader.broker(layers), layers.effective(), Clock.systemUTC(), List.of(probe));
    }

    private record NoPort() implements Door.Open {
        @Override
        public CompletionStage<?> unbind() {
            return CompletableFuture.completedFuture(null);
        }

        @Override
        public CompletionStage<?> drain() {
            return unbind();
        }
    }

    private static void fill(Catalogs catalogs, String id, int count) {
        Random random = new Random();
        long now = System.currentTimeMillis();
        long version = catalogs.attach(id, 0).toCompletableFuture().join().version();
        for (int from = 0; from < count; from += AT_ONCE) {
            List<RemoteSegment> some = new ArrayList<>();
            for (long i = from; i < Math.min(count, from + AT_ONCE); i++) {
                long millis = now - (count - i) * 60_000 + random.nextInt(60_000);
                some.add(new RemoteSegment(i * RECORDS_EACH, (i + 1) * RECORDS_EACH, RemoteSegment.id(i, random.nextInt()), (1 << 30) - random.nextInt(1 << 20), 9000, millis, millis, 0, 0));
            }
            long basedOn = version++;
            CatalogChange change = new CatalogChange(0, Long.MAX_VALUE, SegmentList.of(some));
            catalogs.require(id, replyTo -> new CatalogCommand.Change(0, basedOn, change, replyTo)).toCompletableFuture().join();
        }
    }

    private static TopicDescription describe(AkkordClient client) throws InterruptedException {
        return client.call(TopicsMethods.DESCRIBE, DescribeTopicRequest.newBuilder().setName(TOPIC).build()).getTopic();
    }

    private static long liveMib() {
        System.gc();
        return ManagementFactory.getMemoryMXBean().getHeapMemoryUsage().getUsed() >> 20;
    }
}
