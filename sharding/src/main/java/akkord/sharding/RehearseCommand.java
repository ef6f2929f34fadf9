package akkord.sharding;

import akkord.protocol.config.BrokerSettings;
import akkord.protocol.door.kafka.HandOverRehearsal;
import akkord.protocol.door.kafka.Rehearsal;
import akkord.sharding.node.Node;
import akkord.sharding.node.StartFailedException;
import akkord.sharding.settings.ConfigLayers;
import akkord.sharding.settings.LibraryDefaults;
import akkord.sharding.settings.NodeSettings;
import akkord.sharding.settings.SettingOverride;
import akkord.sharding.settings.SettingsReader;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Properties;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletionException;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/**
 * Runs a node and the main commands once, so that the JVM can archive the classes they need. The launcher script calls
 * it after a build; it is not meant for users.
 */
@Command(name = "rehearse", hidden = true, description = "Run everything once, for the archive of classes.")
public final class RehearseCommand implements Callable<Integer> {

    private static final int FIRST = 1;

    private static final int SECOND = 2;

    /** Tries and pause while waiting for the second node to become a journal voter: 10 s in total. */
    private static final int VOTES_TRIES = 100;

    private static final long VOTES_PAUSE_NANOS = 100_000_000;

    private static final String TOPIC = "rehearsal";

    private static final String KAFKA_TOPIC = "rehearsal-kafka";

    @Parameters(index = "0", paramLabel = "DIR", description = "An empty folder.")
    private @Nullable Path folder;

    @Parameters(index = "1", paramLabel = "FILE", description = "Where to write the libraries' defaults.")
    private @Nullable Path defaults;

    @Override
    public Integer call() throws IOException {
        if (folder == null || defaults == null) return 2;
        OwnClasses.load();
        LibraryDefaults.write(defaults);
        System.setProperty(LibraryDefaults.PROPERTY, defaults.toString());
        Node node = start(FIRST, folder, "");
        try {
            boolean came = Rehearsal.run("127.0.0.1:" + node.kafkaPort(), KAFKA_TOPIC);
            if (!came || run("127.0.0.1:" + node.grpcPort()) != 0) return 1;
            handOver(node, folder);
            return 0;
        } finally {
            node.stop();
        }
    }

    /**
     * Starts a second node that runs the controller, leads a partition and hands both over, so that a node's first real
     * handover does not stall clients. A failure, as on a busy machine, is only logged: the archive is still useful.
     */
    private static void handOver(Node node, Path folder) {
        try {
            Node second = start(SECOND, folder, "127.0.0.1:" + node.clusterPort());
            handOverController(node);
            HandOverRehearsal.run("127.0.0.1:" + node.kafkaPort(), SECOND, FIRST, second::stop);
        } catch (StartFailedException e) {
            LoggerFactory.getLogger(RehearseCommand.class).warn("the rehearsal of a hand-over failed", e);
        }
    }

    private static void handOverController(Node node) {
        try {
            for (int tries = 0; tries < VOTES_TRIES && !node.handOverController(SECOND); tries++)
                LockSupport.parkNanos(VOTES_PAUSE_NANOS);
        } catch (CompletionException e) {
            LoggerFactory.getLogger(RehearseCommand.class).warn("the rehearsal of a controller's move failed", e);
        }
    }

    private static Node start(int nodeId, Path folder, String join) {
        ConfigLayers layers = ConfigLayers.load(
                null,
                List.of(
                        SettingOverride.property("akkord.node-id", String.valueOf(nodeId)),
                        SettingOverride.property(
                                "akkord.data-folder",
                                folder.resolve(String.valueOf(nodeId)).toString()),
                        SettingOverride.property("akkord.cluster.join", join),
                        SettingOverride.property("akkord.grpc.port", "0"),
                        SettingOverride.property("akkord.kafka.port", "0"),
                        SettingOverride.property("akkord.cluster.port", "0"),
                        SettingOverride.property("broker.group.initial.rebalance.delay.ms", "0")),
                new Properties());
        NodeSettings settings = SettingsReader.read(layers);
        BrokerSettings broker = SettingsReader.broker(layers);
        Node node = Node.start(settings, broker, layers.effective());
        System.out.println(node.readyLine(Duration.ZERO));
        return node;
    }

    private static int run(String server) {
        InputStream input = System.in;
        System.setIn(new ByteArrayInputStream("one\ntwo\n".getBytes(StandardCharsets.UTF_8)));
        try {
            int failures = 0;
            failures += execute("topic", "create", TOPIC, "--partitions", "2", "--server", server);
            failures += execute("produce", TOPIC, "--server", server);
            failures += execute("consume", TOPIC, "--from-beginning", "--max", "2", "--server", server);
            failures += execute("topic", "list", "--server", server);
            failures += execute("topic", "describe", TOPIC, "--server", server);
            failures += execute("cluster", "describe", "--server", server);
            failures += execute("topic", "delete", TOPIC, "--server", server);
            return failures == 0 ? 0 : 1;
        } finally {
            System.setIn(input);
        }
    }

    private static int execute(String... command) {
        return Main.commandLine().execute(command);
    }
}
