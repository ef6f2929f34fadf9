package akkord.actors.group.core.consumer;

import akkord.protocol.domain.TopicIdPartition;
import akkord.protocol.group.TopicIdPartitions;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The members of a consumer-protocol group, with their current and target assignments. The maps are allocated lazily,
 * because most of thousands of groups never have members.
 */
public final class ConsumerGroup {

    private Map<String, ConsumerMember> members = Map.of();
    private Map<String, String> idsByInstance = Map.of();
    private Map<TopicIdPartition, String> holders = Map.of();
    private Set<String> unsettled = Set.of();
    private boolean allocated;
    private ConsumerTarget target = ConsumerTarget.NONE;

    public void clear() {
        members = Map.of();
        idsByInstance = Map.of();
        holders = Map.of();
        unsettled = Set.of();
        allocated = false;
        target = ConsumerTarget.NONE;
    }

    private void allocate() {
        if (allocated) return;
        members = new LinkedHashMap<>();
        idsByInstance = new HashMap<>();
        holders = new HashMap<>();
        unsettled = new HashSet<>();
        allocated = true;
    }

    /** Adds or updates a member. */
    public void keep(ConsumerMember member) {
        allocate();
        ConsumerMember former = members.get(member.id());
        if (former != null) forget(former);
        members.put(member.id(), member);
        if (member.instanceId() != null) idsByInstance.put(member.instanceId(), member.id());
        for (TopicIdPartition each : TopicIdPartitions.each(member.held())) holders.put(each, member.id());
        updateSettled(member);
    }

    /** Replaces a static member by its new process, in the target assignment too. */
    public void replace(String formerId, ConsumerMember by) {
        remove(formerId);
        Map<String, List<TopicIdPartitions>> moved = new HashMap<>(target.members());
        List<TopicIdPartitions> place = moved.remove(formerId);
        if (place != null) moved.put(by.id(), place);
        target =
                new ConsumerTarget(target.epoch(), target.assignor(), target.metadataVersion(), target.topics(), moved);
        keep(by);
    }

    public void remove(String id) {
        ConsumerMember member = members.get(id);
        if (member == null) return;
        members.remove(id);
        forget(member);
    }

    private void forget(ConsumerMember member) {
        for (TopicIdPartition each : TopicIdPartitions.each(member.held())) holders.remove(each, member.id());
        if (member.instanceId() != null) idsByInstance.remove(member.instanceId(), member.id());
        unsettled.remove(member.id());
    }

    public void setTarget(ConsumerTarget newTarget) {
        target = newTarget;
        members.values().forEach(this::updateSettled);
    }

    private void updateSettled(ConsumerMember member) {
        // a new member is unsettled until a target includes it
        boolean settled = member.away()
                || (target.members().containsKey(member.id())
                        && member.epoch() == target.epoch()
                        && member.revoking().isEmpty()
                        && member.assigned().equals(target.of(member.id())));
        if (settled) unsettled.remove(member.id());
        else unsettled.add(member.id());
    }

    public void load(ConsumerSnapshot snapshot) {
        clear();
        target = snapshot.target();
        snapshot.members().forEach(this::keep);
    }

    public ConsumerSnapshot snapshot() {
        return new ConsumerSnapshot(List.copyOf(members.values()), target);
    }

    public @Nullable ConsumerMember find(String id) {
        return members.get(id);
    }

    public @Nullable ConsumerMember findInstance(@Nullable String instanceId) {
        String id = instanceId == null ? null : idsByInstance.get(instanceId);
        return id == null ? null : members.get(id);
    }

    /** Whether no other member may be reading the partition. */
    public boolean freeFor(String id, TopicIdPartition partition) {
        String holder = holders.get(partition);
        return holder == null || holder.equals(id);
    }

    public Collection<ConsumerMember> all() {
        return members.values();
    }

    /** A copy, so that the caller can remove members while iterating. */
    public List<ConsumerMember> list() {
        return new ArrayList<>(members.values());
    }

    public boolean isEmpty() {
        return members.isEmpty();
    }

    public int size() {
        return members.size();
    }

    /** Whether all members, except absent static ones, have reached their target assignment. */
    public boolean settled() {
        return unsettled.isEmpty();
    }

    /** Whether this member has reached its target assignment. */
    public boolean settled(String id) {
        return !unsettled.contains(id);
    }

    public ConsumerTarget target() {
        return target;
    }
}
