package akkord.system.queue;

import akka.actor.typed.ActorSystem;
import akkord.protocol.services.access.Credentials;
import akkord.protocol.services.access.LoginRequest;
import akkord.protocol.services.client.Client;
import akkord.protocol.services.node.Door;
import akkord.protocol.services.node.DoorRow;
import akkord.protocol.services.node.NodeServices;
import akkord.sharding.node.Node;
import akkord.sharding.settings.ConfigLayers;
import akkord.sharding.settings.SettingOverride;
import akkord.sharding.settings.SettingsReader;
import akkord.system.Ports;
import java.net.InetAddress;
import java.nio.file.Path;
import java.time.Clock;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** A secured node in this JVM, whose services a test uses as a door would. Every user's password is {@value #PASSWORD}. */
final class EmbeddedNode implements AutoCloseable {

    static final String PASSWORD = "secret";

    final Path folder;
    private final int kafkaPort = Ports.free();
    private final ConfigLayers layers;
    private volatile NodeServices services;
    private Node node;

    EmbeddedNode(Path folder, Map<String, String> more) {
        this.folder = folder;
        Map<String, String> settings = new HashMap<>(more);
        settings.putAll(Map.of(
                "akkord.data-folder", folder.toString(),
                "akkord.host", "127.0.0.1",
                "akkord.kafka.port", Integer.toString(kafkaPort),
                "akkord.grpc.port", Integer.toString(Ports.free()),
                "akkord.cluster.port", Integer.toString(Ports.free())));
        settings.putAll(Map.of(
                "broker.listener.security.protocol.map", "PLAINTEXT:SASL_PLAINTEXT",
                "broker.sasl.enabled.mechanisms", "SCRAM-SHA-256",
                "broker.authorizer.class.name", "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
                "broker.super.users", "User:admin",
                "akkord.security.first-user.name", "admin",
                "akkord.security.first-user.password", PASSWORD));
        List<SettingOverride> overrides = new ArrayList<>();
        settings.forEach((key, value) -> overrides.add(SettingOverride.property(key, value)));
        layers = ConfigLayers.load(null, overrides, new Properties());
        start();
    }

    void start() {
        DoorRow row = new DoorRow("the test", true, built -> {
            services = built.get();
            return () -> CompletableFuture.completedFuture(new NoPort());
        });
        node = Node.start(
                SettingsReader.read(layers),
                SettingsReader.broker(layers),
                layers.effective(),
                Clock.systemUTC(),
                List.of(row));
    }

    @Override
    public void close() {
        node.stop();
    }

    Client logIn(String user) {
        return Inbox.await(services.logIn(
                services.security().listener(),
                new LoginRequest(
                        InetAddress.getLoopbackAddress(),
                        Optional.empty(),
                        new Credentials.Password(user, PASSWORD),
                        "")));
    }

    /** The settings of a Kafka client. */
    Map<String, Object> kafka(String user) {
        return new HashMap<>(Map.of(
                "bootstrap.servers",
                "127.0.0.1:" + kafkaPort,
                "security.protocol",
                "SASL_PLAINTEXT",
                "sasl.mechanism",
                "SCRAM-SHA-256",
                "sasl.jaas.config",
                "org.apache.kafka.common.security.scram.ScramLoginModule required username=\"" + user + "\" password=\""
                        + PASSWORD + "\";"));
    }

    private record NoPort() implements Door.Open {
        @Override
        public CompletionStage<?> unbind() {
            return CompletableFuture.allOf();
        }

        @Override
        public CompletionStage<?> drain() {
            return CompletableFuture.allOf();
        }
    }

    ActorSystem<?> system() {
        return services.system();
    }
}
