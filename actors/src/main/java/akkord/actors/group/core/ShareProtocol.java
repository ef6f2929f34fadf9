package akkord.actors.group.core;

import akkord.actors.group.core.consumer.Liveness;
import akkord.protocol.config.GroupConfigs;
import akkord.protocol.metadata.MetadataImage;
import java.util.function.Supplier;

/** The components of a share group, created when it first needs them. */
final class ShareProtocol {

    final Liveness liveness = new Liveness();
    final ShareHeartbeats heartbeats;

    ShareProtocol(
            String group,
            GroupState state,
            GroupLimits limits,
            Outbox out,
            RebalanceTimeline rebalances,
            Supplier<MetadataImage> metadata,
            GroupConfigs configs) {
        ShareTimeline timeline = new ShareTimeline(state, rebalances);
        heartbeats = new ShareHeartbeats(
                state,
                () -> limits.shares().with(configs.of(group)),
                out,
                new ShareTargets(state, out, timeline, metadata),
                timeline,
                liveness);
    }
}
