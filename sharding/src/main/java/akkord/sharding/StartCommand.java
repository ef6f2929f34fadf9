package akkord.sharding;

import akkord.protocol.config.BrokerSettings;
import akkord.sharding.cli.CommandFailedException;
import akkord.sharding.data.DataFolder;
import akkord.sharding.data.DataFolderException;
import akkord.sharding.node.LastingNode;
import akkord.sharding.node.LogLevels;
import akkord.sharding.node.Node;
import akkord.sharding.node.StartFailedException;
import akkord.sharding.settings.ConfigLayers;
import akkord.sharding.settings.NodeSettings;
import akkord.sharding.settings.SettingOverride;
import akkord.sharding.settings.SettingsException;
import akkord.sharding.settings.SettingsReader;
import com.typesafe.config.ConfigUtil;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code akkord start}: runs a node in this process until it is stopped. */
@Command(
        name = StartCommand.NAME,
        description = "Run a node until it is stopped (Ctrl-C or SIGTERM).",
        footer = {
            "",
            "Examples:",
            "  akkord start",
            "  akkord start --secure --data /var/lib/akkord --host 10.0.0.7 -Dbroker.num.partitions=6",
            "  akkord start --data /disk1/akkord --data /disk2/akkord"
        })
public final class StartCommand implements Callable<Integer> {

    static final String NAME = "start";

    /** Not an exit code: the node keeps running, so {@code main} must not exit the JVM. */
    static final int RUNNING = -1;

    private static final int FAILED = 1;

    private static final int WRONG_CONFIGURATION = 2;

    @Option(names = "--node-id", paramLabel = "N", description = "This node's number, unique in the cluster.")
    private @Nullable String nodeId;

    @Option(
            names = "--data",
            paramLabel = "DIR",
            description =
                    "The folder for everything the node keeps. Named again: further folders for records, on other disks.")
    private final List<String> data = new ArrayList<>();

    @Option(names = "--host", paramLabel = "HOST", description = "The address to listen on and to be reached at.")
    private @Nullable String host;

    @Option(names = "--kafka-port", paramLabel = "PORT", description = "The port of the Kafka protocol.")
    private @Nullable String kafkaPort;

    @Option(names = "--grpc-port", paramLabel = "PORT", description = "The port of the gRPC services.")
    private @Nullable String grpcPort;

    @Option(names = "--cluster-port", paramLabel = "PORT", description = "The port the nodes use among themselves.")
    private @Nullable String clusterPort;

    @Mixin
    private final ProtocolOptions protocols = new ProtocolOptions();

    @Option(names = "--join", paramLabel = "HOST:PORT,...", description = "Nodes of a cluster to join.")
    private @Nullable String join;

    @Option(names = "--config", paramLabel = "FILE", description = "Instead of the application.conf of the program.")
    private @Nullable Path config;

    @Option(
            names = "--secure",
            paramLabel = "DIR",
            arity = "0..1",
            fallbackValue = SecureFolder.DEFAULT,
            description = SecureFolder.OPTION)
    private @Nullable Path secure;

    @Option(
            names = "--trusted-network",
            description =
                    "Listen beyond this machine without logins or a cluster secret. Everybody on the network may then read and delete everything.")
    private boolean trustedNetwork;

    @Option(
            names = "-D",
            paramLabel = "KEY=VALUE",
            mapFallbackValue = "",
            description = "Set a key of application.conf; may be repeated.")
    private final Map<String, String> properties = new LinkedHashMap<>();

    @Override
    public Integer call() {
        StopBySignal stop = StopBySignal.install();
        try {
            ConfigLayers layers = secure == null
                    ? layers(config != null ? config : usualFile())
                    : securedLayers(new SecureFolder(secure));
            layers.remarks().forEach(remark -> System.err.println("akkord: " + remark));
            NodeSettings settings = SettingsReader.read(layers);
            BrokerSettings broker = SettingsReader.broker(layers);
            LogLevels.apply(settings.logLevel());
            DataFolder.checkNotLeftBehind(Path.of(layers.folderWithoutLogDirs()), settings.dataFolder());
            LastingNode node = LastingNode.start(settings, broker, layers.effective(), System.out::println);
            stop.running(node);
            if (secure != null) updateClientFiles(new SecureFolder(secure).clients(), settings, node.node());
            System.out.println(node.readyLine(sinceStart()));
            return RUNNING;
        } catch (SettingsException e) {
            return refused(stop, e, WRONG_CONFIGURATION);
        } catch (CommandFailedException | DataFolderException | StartFailedException e) {
            return refused(stop, e, FAILED);
        }
    }

