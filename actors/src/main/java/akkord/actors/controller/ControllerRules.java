package akkord.actors.controller;

import akkord.protocol.config.BrokerSettings;
import akkord.protocol.domain.TopicId;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * The inputs of a decision besides the state and the command.
 *
 * @param settings of the controller's node; they supply the defaults for topics
 * @param topicIds generates the id of a new topic
 * @param seeds generates the seed of a placement; events hold results, so replay needs no random values
 */
public record ControllerRules(
        int controllerNode,
        BrokerSettings settings,
        ControllerLimits limits,
        Supplier<TopicId> topicIds,
        LongSupplier seeds,
        NodeHeaps heaps) {

    /** For nodes whose heaps are no limit. */
    public ControllerRules(
            int controllerNode,
            BrokerSettings settings,
            ControllerLimits limits,
            Supplier<TopicId> topicIds,
            LongSupplier seeds) {
        this(controllerNode, settings, limits, topicIds, seeds, NodeHeaps.UNLIMITED);
    }
}
