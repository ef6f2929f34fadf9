package akkord.protocol.services.queue.temporary;

import akkord.protocol.metadata.NodeStatus;
import java.util.Set;

/** The cluster's nodes as this node sees them. */
interface Nodes {

    int self();

    /** The other registered nodes, whether they serve or not. */
    Set<Integer> others();

    /** DOWN for a node that is not registered. */
    NodeStatus status(int node);

    /** The link to a registered node, which may be this one. Replaces a link that has failed. */
    HostLink link(int node);
}