    /** Prints the error message. The stack trace is logged only at debug level. */
    private static int refused(StopBySignal stop, RuntimeException why, int exitCode) {
        stop.cancel();
        String message = String.valueOf(why.getMessage());
        message.lines().forEach(line -> System.err.println("akkord: " + line));
        LoggerFactory.getLogger(StartCommand.class).debug("the node did not start", why);
        return exitCode;
    }

    private ConfigLayers layers(@Nullable Path file) {
        return ConfigLayers.load(file, overrides(), System.getProperties());
    }

    /** Puts the folder's settings over the usual ones, after generating the folder if it is missing. */
    private ConfigLayers securedLayers(SecureFolder files) {
        if (config != null) throw new SettingsException(SecureFolder.NOT_WITH_CONFIG);
        Path usual = usualFile();
        if (!files.exists()) {
            NodeSettings open = SettingsReader.read(layers(usual));
            if (!open.join().isEmpty())
                throw new SettingsException("there is no " + files.config() + ", and a node with a new secret could not"
                        + " join the others: run `akkord secure --hosts ...` once, and copy its folder `node` to each"
                        + " machine");
            System.err.println(
                    "akkord: " + files.generate(List.of(open.advertisedHost()), open.kafkaPort(), open.grpcPort(), ""));
        }
        System.err.println("akkord: " + files.instructions());
        return ConfigLayers.loadFiles(
                usual == null ? List.of(files.config()) : List.of(files.config(), usual),
                overrides(),
                System.getProperties());
    }

    /** Writes the ports that the node has opened. Of several nodes on one machine, which share the files, only the first does so. */
    private static void updateClientFiles(ClientFiles files, NodeSettings settings, @Nullable Node node) {
        if (node == null || joinsANodeOnItsHost(settings)) return;
        try {
            files.setPorts(settings.advertisedHost(), node.kafkaPort(), node.grpcPort());
        } catch (IOException failed) {
            System.err.println("akkord: cannot write this node's ports into the clients' settings in " + files.folder()
                    + ": " + failed);
        }
    }

    private static boolean joinsANodeOnItsHost(NodeSettings settings) {
        return settings.join().stream()
                .limit(1)
                .anyMatch(first ->
                        first.host().equals(settings.advertisedHost()) && first.port() != settings.clusterPort());
    }

    /** Returns the settings file of a node that is started without {@code --config}. */
    private static @Nullable Path usualFile() {
        String property = System.getProperty("config.file");
        if (property != null) return Path.of(property);
        String home = System.getProperty("program.home");
        if (home == null) return null;
        // the location in an installed package, then in a source checkout
        for (Path file : List.of(Path.of(home, "conf", "application.conf"), Path.of(home, "application.conf")))
            if (Files.exists(file)) return file;
        return null;
    }

    private List<SettingOverride> overrides() {
        List<SettingOverride> all = new ArrayList<>();
        properties.forEach((key, value) -> all.add(SettingOverride.property(key, value)));
        flag(all, "akkord.node-id", nodeId, "--node-id");
        if (!data.isEmpty()) flag(all, "akkord.data-folder", data.get(0), "--data");
        if (data.size() > 1) flag(all, "akkord.data-folders", list(data.subList(1, data.size())), "--data");
        flag(all, "akkord.host", host, "--host");
        if (trustedNetwork) flag(all, "akkord.trusted-network", "true", "--trusted-network");
        flag(all, "akkord.kafka.port", kafkaPort, "--kafka-port");
        flag(all, "akkord.grpc.port", grpcPort, "--grpc-port");
        flag(all, "akkord.cluster.port", clusterPort, "--cluster-port");
        all.addAll(protocols.overrides());
        flag(all, "akkord.cluster.join", join, "--join");
        return all;
    }

    /** Formats a HOCON list. Items are quoted, so they may contain commas. */
    private static String list(List<String> items) {
        return items.stream().map(ConfigUtil::quoteString).collect(Collectors.joining(",", "[", "]"));
    }

    private static void flag(List<SettingOverride> into, String key, @Nullable String value, String flag) {
        if (value != null) into.add(new SettingOverride(key, value, flag));
    }

    /**
     * The time since the launcher script started, if it passed that. The JVM's own start time may be seconds off in a
     * container.
     */
    private static Duration sinceStart() {
        return Duration.ofMillis(
                System.currentTimeMillis() - Long.getLong("program.started-millis", Main.STARTED_MILLIS));
    }
}
