package akkord.sharding.node;

import akkord.actors.partition.replication.LostRecords;
import akkord.protocol.domain.TopicId;
import akkord.protocol.domain.TopicPartition;
import akkord.protocol.metadata.Incarnation;
import akkord.sharding.data.LastProcess;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Clock;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Maintains {@link LastProcess} in the data folder: when this process starts serving, loses records, and stops cleanly.
 */
final class ProcessNotes implements LostRecords {

    private static final Logger LOG = LoggerFactory.getLogger(ProcessNotes.class);

    private final Path folder;
    /** Whether this process acknowledges only what is flushed. */
    private volatile boolean fromDisk;

    private final @Nullable LastProcess former;
    private final String incarnation;

    /** The latest loss of each partition that the controller has not recorded. */
    private final Map<TopicPartition, Long> unrecorded = new HashMap<>();

    private long losses;
    /**
     * Whether a record folder was unusable. Unlike a lost log, this is not cleared when the controller records the
     * loss.
     */
    private boolean folderWasAway;
    /** The records id that this process registered with. */
    private String recordsId = "";

    private volatile @Nullable LastProcess current;

    ProcessNotes(Path folder, boolean fromDisk, Clock clock) {
        this.folder = folder;
        this.fromDisk = fromDisk;
        this.former = LastProcess.read(folder);
        this.incarnation = Incarnation.next(former == null ? null : former.incarnation(), clock.millis());
    }

    /** This process's {@link akkord.protocol.metadata.NodeImage#incarnation}. */
    String incarnation() {
        return incarnation;
    }

    /**
     * Notes the start and returns this process's {@link akkord.protocol.metadata.NodeImage#recordsId}: that of the
     * previous process if all its acknowledged records survived, otherwise a new one.
     */
    synchronized String begin() {
        boolean kept = former != null && former.keptItsRecords();
        recordsId =
                former != null && kept ? former.recordsId() : TopicId.random().toString();
        boolean onDisk = fromDisk && former != null && (former.fromDisk() || former.stoppedWell());
        LastProcess beginning =
                LastProcess.beginning(incarnation, recordsId, onDisk, former != null && former.logsWholeOnThisBoot());
        write(folderWasAway ? beginning.withFolderAway(TopicId.random().toString()) : beginning);
        return recordsId;
    }

    /**
     * Whether {@link #isOnDisk} is still due: records acknowledged by an earlier process may be only in the page cache.
     */
    boolean awaitsDisk() {
        LastProcess now = current;
        return fromDisk && now != null && !now.fromDisk();
    }

    /** Notes that every log has been flushed once, so that a power loss can no longer lose acknowledged records. */
    synchronized void isOnDisk() {
        LastProcess now = current;
        if (now != null && fromDisk) write(now.withFromDisk(true));
    }

    /**
     * Notes that a folder with logs is unusable. When it returns it may lack records or have torn writes, so the next
     * process treats all logs as after a power loss.
     */
    synchronized void mayLackRecords() {
        folderWasAway = true;
        LastProcess now = current;
        if (now != null) write(now.withFolderAway(TopicId.random().toString()));
    }

    /** Notes that every log is open, and so recovered from any power loss. */
    synchronized void logsAreWhole() {
        LastProcess now = current;
        if (now != null && !folderWasAway && !now.logsWhole()) write(now.withLogsWhole());
    }

    @Override
    public synchronized boolean mayLoseUnflushed() {
        LastProcess now = current;
        try {
            if (now != null && now.fromDisk()) write(now.withFromDisk(false));
        } catch (StartFailedException unwritable) {
            LOG.warn(
                    "a topic with akkord.durability = page-cache is flushed all the same: {}", unwritable.getMessage());
            return false;
        }
        fromDisk = false;
        return true;
    }

    @Override
    public synchronized long lost(TopicPartition partition) {
        LastProcess now = current;
        if (now == null) return losses;
        unrecorded.put(partition, ++losses);
        write(now.withRecordsId(TopicId.random().toString()));
        return losses;
    }

    @Override
    public synchronized void lossIsRecorded(TopicPartition partition, long loss) {
        if (unrecorded.remove(partition, loss)) settled();
    }

    @Override
    public synchronized void countsNoMore(TopicPartition partition) {
        if (unrecorded.remove(partition) != null) settled();
    }

    /** Restores the registered records id for the next process once the controller has recorded all losses. */
    private void settled() {
        LastProcess now = current;
        if (unrecorded.isEmpty() && now != null && !folderWasAway) write(now.withRecordsId(recordsId));
    }

    /** Whether no earlier process has left records that are not on the disk. */
    boolean beganWithAllFlushed() {
        return former == null || former.stoppedWell();
    }

    /** Notes a clean stop. Does nothing if {@link #begin} was never called. */
    synchronized void endedWell() {
        LastProcess ending = current;
        if (ending != null) write(ending.ended());
    }

    private void write(LastProcess life) {
        try {
            life.write(folder);
            current = life;
        } catch (IOException e) {
            throw new StartFailedException("cannot write to the data folder " + folder + ": " + e.getMessage(), e);
        }
    }
}
