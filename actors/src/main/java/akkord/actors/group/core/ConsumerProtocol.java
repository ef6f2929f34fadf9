package akkord.actors.group.core;

import akkord.actors.group.core.consumer.Liveness;
import akkord.protocol.config.GroupConfigs;
import akkord.protocol.metadata.MetadataImage;
import java.util.function.Function;
import java.util.function.Supplier;

/** The components for the consumer protocol, created when a group first needs them. */
final class ConsumerProtocol {

    final Liveness liveness = new Liveness();
    final ConsumerMembers members;
    final ConsumerHeartbeats heartbeats;
    final ClassicMembers classicMembers;

    ConsumerProtocol(
            String group,
            GroupState state,
            GroupLimits limits,
            Outbox out,
            Rebalance rebalance,
            RebalanceTimeline rebalances,
            JoinRules joining,
            Function<String, String> memberIds,
            Supplier<MetadataImage> metadata,
            GroupConfigs configs) {
        ConsumerTimeline timeline = new ConsumerTimeline(state, rebalances);
        Supplier<ConsumerLimits> ofConsumers = () -> limits.consumers().with(configs.of(group));
        ConsumerTargets targets = new ConsumerTargets(state, ofConsumers, out, timeline, metadata);
        Migration migration = new Migration(state, limits, out, rebalance, timeline, liveness, metadata);
        members = new ConsumerMembers(state, ofConsumers, out, targets, timeline, liveness, migration);
        heartbeats = new ConsumerHeartbeats(state, ofConsumers, out, targets, members, timeline, liveness, migration);
        classicMembers = new ClassicMembers(
                state, limits, out, targets, members, timeline, liveness, migration, joining, memberIds, metadata);
    }
}
