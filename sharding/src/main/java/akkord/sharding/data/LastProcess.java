package akkord.sharding.data;

import java.io.IOException;
import java.io.StringReader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Properties;
import org.jspecify.annotations.Nullable;

/**
 * Describes the last process that used the data folder, in {@code life.properties}. The next process uses it to decide
 * whether acknowledged records may have been lost.
 *
 * @param incarnation as registered with the controller; empty if an earlier version wrote the file
 * @param recordsId as registered with the controller; unchanged as long as no acknowledged record can have been lost
 * @param boot the machine's boot id; empty if unknown
 * @param fromDisk whether all acknowledged records were flushed, including those of earlier processes
 * @param stoppedWell whether the process flushed everything and shut down cleanly
 * @param logsWhole whether the logs were recovered during that boot, by this process or an earlier one; until then
 *     their tails may be damaged by a power loss, however often the node restarts
 */
public record LastProcess(
        String incarnation, String recordsId, String boot, boolean fromDisk, boolean stoppedWell, boolean logsWhole) {

    private static final String FILE = "life.properties";
    private static final Path BOOT_ID = Path.of("/proc/sys/kernel/random/boot_id");

    /** The entry for the process that is starting now. */
    public static LastProcess beginning(String incarnation, String recordsId, boolean fromDisk, boolean logsWhole) {
        return new LastProcess(incarnation, recordsId, bootId(), fromDisk, false, logsWhole);
    }

    /** Null if there was no earlier process or the file is unreadable. */
    public static @Nullable LastProcess read(Path folder) {
        try {
            Properties properties = new Properties();
            properties.load(new StringReader(Files.readString(folder.resolve(FILE))));
            String recordsId = properties.getProperty("records");
            if (recordsId == null) return null;
            return new LastProcess(
                    properties.getProperty("incarnation", ""),
                    recordsId,
                    properties.getProperty("boot", ""),
                    Boolean.parseBoolean(properties.getProperty("from-disk")),
                    Boolean.parseBoolean(properties.getProperty("stopped-well")),
                    Boolean.parseBoolean(properties.getProperty("logs-whole")));
        } catch (IOException | IllegalArgumentException e) {
            // treat it as unknown: the node then catches up before it leads
            return null;
        }
    }

    /** Whether all acknowledged records survived: they were flushed, or the machine has kept its page cache. */
    public boolean keptItsRecords() {
        return stoppedWell || fromDisk || onThisBoot();
    }

    /** Whether the machine has run ever since, so that its page cache holds what that process had written. */
    public boolean onThisBoot() {
        return !boot.isEmpty() && boot.equals(bootId());
    }

    /** Whether the logs were recovered during this boot, so that only a process crash can have damaged them since. */
    public boolean logsWholeOnThisBoot() {
        return logsWhole && onThisBoot();
    }

    public LastProcess ended() {
        return new LastProcess(incarnation, recordsId, boot, fromDisk, true, logsWhole);
    }

    public LastProcess withLogsWhole() {
        return new LastProcess(incarnation, recordsId, boot, fromDisk, stoppedWell, true);
    }

    public LastProcess withFromDisk(boolean allFlushed) {
        return new LastProcess(incarnation, recordsId, boot, allFlushed, stoppedWell, logsWhole);
    }

    /** Marks the logs so that the next process checks each of them as after a power loss. */
    public LastProcess withFolderAway(String changedRecordsId) {
        return new LastProcess(incarnation, changedRecordsId, boot, fromDisk, false, false);
    }

    public LastProcess withRecordsId(String changed) {
        return new LastProcess(incarnation, changed, boot, fromDisk, false, logsWhole);
    }

    public void write(Path folder) throws IOException {
        WholeFile.replace(
                folder,
                FILE,
                "# the node's process that last used this folder; written by the node\nincarnation=" + incarnation
                        + "\nrecords=" + recordsId + "\nboot="
                        + boot + "\nfrom-disk=" + fromDisk + "\nstopped-well=" + stoppedWell + "\nlogs-whole="
                        + logsWhole
                        + "\n");
    }

    private static String bootId() {
        try {
            return Files.readString(BOOT_ID).strip();
        } catch (IOException notLinux) {
            return "";
        }
    }
}
