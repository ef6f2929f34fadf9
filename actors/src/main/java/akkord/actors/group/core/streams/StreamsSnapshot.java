package akkord.actors.group.core.streams;

import akkord.protocol.group.streams.Topology;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The persistent state of a streams group.
 *
 * @param revision see {@link StreamsGroup#revision}
 * @param endedBy see {@link StreamsGroup#endedBy}
 */
public record StreamsSnapshot(
        @Nullable Topology topology,
        List<StreamsMember> members,
        StreamsTarget target,
        int revision,
        @Nullable String endedBy) {}
