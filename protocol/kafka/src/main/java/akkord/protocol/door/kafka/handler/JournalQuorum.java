package akkord.protocol.door.kafka.handler;

import java.util.Map;
import java.util.Set;

/**
 * One node's view of the journal's quorum.
 *
 * @param term the current leader's term; 0 before the first election
 * @param voters node ids; empty on a node that does not vote
 * @param logEnds the voters' journal ends by node id; only the leader knows the other nodes'
 * @param committedBelow -1 if unknown
 */
public record JournalQuorum(long term, Set<Integer> voters, Map<Integer, Long> logEnds, long committedBelow) {

    public static final JournalQuorum UNKNOWN = new JournalQuorum(0, Set.of(), Map.of(), -1);

    public JournalQuorum {
        voters = Set.copyOf(voters);
        logEnds = Map.copyOf(logEnds);
    }
}
