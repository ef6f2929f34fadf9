package akkord.sharding.node;

import akkord.persistence.folders.NodeLogs;
import akkord.persistence.log.LogBounds;
import akkord.persistence.log.LogEnvironment;
import akkord.persistence.log.PageCache;
import akkord.persistence.log.file.DiskRate;
import akkord.protocol.codec.RecordTimes;
import akkord.protocol.config.LiveSettings;
import akkord.protocol.event.ClusterEvents;
import akkord.protocol.memory.StateBudget;
import akkord.sharding.data.DataFolders;
import akkord.sharding.data.LastProcess;
import akkord.sharding.data.RecordFolder;
import com.typesafe.config.Config;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Opens the logs in all folders of a node, and reports folders that fail. */
final class FolderPlane {

    private static final Logger LOG = LoggerFactory.getLogger(FolderPlane.class);

    private static final String MOVE_RATE = "replica.alter.log.dirs.io.max.bytes.per.second";

    private FolderPlane() {}

    /** @throws StartFailedException if the node's main folder is unusable; the others are optional */
    static NodeLogs open(DataFolders data, Config effective, LiveSettings live, StateBudget state, Clock clock) {
        LastProcess last = LastProcess.read(data.path());
        PageCache pageCache = last != null && last.logsWholeOnThisBoot() ? PageCache.KEPT : PageCache.MAY_BE_LOST;
        LogBounds all = LogBounds.from(effective);
        int folders = 1 + data.further().size();
        LogBounds bounds = new LogBounds(Math.max(1, all.openFilesMax() / folders), all.producersMax(), state);
        try {
            LogEnvironment own =
                    LogEnvironment.open(data.path(), bounds, RecordTimes::firstAtOrAfter, clock, pageCache);
            List<NodeLogs.Further> further = new ArrayList<>();
            for (RecordFolder folder : data.further()) further.add(open(folder, bounds, clock, pageCache));
            List<NodeLogs.Further> absent = new ArrayList<>();
            data.absent()
                    .forEach((path, id) -> absent.add(new NodeLogs.Further(
                            id,
                            Path.of(path).resolve(LogEnvironment.FOLDER),
                            null,
                            "it is not named in akkord.data-folders any more")));
            return NodeLogs.of(
                    own, further, absent, DiskRate.of(() -> live.now().number(MOVE_RATE)));
        } catch (IOException e) {
            throw new StartFailedException("cannot open the log in " + data.path() + ": " + StartSteps.reason(e), e);
        }
    }

    private static NodeLogs.Further open(RecordFolder folder, LogBounds bounds, Clock clock, PageCache pageCache) {
        Path path = folder.path().resolve(LogEnvironment.FOLDER);
        if (folder.trouble() != null) return new NodeLogs.Further(folder.id(), path, null, folder.trouble());
        try {
            LogEnvironment logs =
                    LogEnvironment.open(folder.path(), bounds, RecordTimes::firstAtOrAfter, clock, pageCache);
            return new NodeLogs.Further(folder.id(), path, logs, null);
        } catch (IOException e) {
            return new NodeLogs.Further(folder.id(), path, null, StartSteps.reason(e));
        }
    }

    /**
     * Watches the folders. A failure is noted on disk, so that the next process does not trust that folder's records.
     */
    static void watch(
            NodeLogs logs, Duration interval, int nodeId, ClusterEvents events, ProcessNotes notes, HungDisk hung) {
        if (logs.all().stream().anyMatch(folder -> folder.failure() != null)) notes.mayLackRecords();
        NodeLogs.FolderListener failures = (folder, why, replicas) -> {
            try {
                notes.mayLackRecords();
            } catch (StartFailedException ownFolder) {
                LOG.warn("the next start does not know that {} has failed: {}", folder, ownFolder.getMessage());
            }
            events.tell(
                    "folder-failed",
                    "the folder " + folder + " of node " + nodeId + " has failed (" + why + "): " + replicas
                            + " replicas there are offline until it is back and the node was restarted",
                    Map.of("node", Integer.toString(nodeId), "folder", folder.toString()));
        };
        logs.watch(interval, failures, hung.timeout(), hung::found);
    }
}
