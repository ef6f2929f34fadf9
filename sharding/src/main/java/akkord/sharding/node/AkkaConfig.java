package akkord.sharding.node;

import akkord.sharding.allocation.NodeRole;
import akkord.sharding.node.NodeStop.Step;
import akkord.sharding.settings.HostPort;
import akkord.sharding.settings.NodeSettings;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Derives Akka's configuration from the node's settings. */
final class AkkaConfig {

    /** Akka's timeout of a shutdown phase is this much longer than the node's own timeout in it. */
    private static final Duration PHASE_MARGIN = Duration.ofSeconds(2);

    /** Akka's default modules without the Scala one, which no message needs and which slows every start. */
    private static final List<String> JACKSON_MODULES = List.of(
            "akka.serialization.jackson.AkkaJacksonModule",
            "akka.serialization.jackson.AkkaTypedJacksonModule",
            "com.fasterxml.jackson.module.paramnames.ParameterNamesModule",
            "com.fasterxml.jackson.datatype.jdk8.Jdk8Module",
            "com.fasterxml.jackson.datatype.jsr310.JavaTimeModule");

    private AkkaConfig() {}

    static Config of(NodeSettings settings, Addresses addresses, Config effective) {
        List<String> roles = new ArrayList<>(settings.roles());
        roles.add(NodeRole.of(settings.nodeId()));
        Map<String, Object> own = new HashMap<>(phases(settings, effective));
        own.put("akka.remote.artery.canonical.hostname", HostPort.bracketed(settings.advertisedHost()));
        own.put("akka.remote.artery.canonical.port", addresses.clusterPort());
        own.put("akka.remote.artery.bind.hostname", settings.host());
        own.put("akka.remote.artery.bind.port", addresses.clusterPort());
        own.put("akka.cluster.roles", roles);
        own.put("akka.serialization.jackson.jackson-modules", JACKSON_MODULES);
        return ConfigFactory.parseMap(own, "the node's settings").withFallback(effective);
    }

    /**
     * The timeouts of the shutdown phases. After a timeout Akka starts the next phase, even if tasks are still running.
     */
    private static Map<String, String> phases(NodeSettings settings, Config effective) {
        Duration connections = effective.getDuration("akkord.kafka.drain-timeout");
        Duration calls = effective.getDuration("akkord.grpc.unbind-deadline");
        Duration partitions = settings.bounds().closeTimeout();
        return Map.of(
                timeoutOf(Step.HAND_OVER), text(settings.bounds().handOverTimeout()),
                // one timeout for the connections, and one for their threads
                timeoutOf(Step.CLOSE_DOORS), text(connections.multipliedBy(2)),
                timeoutOf(Step.DRAIN_DOORS), text(calls),
                // one timeout for the partitions, and one for the remaining logs
                timeoutOf(Step.CLOSE_PARTITIONS), text(partitions.multipliedBy(2)));
    }

    private static String timeoutOf(Step step) {
        return "akka.coordinated-shutdown.phases." + step.phase() + ".timeout";
    }

    private static String text(Duration atMost) {
        return atMost.plus(PHASE_MARGIN).toMillis() + " ms";
    }
}
