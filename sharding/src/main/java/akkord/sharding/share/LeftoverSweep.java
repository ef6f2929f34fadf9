package akkord.sharding.share;

import akka.actor.typed.ActorRef;
import akkord.actors.group.GroupCoordinator;
import akkord.actors.share.ShareKeeper;
import akkord.protocol.group.GroupAccess;
import akkord.protocol.group.GroupCommand;
import akkord.protocol.group.TopicIdPartitions;
import akkord.protocol.metadata.MetadataImage;
import akkord.protocol.share.ShareAccess;
import akkord.protocol.share.ShareCommand;
import akkord.protocol.share.ShareKey;
import akkord.protocol.share.ShareOffsets;
import akkord.protocol.share.ShareReply;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Cleans up orphaned group state. Deleting a group removes it from its directory and from the journal, but the node may
 * die in between, and older versions left the journal's data. A group known to only one of the two is woken, and then
 * re-registers or deletes the remains. Handles a limited number per run; thread-safe.
 */
public final class LeftoverSweep {

    private final Supplier<Set<String>> kept;
    private final GroupAccess groups;
    private final ShareAccess shares;
    private final Supplier<MetadataImage> metadata;
    private final ActorRef<ShareReply.Forgotten> ignoreReplies;
    private final LongSupplier clock;
    private final int wokenMax;

    /**
     * @param kept the persistence ids that have data in the journal, as far as this node knows; empty if unknown
     * @param ignoreReplies receives the confirmations of deleted state
     * @param wokenMax the limit of groups per run, and also of keepers
     */
    public LeftoverSweep(
            Supplier<Set<String>> kept,
            GroupAccess groups,
            ShareAccess shares,
            Supplier<MetadataImage> metadata,
            ActorRef<ShareReply.Forgotten> ignoreReplies,
            LongSupplier clock,
            int wokenMax) {
        this.kept = kept;
        this.groups = groups;
        this.shares = shares;
        this.metadata = metadata;
        this.ignoreReplies = ignoreReplies;
        this.clock = clock;
        this.wokenMax = wokenMax;
    }

    /**
     * @param listed the groups that one directory lists
     * @param isInDirectory whether a group belongs to that directory
     */
    public void run(Set<String> listed, Predicate<String> isInDirectory) {
        Set<String> ids = kept.get();
        if (ids.isEmpty()) return;
        Set<String> differing = new HashSet<>(listed);
        ids.stream()
                .map(GroupCoordinator::groupOf)
                .filter(group -> group != null && isInDirectory.test(group))
                .forEach(group -> {
                    if (!differing.remove(group)) differing.add(group);
                });
        sample(differing).forEach(group -> groups.tell(group, new GroupCommand.Sweep(clock.getAsLong())));
        MetadataImage image = metadata.get();
        sample(ids.stream()
                        .map(ShareKeeper::keyOf)
                        .filter(share -> share != null && isInDirectory.test(share.group()))
                        .filter(share -> !listed.contains(share.group())
                                || !image.topicNames()
                                        .containsKey(share.partition().topic()))
                        .toList())
                .forEach(this::forgetUnlessKnown);
    }

    /** Picks at random, so that entities that cannot be woken do not block the rest. */
    private <T> List<T> sample(Collection<T> all) {
        List<T> shuffled = new ArrayList<>(all);
        Collections.shuffle(shuffled);
        return shuffled.subList(0, Math.min(wokenMax, shuffled.size()));
    }

    /** Asks the group before deleting the state, because this node's view of groups and topics may be stale. */
    private void forgetUnlessKnown(ShareKey share) {
        new ShareOffsets(() -> groups, () -> shares).shares(share.group()).thenAccept(known -> {
            boolean isKnown = TopicIdPartitions.each(known.partitions()).contains(share.partition());
            if (!isKnown) shares.tell(share, new ShareCommand.Forget(ignoreReplies));
        });
    }
}
