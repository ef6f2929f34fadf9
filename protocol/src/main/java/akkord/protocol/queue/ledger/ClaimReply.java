package akkord.protocol.queue.ledger;

import java.util.List;

/** The ledger's answer to a {@link Claim}. */
public sealed interface ClaimReply extends LedgerMessage {

    /** Stands in place of a partition for a copy that the topic has already. */
    int REPEATED = -1;

    /**
     * @param firstSequence of the copies that the claiming partition is to write, in their order
     * @param partitions for each copy, the only partition that may write it, or {@link #REPEATED}
     */
    record Granted(long version, int firstSequence, List<Integer> partitions) implements ClaimReply {}

    /** The answer to {@link Claim#ofCommitted}. */
    record Noted(boolean changedLedger) implements ClaimReply {}

    /** The claim has an old version or leader epoch. */
    record Outdated(long version) implements ClaimReply {}

    /** The ledger is busy, moves to another node, or does not know the topic yet. */
    record Unavailable() implements ClaimReply {}
}
