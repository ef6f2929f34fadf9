package akkord.actors.group.core.share;

import akkord.actors.group.core.consumer.ConsumerTarget;
import akkord.actors.group.core.consumer.SubscribedTopic;
import akkord.protocol.domain.TopicId;
import akkord.protocol.domain.TopicIdPartition;
import akkord.protocol.group.TopicIdPartitions;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The members of a share group, their target assignment, and the partitions with state: all that were ever assigned.
 * The collections are allocated lazily, because most groups are not share groups.
 */
public final class ShareGroup {

    private Map<String, ShareMember> members = Map.of();
    private SortedSet<TopicIdPartition> kept = Collections.emptySortedSet();

    /** The subset of {@link #kept} that was added to a known topic, or belongs to a known topic that was recreated. */
    private SortedSet<TopicIdPartition> later = Collections.emptySortedSet();

    /** The last known id of each subscribed topic, to detect that a topic was deleted and recreated. */
    private Map<String, TopicId> read = Map.of();

    private boolean allocated;
    private ConsumerTarget target = ConsumerTarget.NONE;
    private long keptVersion;

    public void clear() {
        members = Map.of();
        kept = Collections.emptySortedSet();
        later = Collections.emptySortedSet();
        read = Map.of();
        allocated = false;
        target = ConsumerTarget.NONE;
        keptVersion = 0;
    }

    private void allocate() {
        if (allocated) return;
        members = new LinkedHashMap<>();
        kept = new TreeSet<>();
        later = new TreeSet<>();
        read = new HashMap<>();
        allocated = true;
    }

    /** Adds or updates a member. */
    public void keep(ShareMember member) {
        allocate();
        members.put(member.id(), member);
    }

    public void remove(String id) {
        if (members.containsKey(id)) members.remove(id);
    }

    public void setTarget(ConsumerTarget newTarget) {
        allocate();
        target = newTarget;
        read.keySet()
                .retainAll(members.values().stream()
                        .flatMap(member -> member.profile().topics().stream())
                        .collect(Collectors.toSet()));
        for (SubscribedTopic topic : newTarget.topics()) {
            TopicId before = read.put(topic.name(), topic.id());
            boolean isMadeAnew = before != null && !before.equals(topic.id());
            boolean known = isMadeAnew || knows(topic.id());
            for (int partition = 0; partition < topic.partitions(); partition++) {
                TopicIdPartition each = new TopicIdPartition(topic.id(), partition);
                if (kept.add(each) && known) later.add(each);
            }
        }
        keptVersion = Math.max(keptVersion, newTarget.metadataVersion());
    }

    private boolean knows(TopicId topic) {
        SortedSet<TopicIdPartition> from = kept.tailSet(new TopicIdPartition(topic, 0));
        return !from.isEmpty() && from.first().topic().equals(topic);
    }

    /** Whether the partition was added after the group first knew its topic, even if no target includes it yet. */
    public boolean isLater(TopicIdPartition partition) {
        return later.contains(partition) || (!kept.contains(partition) && knows(partition.topic()));
    }

    /** Records that these partitions have state. */
    public void keepShares(Collection<TopicIdPartitions> partitions, long metadataVersion) {
        allocate();
        kept.addAll(TopicIdPartitions.each(partitions));
        keptVersion = Math.max(keptVersion, metadataVersion);
    }

    /** Records that these topics no longer have state. */
    public void dropShares(Collection<TopicId> topics) {
        allocate();
        kept.removeIf(each -> topics.contains(each.topic()));
        later.removeIf(each -> topics.contains(each.topic()));
    }

    public void load(ShareSnapshot snapshot) {
        clear();
        snapshot.members().forEach(this::keep);
        target = snapshot.target();
        keepShares(snapshot.kept(), snapshot.keptVersion());
        target.topics().forEach(topic -> read.put(topic.name(), topic.id()));
        later.addAll(TopicIdPartitions.each(snapshot.later()));
    }

    public ShareSnapshot snapshot() {
        return new ShareSnapshot(
                List.copyOf(members.values()), target, kept(), keptVersion, TopicIdPartitions.of(later));
    }

    public @Nullable ShareMember find(String id) {
        return members.get(id);
    }

    public Collection<ShareMember> all() {
        return members.values();
    }

    /** A copy, so that the caller can remove members while iterating. */
    public List<ShareMember> list() {
        return new ArrayList<>(members.values());
    }

    public boolean isEmpty() {
        return members.isEmpty();
    }

    public int size() {
        return members.size();
    }

    /** Whether all members have received the current target assignment. */
    public boolean settled() {
        return members.values().stream().allMatch(member -> member.epoch() == target.epoch());
    }

    public ConsumerTarget target() {
        return target;
    }

    public List<TopicIdPartitions> kept() {
        return TopicIdPartitions.of(kept);
    }

    /** The version of a metadata image that contained all kept partitions. */
    public long keptVersion() {
        return keptVersion;
    }
}
