package akkord.protocol.queue.ledger;

import akkord.protocol.domain.TopicId;
import akkord.protocol.queue.CopyId;
import java.util.List;

/**
 * A leader's request to write copies to its partition. It also reports how far the copies of earlier claims were written.
 *
 * @param version of the partition's entry in the ledger, as the leader knows it. A delayed claim has an old one, and is not granted
 * @param lastSequence of the {@link akkord.protocol.batch.CopyProducer} in the leader's log, which has committed it; -1 if there is none
 * @param copies empty for a claim that only reports
 */
public record Claim(
        TopicId topic, int partition, int leaderEpoch, long version, int lastSequence, List<CopyId> copies) {

    private static final int ANY_REPLICA = -1;

    /** Reports a committed sequence, which need not be the last. That stays true, so any replica may send it at any time. */
    public static Claim ofCommitted(TopicId topic, int partition, int sequence) {
        return new Claim(topic, partition, ANY_REPLICA, 0, sequence, List.of());
    }

    boolean comesFromLeader() {
        return leaderEpoch != ANY_REPLICA;
    }
}
