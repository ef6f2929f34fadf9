package akkord.protocol.queue.keeper;

import akkord.protocol.domain.TopicId;
import akkord.protocol.offsets.OffsetSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * The unsettled messages of a queue, as its keeper knows them. Every other record below {@code below} may be deleted.
 *
 * @param leaderEpoch of the leader whose log the keeper knows. Records of a later epoch are other messages
 */
public record UnsettledOffsets(OffsetSet offsets, long below, int leaderEpoch) {

    /** Reads the offsets in parts, and ends early if the leader changes between two parts. */
    public static CompletionStage<UnsettledOffsets> read(KeeperAccess keepers, TopicId queue) {
        return new UnsettledOffsets(new OffsetSet(), 0, -1).readOn(keepers, queue);
    }

    private CompletionStage<UnsettledOffsets> readOn(KeeperAccess keepers, TopicId queue) {
        return keepers.ask(queue, new KeeperRequest.ListUnfinished(below)).thenCompose(reply -> {
            KeeperReply.Unfinished part = (KeeperReply.Unfinished) reply;
            if (below > 0 && part.leaderEpoch() != leaderEpoch) return CompletableFuture.completedFuture(this);
            offsets.addAll(OffsetSet.fromBytes(part.offsets()));
            UnsettledOffsets read = new UnsettledOffsets(offsets, part.below(), part.leaderEpoch());
            return part.isLast() ? CompletableFuture.completedFuture(read) : read.readOn(keepers, queue);
        });
    }
}
