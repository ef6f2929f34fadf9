package akkord.protocol.config;

import static akkord.protocol.config.ConfigKey.key;
import static akkord.protocol.config.ConfigType.BOOLEAN;
import static akkord.protocol.config.ConfigType.INT;
import static akkord.protocol.config.ConfigType.LIST;
import static akkord.protocol.config.ConfigType.LONG;

import akkord.protocol.domain.ErrorCode;
import akkord.protocol.domain.Refusal;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** The settings of moving replicas: Kafka's replication throttles, and Akkord's balancer. All can be changed while nodes run. */
public final class BrokerBalanceKeys {
    private static final String NO_LIMIT = Long.toString(Long.MAX_VALUE);

    static final List<ConfigKey> ALL = Stream.of(
                    key("leader.replication.throttled.rate", LONG, NO_LIMIT, """
                    Bytes a second that a node sends, of its replicas in `leader.replication.throttled.replicas`, to \
                    followers that are not in sync.""")
                            .atLeast(0),
                    key("follower.replication.throttled.rate", LONG, NO_LIMIT, """
                    Bytes a second that a node fetches for its replicas in `follower.replication.throttled.replicas` \
                    that are not in sync.""")
                            .atLeast(0),
                    key("balance.enable", BOOLEAN, "true", """
                    Whether the cluster evens out its nodes without being asked. Drained and gone nodes are emptied \
                    either way. Akkord's own, like all `balance.*`."""),
                    key(
                            "balance.paused",
                            BOOLEAN,
                            "false",
                            "Whether the balancer begins no move, and its copies stand still."),
                    key("balance.drained.nodes", LIST, "", "Nodes that are to hold no replica.")
                            .allowing(new AllowedValues.NodeIds()),
                    key("balance.delay.ms", LONG, "300000", """
                    Milliseconds without a change among nodes, or of the controller, before the cluster evens out its \
                    nodes.""").atLeast(0),
                    key("balance.replace.after.ms", LONG, "1800000", """
                    Milliseconds that a node may be away before its replicas are made anew on other nodes; -1 is \
                    until it is removed.""").atLeast(-1),
                    key("balance.throttled.rate", LONG, "20971520", """
                    Bytes a second that a node sends, and that it receives, for the balancer's moves, besides what is \
                    written to these partitions meanwhile.""").atLeast(1024),
                    key(
                                    "balance.moves.per.node",
                                    INT,
                                    "4",
                                    "In how many moves of the balancer a node takes part at a time.")
                            .between(1, 100),
                    key(
                                    "balance.tolerance.percent",
                                    INT,
                                    "10",
                                    "How far from the average a node may be without a move.")
                            .between(2, 100))
            .map(key -> key.inEffect().changeable())
            .toList();

    private BrokerBalanceKeys() {}

    /** Why these cannot be set for a single node, INVALID_CONFIG. */
    public static Optional<Refusal> validateForOneNode(Set<String> names) {
        return names.stream()
                .filter(name -> name.startsWith("balance.") || name.equals(BrokerSpaceKeys.JOINED))
                .findFirst()
                .map(name -> new Refusal(
                        ErrorCode.INVALID_CONFIG,
                        name + " is a setting of the whole cluster: set it for all nodes (--entity-default)"));
    }
}
