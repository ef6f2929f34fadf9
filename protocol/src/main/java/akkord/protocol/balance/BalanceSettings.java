package akkord.protocol.balance;

import akkord.protocol.config.BrokerSettings;
import akkord.protocol.config.LiveSettings;
import akkord.protocol.controller.ControllerCommand.ConfigChange;
import akkord.protocol.controller.ControllerCommand.ConfigOp;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The settings {@code balance.*}, typed; {@link akkord.protocol.config.BrokerBalanceKeys} says what they mean.
 *
 * @param tolerance a fraction of the average
 * @param leadersReturn {@code auto.leader.rebalance.enable}
 * @param safeReplicas {@link BrokerSettings#defaultReplicationFactor}
 */
public record BalanceSettings(
        boolean enabled,
        boolean paused,
        Set<Integer> drained,
        long delayMillis,
        long replaceAfterMillis,
        long bytesPerSecond,
        int movesPerNode,
        double tolerance,
        boolean leadersReturn,
        int safeReplicas) {
    public static final String PAUSED = "balance.paused";
    public static final String DRAINED = "balance.drained.nodes";
    public static final String RATE = "balance.throttled.rate";

    /** Reads the node's file, overridden by the dynamic settings for all nodes. */
    public static BalanceSettings of(BrokerSettings file, Map<Integer, Map<String, String>> nodeConfig) {
        Map<String, String> ofAll = nodeConfig.get(LiveSettings.ALL_NODES);
        BrokerSettings now = ofAll == null ? file : file.with(ofAll);
        return new BalanceSettings(
                now.flag("balance.enable"),
                now.flag(PAUSED),
                ids(Objects.requireNonNull(now.text(DRAINED))),
                now.number("balance.delay.ms"),
                now.number("balance.replace.after.ms"),
                now.number(RATE),
                now.integer("balance.moves.per.node"),
                now.integer("balance.tolerance.percent") / 100.0,
                now.flag("auto.leader.rebalance.enable"),
                now.defaultReplicationFactor());
    }

    private static Set<Integer> ids(String list) {
        return Arrays.stream(list.split(","))
                .map(String::trim)
                .filter(id -> !id.isEmpty())
                .map(Integer::valueOf)
                .collect(Collectors.toUnmodifiableSet());
    }

    /** Builds the change of one balance setting for the whole cluster. */
    public static List<ConfigChange> change(String name, ConfigOp.Kind kind, Object value) {
        return List.of(new ConfigChange(
                null, LiveSettings.ALL_NODES, false, List.of(new ConfigOp(name, kind, value.toString()))));
    }
}
