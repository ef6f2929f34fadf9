package akkord.sharding.controller;

import akkord.protocol.door.kafka.handler.JournalQuorum;
import java.util.function.Supplier;

/**
 * The cluster's view of the journal's quorum. A follower knows neither the others' progress nor the term, and a
 * non-voter knows nothing, so the controller's node includes the quorum in its announcements.
 */
public final class QuorumView {

    private final Supplier<JournalQuorum> here;
    private volatile JournalQuorum announced = JournalQuorum.UNKNOWN;

    /** @param here supplies the quorum as seen by this node's journal */
    public QuorumView(Supplier<JournalQuorum> here) {
        this.here = here;
    }

    JournalQuorum here() {
        return here.get();
    }

    void announced(JournalQuorum quorum) {
        announced = quorum;
    }

    /** At most {@code akkord.controller.announce-interval} old where this node does not lead the journal. */
    public JournalQuorum latest() {
        JournalQuorum own = here.get();
        JournalQuorum other = announced;
        // each view carries the term of its own node's leadership, so the current leader's is the highest
        return own.term() >= other.term() ? own : other;
    }
}
