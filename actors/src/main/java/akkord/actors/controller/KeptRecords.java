package akkord.actors.controller;

import akkord.protocol.metadata.Incarnation;
import akkord.protocol.metadata.NodeImage;
import org.jspecify.annotations.Nullable;

/** How many of its stored records a restarted node still has. */
enum KeptRecords {
    ALL,
    /** The machine crashed, or a log lost records. */
    MOST,
    /** The node was removed, or has a different data folder. */
    NOTHING;

    /** @param former the node's previous registration; null if there is none */
    static KeptRecords of(@Nullable NodeImage former, NodeImage node) {
        if (former == null) return NOTHING;
        if (node.hasRecordsOf(former)) return ALL;
        return Incarnation.haveOtherFolders(former.incarnation(), node.incarnation()) ? NOTHING : MOST;
    }
}
