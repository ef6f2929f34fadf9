package akkord.sharding.node;

import akkord.persistence.folders.NodeLogs;
import akkord.persistence.log.removal.StrayLog;
import akkord.protocol.controller.ControllerAccess;
import akkord.protocol.controller.ControllerCommand.DeletedTopics;
import akkord.protocol.controller.ControllerCommand.FindDeletedTopics;
import akkord.protocol.domain.TopicId;
import akkord.protocol.metadata.MetadataImage;
import akkord.sharding.reconcile.StrayFolders;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletionException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Completes the log deletions that this node missed or did not finish. Runs once all its replicas are open. */
final class StrayLogs {

    private static final Logger LOG = LoggerFactory.getLogger(StrayLogs.class);

    /** Keeps a message between nodes below the size limit. */
    private static final int ASKED_AT_ONCE = 1_000;

    private StrayLogs() {}

    /**
     * Blocks.
     *
     * @param image the metadata once the replicas are open
     */
    static void clear(NodeLogs logs, int nodeId, MetadataImage image, ControllerAccess controller, MovedLogs moved) {
        try {
            logs.forgetAbsent();
            List<StrayLog> strays = logs.strays();
            Set<TopicId> deleted = deleted(strays, controller);
            List<StrayLog> elsewhere = new ArrayList<>();
            for (StrayLog stray : strays) {
                switch (StrayFolders.of(stray.partition(), stray.topic(), stray.lastEpoch(), nodeId, image, deleted)) {
                    case DELETE -> logs.delete(stray);
                    case MOVED -> elsewhere.add(stray);
                    case KEEP ->
                        LOG.warn(
                                "{} is kept, but the cluster knows nothing of these records: remove it if they are not needed",
                                stray.folder());
                    case ASSIGNED -> LOG.debug("{} is not open yet", stray.folder());
                }
            }
            moved.deleteCopied(elsewhere, logs::delete);
        } catch (IOException e) {
            LOG.warn("not all logs that this node need not keep are deleted: the next start tries again", e);
        }
    }

    private static Set<TopicId> deleted(List<StrayLog> strays, ControllerAccess controller) {
        List<TopicId> topics = strays.stream()
                .map(StrayLog::topic)
                .filter(Objects::nonNull)
                .map(Objects::requireNonNull)
                .distinct()
                .toList();
        Set<TopicId> deleted = new HashSet<>();
        try {
            for (int from = 0; from < topics.size(); from += ASKED_AT_ONCE) {
                List<TopicId> some = List.copyOf(topics.subList(from, Math.min(topics.size(), from + ASKED_AT_ONCE)));
                deleted.addAll(controller
                        .<DeletedTopics>ask(replyTo -> new FindDeletedTopics(some, replyTo))
                        .toCompletableFuture()
                        .join()
                        .topics());
            }
        } catch (CompletionException noAnswer) {
            LOG.warn("the controller does not say which topics were deleted: their logs are kept for now", noAnswer);
        }
        return deleted;
    }
}
