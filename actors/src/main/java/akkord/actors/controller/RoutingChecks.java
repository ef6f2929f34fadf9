package akkord.actors.controller;

import static akkord.actors.controller.Outcomes.refuse;

import akkord.protocol.config.RoutingRule;
import akkord.protocol.config.RoutingSettings;
import akkord.protocol.domain.ErrorCode;
import akkord.protocol.domain.RefusedException;
import java.util.Map;

/** Validates a topic's routing settings against each other and its partitions. */
final class RoutingChecks {

    private RoutingChecks() {}

    /** @throws RefusedException INVALID_CONFIG */
    static void check(Map<String, String> config, int partitions) {
        if (!config.containsKey(RoutingSettings.BY) && !config.containsKey(RoutingSettings.VALUES)) return;
        RoutingRule rule;
        try {
            rule = RoutingRule.parse(RoutingSettings.of(config));
        } catch (IllegalArgumentException malformed) {
            throw refuse(ErrorCode.INVALID_CONFIG, String.valueOf(malformed.getMessage()));
        }
        if (rule.highestPartition() >= Math.max(partitions, 0))
            throw refuse(
                    ErrorCode.INVALID_CONFIG,
                    RoutingSettings.VALUES + " names partition " + rule.highestPartition() + ", but the topic has "
                            + partitions + ", numbered from 0: add the partitions first");
        if (rule.source() == RoutingRule.Source.ROUND_ROBIN
                && config.getOrDefault("cleanup.policy", "").contains("compact"))
            throw refuse(
                    ErrorCode.INVALID_CONFIG,
                    RoutingSettings.BY + " is round-robin, but cleanup.policy is compact, which needs all records of a"
                            + " key in one partition");
    }
}
