package akkord.sharding.settings;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigValue;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Derives the join list from the quorum settings of a Kafka broker's file. If they were silently ignored, three brokers
 * would become three clusters.
 */
final class KafkaQuorum {

    private static final String JOIN = "akkord.cluster.join";
    private static final List<String> CONTROLLERS =
            List.of("controller.quorum.voters", "controller.quorum.bootstrap.servers");

    private KafkaQuorum() {}

    /**
     * Returns {@code layer} with the hosts of Kafka's controllers as the join list, if this node is one of several.
     * Nodes respond only under their advertised name, so the list must contain this node under that name.
     *
     * @param stronger the settings that override the layer, such as flags
     * @param kafka settings by Kafka's names; the one that is used is removed
     */
    static Config joined(
            Config layer, Config stronger, Config reference, Map<String, ConfigValue> kafka, Consumer<String> remark) {
        if (kafka.isEmpty() || layer.hasPathOrNull(JOIN) || stronger.hasPathOrNull(JOIN)) return layer;
        Config all = stronger.withFallback(InterBrokerAddress.asFarAsKnown(layer, kafka))
                .withFallback(reference);
        String advertised = text(all.getValue("akkord.advertised-host"));
        String self = advertised.isEmpty() ? text(all.getValue("akkord.host")) : advertised;
        boolean isOneOfSeveral = kafka.containsKey("zookeeper.connect")
                || text(kafka.get("process.roles")).equals("broker");
        for (String name : CONTROLLERS) {
            ConfigValue controllers = kafka.get(name);
            List<String> hosts = hosts(text(controllers));
            if (controllers == null || hosts.size() < 2) continue;
            isOneOfSeveral = true;
            if (!hosts.contains(self) || Set.copyOf(hosts).size() < hosts.size()) continue;
            String port = text(all.getValue("akkord.cluster.port"));
            List<String> join = hosts.stream().map(host -> host + ":" + port).toList();
            remark.accept(name + KeyCheck.where(controllers) + " is taken as --join " + String.join(",", join));
            kafka.remove(name);
            return layer.withValue(JOIN, KafkaNames.like(controllers, join));
        }
        if (isOneOfSeveral)
            remark.accept(
                    "Kafka's settings do not say where the other nodes are: without --join a new node begins a cluster of its own");
        return layer;
    }

    /** Extracts the hosts from {@code [ID@]HOST:PORT,...}. */
    private static List<String> hosts(String controllers) {
        return Arrays.stream(controllers.split(","))
                .map(controller -> controller.strip().replaceAll("^\\d+@|:\\d+$", ""))
                .filter(host -> !host.isEmpty())
                .toList();
    }

    private static String text(@Nullable ConfigValue value) {
        if (value == null) return "";
        return value.unwrapped() instanceof List<?> items
                ? items.stream().map(String::valueOf).collect(Collectors.joining(","))
                : String.valueOf(value.unwrapped()).strip();
    }
}
