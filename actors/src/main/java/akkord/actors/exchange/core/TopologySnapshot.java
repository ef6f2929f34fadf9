package akkord.actors.exchange.core;

import akkord.protocol.exchange.TopologyChange;
import java.util.List;

/** The whole state of the topology's actor. */
public record TopologySnapshot(List<TopologyChange> topology, List<TopologyEvent.FollowerJoined> followers)
        implements TopologyPersisted {}
