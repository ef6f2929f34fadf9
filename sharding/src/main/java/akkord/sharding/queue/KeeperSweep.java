package akkord.sharding.queue;

import akkord.actors.queue.QueueKeeper;
import akkord.protocol.controller.ControllerAccess;
import akkord.protocol.controller.ControllerCommand.DeletedTopics;
import akkord.protocol.controller.ControllerCommand.FindDeletedTopics;
import akkord.protocol.domain.TopicId;
import akkord.protocol.metadata.MetadataCache;
import akkord.protocol.metadata.MetadataImage;
import akkord.protocol.queue.keeper.KeeperAccess;
import akkord.protocol.queue.keeper.KeeperRequest;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;

/**
 * Deletes the state of keepers whose queue was deleted while they could not be reached. It asks the controller first, because this
 * node's metadata may just not have a new queue yet.
 *
 * @param kept the persistence ids that have data in the journal, as far as this node knows
 */
public record KeeperSweep(
        Supplier<Set<String>> kept, MetadataCache metadata, ControllerAccess controller, KeeperAccess keepers)
        implements Runnable {

    private static final int QUEUES_PER_RUN_MAX = 1_000;

    @Override
    public void run() {
        MetadataImage image = metadata.image();
        List<TopicId> orphans = new ArrayList<>(kept.get().stream()
                .flatMap(id -> QueueKeeper.queueOf(id).stream())
                .filter(queue -> !image.topicNames().containsKey(queue))
                .toList());
        if (orphans.isEmpty()) return;
        Collections.shuffle(orphans);
        List<TopicId> asked = List.copyOf(orphans.subList(0, Math.min(orphans.size(), QUEUES_PER_RUN_MAX)));
        controller
                .<DeletedTopics>ask(replyTo -> new FindDeletedTopics(asked, replyTo))
                .thenAccept(
                        deleted -> deleted.topics().forEach(queue -> keepers.ask(queue, new KeeperRequest.Forget())));
    }
}
