package akkord.persistence.folders;

import akkord.persistence.log.LogCopy;
import akkord.protocol.domain.TopicPartition;
import akkord.protocol.partition.LogFolders.Move;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/** A move of a log to another folder. The copying thread copies the log, then the log's owner completes the move. */
final class LogMove {

    private final TopicPartition partition;
    private final LogCopy copy;
    private final Volume to;
    private final Runnable ownersTurn;
    private volatile boolean awaitsOwner;
    private volatile @Nullable IOException trouble;

    /** @param ownersTurn run by the copying thread each time the copy has caught up, or failed */
    LogMove(TopicPartition partition, LogCopy copy, Volume to, Runnable ownersTurn) {
        this.partition = partition;
        this.copy = copy;
        this.to = to;
        this.ownersTurn = ownersTurn;
    }

    LogCopy copy() {
        return copy;
    }

    Volume to() {
        return to;
    }

    /** Blocks as long as copying takes. */
    void catchUp() {
        try {
            copy.catchUp();
        } catch (IOException failed) {
            trouble = failed;
        } catch (RuntimeException unexpected) {
            trouble = new IOException("copying failed unexpectedly", unexpected);
        }
        awaitsOwner = true;
        ownersTurn.run();
    }

    /** Called by the owner when there is more to copy. */
    void resume() {
        awaitsOwner = false;
    }

    boolean awaitsOwner() {
        return awaitsOwner;
    }

    /** Why copying failed, or null. */
    @Nullable
    IOException trouble() {
        return trouble;
    }

    Move described() {
        return new Move(partition, to.path, copy.bytes(), copy.endOffset());
    }
}
