package akkord.system;

import akkord.protocol.security.Caller;
import akkord.protocol.services.access.Login;
import akkord.protocol.services.client.Client;
import akkord.protocol.services.node.Door;
import akkord.protocol.services.node.DoorRow;
import akkord.protocol.services.node.NodeServices;
import akkord.protocol.services.queue.Queues;
import akkord.sharding.node.Node;
import akkord.sharding.settings.ConfigLayers;
import akkord.sharding.settings.SettingOverride;
import akkord.sharding.settings.SettingsReader;
import akkord.system.Akkord.Outcome;
import java.net.InetAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Clock;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** A node in the test's JVM, whose services the test uses as a door does. */
final class EmbeddedNode {

    private final int grpcPort = Ports.free();
    private final int clusterPort = Ports.free();
    private final CompletableFuture<NodeServices> services = new CompletableFuture<>();
    private final Node node;

    EmbeddedNode(int id, Path folder, Map<String, String> settings) {
        Map<String, String> all = new HashMap<>(settings);
        all.putAll(Map.of(
                "akkord.node-id", "" + id,
                "akkord.data-folder", folder.resolve("node-" + id).toString(),
                "akkord.host", "127.0.0.1",
                "akkord.grpc.port", "" + grpcPort,
                "akkord.kafka.port", "" + Ports.free(),
                "akkord.cluster.port", "" + clusterPort));
        List<SettingOverride> overrides = new ArrayList<>();
        all.forEach((key, value) -> overrides.add(SettingOverride.property(key, value)));
        ConfigLayers layers = ConfigLayers.load(null, overrides, new Properties());
        DoorRow door = new DoorRow("the test's door", true, built -> {
            services.complete(built.get());
            return () -> CompletableFuture.completedFuture(new WithoutPort());
        });
        node = Node.start(
                SettingsReader.read(layers),
                SettingsReader.broker(layers),
                layers.effective(),
                Clock.systemUTC(),
                List.of(door));
    }

    private static final class WithoutPort implements Door.Open {
        @Override
        public CompletionStage<?> unbind() {
            return CompletableFuture.completedFuture(null);
        }

        @Override
        public CompletionStage<?> drain() {
            return CompletableFuture.completedFuture(null);
        }
    }

    String server() {
        return "127.0.0.1:" + grpcPort;
    }

    String clusterAddress() {
        return "127.0.0.1:" + clusterPort;
    }

    /** A connection of that user. */
    Queues queues(String user) {
        return client(user).queues();
    }

    Client client(String user) {
        return services.join().client(Login.permanent(Caller.user(user, InetAddress.getLoopbackAddress()), ""));
    }

    Outcome run(String... arguments) {
        return runWith("", arguments);
    }

    Outcome runWith(String input, String... arguments) {
        List<String> all = new ArrayList<>(List.of(arguments));
        all.add("--server=" + server());
        return Commands.run(input.getBytes(StandardCharsets.UTF_8), all);
    }

    void stop() {
        node.stop();
    }
}
