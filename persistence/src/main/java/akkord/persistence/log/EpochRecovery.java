package akkord.persistence.log;

import akkord.persistence.log.batch.HeaderWalk;
import akkord.persistence.log.batch.HeaderWalk.BadHeaderException;
import akkord.persistence.log.checkpoint.EpochCheckpoint;
import akkord.persistence.log.file.FileCache;
import akkord.persistence.log.file.Force;
import akkord.persistence.log.file.LogFiles;
import akkord.protocol.partition.DamagedLogException;
import java.io.IOException;
import java.nio.file.Path;

/**
 * Reconciles the epoch checkpoint with the log. Above the recovery point, only the batches say where an epoch begins.
 */
final class EpochRecovery {

    private EpochRecovery() {}

    static EpochCheckpoint recover(Path folder, LogState state, Recovery recovery, Force force) throws IOException {
        EpochCheckpoint epochs = EpochCheckpoint.read(folder, force);
        if (epochs == null) {
            epochs = EpochCheckpoint.empty(folder, force);
            if (!recovery.hasCheckedAll()) readAll(folder, state, epochs);
        }
        recovery.correct(epochs);
        epochs.truncateFrom(state.logEndOffset());
        epochs.truncateBefore(state.logStartOffset());
        return epochs;
    }

    private static void readAll(Path folder, LogState state, EpochCheckpoint epochs) throws IOException {
        LogFiles.LOG.warn(
                "{} is missing or damaged: reading the leader epochs from the log",
                folder.resolve(EpochCheckpoint.FILE));
        for (int i = 0; i < state.segments().length; i++) note(epochs, state.segments()[i], state.readableBytes(i));
    }

    private static void note(EpochCheckpoint epochs, Segment segment, int readable) throws IOException {
        try (FileCache.Handle file = segment.file()) {
            HeaderWalk walk = new HeaderWalk(file.channel(), 0, readable);
            long end = segment.baseOffset();
            while (walk.read()) {
                epochs.note(walk.leaderEpoch(), end);
                end = walk.lastOffset() + 1;
                walk.advance();
            }
        } catch (BadHeaderException damage) {
            throw new DamagedLogException(segment.path(), damage.position, damage.what);
        }
    }
}
