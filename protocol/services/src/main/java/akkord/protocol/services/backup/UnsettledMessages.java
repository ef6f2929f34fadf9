package akkord.protocol.services.backup;

import akkord.protocol.domain.TopicId;
import akkord.protocol.grpc.v1.BackupQueue;
import akkord.protocol.queue.keeper.KeeperAccess;
import akkord.protocol.queue.keeper.KeeperReply.Unfinished;
import akkord.protocol.queue.keeper.KeeperRequest.ListUnfinished;
import com.google.protobuf.ByteString;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Reads from a durable queue's keeper which messages are unsettled. A settled message stays so, hence the parts need no snapshot. */
final class UnsettledMessages {

    private UnsettledMessages() {}

    static CompletionStage<BackupQueue> of(KeeperAccess keepers, TopicId queue) {
        return readFrom(0, keepers, queue, BackupQueue.newBuilder());
    }

    private static CompletionStage<BackupQueue> readFrom(
            long from, KeeperAccess keepers, TopicId queue, BackupQueue.Builder read) {
        return keepers.ask(queue, new ListUnfinished(from)).thenCompose(reply -> {
            Unfinished part = (Unfinished) reply;
            if (part.offsets().length > 0) read.addUnsettled(ByteString.copyFrom(part.offsets()));
            read.setKnownBelow(part.below());
            return part.isLast()
                    ? CompletableFuture.completedFuture(read.build())
                    : readFrom(part.below(), keepers, queue, read);
        });
    }
}
