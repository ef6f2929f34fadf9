package akkord.actors.tier;

import akkord.persistence.tier.TierKey;
import akkord.protocol.controller.ControllerCommand;
import akkord.protocol.domain.TopicId;
import akkord.protocol.metadata.MetadataImage;
import com.google.common.collect.Lists;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Removes the objects and catalogs of topics that were deleted or are no longer tiered. It compares the store with the metadata,
 * so a crash loses no deletion. It touches only this cluster's folder, and only topics that the controller knows to be deleted.
 * One thread at a time; blocks.
 */
final class DeletedTiers {

    private static final int ASKED_AT_ONCE = 1_000;

    private final TierContext context;
    private final ClaimCheck claim;

    /** Found by the previous run. Deleting only those gives their leaders time to stop, and operators a moment for regret. */
    private Set<TierKey> foundBefore = Set.of();

    DeletedTiers(TierContext context, ClaimCheck claim) {
        this.context = context;
        this.claim = claim;
    }

    void run() throws IOException {
        String cluster = context.metadata().image().clusterId();
        forgetCatalogs(cluster);
        List<TierKey> stored = new ArrayList<>();
        for (String name : context.store().folders(cluster + "/")) {
            TierKey key = TierKey.ofTopicFolder(cluster, name);
            if (key != null) stored.add(key);
        }
        Set<TierKey> found = obsolete(stored);
        for (TierKey key : found)
            if (foundBefore.contains(key) && claim.allowsChanges())
                context.store().list(key.topicFolder(), context.store()::delete);
        foundBefore = found;
    }

    private void forgetCatalogs(String cluster) {
        Map<String, TierKey> catalogs = new HashMap<>();
        for (String id : context.catalogs().stored()) {
            TierKey key = TierKey.ofCatalogId(cluster, id);
            if (key != null) catalogs.put(id, key);
        }
        Set<TierKey> obsolete = obsolete(new HashSet<>(catalogs.values()));
        catalogs.forEach((id, key) -> {
            if (obsolete.contains(key))
                context.catalogs()
                        .require(id, CatalogCommand.Forget::new)
                        .toCompletableFuture()
                        .join();
        });
    }

    /** This node's image may be behind, so a topic or generation that it lacks may be new. */
    private Set<TierKey> obsolete(Collection<TierKey> keys) {
        MetadataImage image = context.metadata().image();
        Set<TopicId> deleted = deleted(keys.stream()
                .map(TierKey::topic)
                .filter(id -> image.topic(id).isEmpty())
                .distinct()
                .toList());
        return keys.stream()
                .filter(key -> image.topic(key.topic())
                        .map(topic -> topic.tierGeneration() > key.generation()
                                || (topic.tierGeneration() == key.generation() && !topic.isTiered()))
                        .orElse(deleted.contains(key.topic())))
                .collect(Collectors.toSet());
    }

    private Set<TopicId> deleted(List<TopicId> unknown) {
        Set<TopicId> deleted = new HashSet<>();
        for (List<TopicId> some : Lists.partition(unknown, ASKED_AT_ONCE))
            deleted.addAll(context.controller()
                    .<ControllerCommand.DeletedTopics>ask(
                            replyTo -> new ControllerCommand.FindDeletedTopics(List.copyOf(some), replyTo))
                    .toCompletableFuture()
                    .join()
                    .topics());
        return deleted;
    }
}
