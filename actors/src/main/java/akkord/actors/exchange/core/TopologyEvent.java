package akkord.actors.exchange.core;

import akkord.protocol.exchange.TopologyChange;

/** The persisted events of the topology's actor. */
public sealed interface TopologyEvent extends TopologyPersisted {

    record Changed(TopologyChange change) implements TopologyEvent {}

    /** The process may hold a lease. @param imageVersion of a metadata image that lists it */
    record FollowerJoined(String process, int node, long imageVersion) implements TopologyEvent {}

    record FollowerLeft(String process) implements TopologyEvent {}

    /** The first write of a new actor. It fences the previous one, which can then renew no lease. */
    record Started() implements TopologyEvent {}
}
