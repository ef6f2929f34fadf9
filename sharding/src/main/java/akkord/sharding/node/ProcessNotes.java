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

/** Notes in the data folder when this process begins to answer for records, and that it has ended well. */
final class ProcessNotes implements LostRecords {

    private final Path folder;
    /** Whether this process acknowledges only what is flushed. */
    private final boolean fromDisk;

    private final @Nullable LastProcess former;
    private final String incarnation;

    /** The latest loss of each partition that the controller has not recorded. */
    private final Map<TopicPartition, Long> unrecorded = new HashMap<>();

    private long losses;
    /** Not even the controller's word makes up for it. */
    private boolean folderWasAway;
    /** What this process has registered with. */
    private String recordsId = "";

    private volatile @Nullable LastProcess current;

    ProcessNotes(Path folder, boolean fromDisk, Clock clock) {
        this.folder = folder;
        this.fromDisk = fromDisk;
        this.former = LastProcess.read(folder);
        this.incarnation = Incarnation.next(former == null ? null : former.incarnation(), clock.millis());
    }

    /** What {@link akkord.protocol.metadata.NodeImage#incarnation} of this process is. */
    String incarnation() {
        return incarnation;
    }

    /**
     * What {@link akkord.protocol.metadata.NodeImage#recordsId} of this process is: that of the one before it, if all
     * that it acknowledged is still there, else a new one.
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

    /** Whether it is still to be noted that nothing acknowledged, by whichever process, waits in the page cache. */
    boolean awaitsDisk() {
        LastProcess now = current;
        return fromDisk && now != null && !now.fromDisk();
    }

    /** Every log was forced once: from here on a loss of power takes nothing that was acknowledged. */
    synchronized void isOnDisk() {
        LastProcess now = current;
        if (now != null && fromDisk) write(now.withAllOnDisk());
    }

    /**
     * A folder with logs is not there: whatever it holds when it comes back, others may have counted on more, and it may be torn. So
     * the next process here takes all its logs for such that a loss of power has spoilt.
     */
    synchronized void mayLackRecords() {
        folderWasAway = true;
        LastProcess now = current;
        if (now != null) write(now.withFolderAway(TopicId.random().toString()));
    }

    /** Every log is open: whatever a power loss had left of them is mended. */
    synchronized void logsAreWhole() {
        LastProcess now = current;
        if (now != null && !folderWasAway && !now.logsWhole()) write(now.withLogsWhole());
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

    /** Once the controller knows of all, whoever starts here next has what this process is registered to have. */
    private void settled() {
        LastProcess now = current;
        if (unrecorded.isEmpty() && now != null && !folderWasAway) write(now.withRecordsId(recordsId));
    }

    /** Everything is flushed and closed. Nothing was noted if it never began. */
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
