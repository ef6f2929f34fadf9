package akkord.actors.group.core.streams;

import akkord.protocol.group.GroupPhase;
import akkord.protocol.group.streams.TaskId;
import akkord.protocol.group.streams.Tasks;
import akkord.protocol.group.streams.Topology;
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
 * The topology and members of a streams group, with their current and target tasks. The maps are allocated lazily,
 * because most groups are not streams groups.
 */
public final class StreamsGroup {

    /** A task's state in one process, which at most one thread may use. */
    private record Copy(String process, TaskId task) {}

    private Map<String, StreamsMember> members = Map.of();
    private Map<String, String> idsByInstance = Map.of();
    private Map<TaskId, String> workers = Map.of();
    private Map<Copy, String> copies = Map.of();
    private Set<String> unsettled = Set.of();
    private boolean allocated;
    private @Nullable Topology topology;
    private StreamsTarget target = StreamsTarget.NONE;
    private int revision;
    private int endpointsRevision;
    private @Nullable String endedBy;

    /** A cache; null after a change of topology or target. */
    private @Nullable TaskTopics topics;

    public void clear() {
        topics = null;
        members = Map.of();
        idsByInstance = Map.of();
        workers = Map.of();
        copies = Map.of();
        unsettled = Set.of();
        allocated = false;
        topology = null;
        target = StreamsTarget.NONE;
        revision = 0;
        endpointsRevision = 0;
        endedBy = null;
    }

    private void allocate() {
        if (allocated) return;
        members = new LinkedHashMap<>();
        idsByInstance = new HashMap<>();
        workers = new HashMap<>();
        copies = new HashMap<>();
        unsettled = new HashSet<>();
        allocated = true;
    }

    /** Adds or updates a member. */
    public void keep(StreamsMember member) {
        allocate();
        StreamsMember former = members.get(member.id());
        if (former != null) forget(former);
        revision++;
        boolean told = former != null && former.profile().endpoint() != null;
        if (told || member.profile().endpoint() != null) endpointsRevision = revision;
        add(member);
        if (member.away()) forgetEndOnceAllAreGone();
    }

    /**
     * Clears the shutdown request once all members have stopped. Absent static members count as stopped, and must run
     * when they return.
     */
    private void forgetEndOnceAllAreGone() {
        if (endedBy != null && members.values().stream().allMatch(StreamsMember::away)) endedBy = null;
    }

    private void add(StreamsMember member) {
        members.put(member.id(), member);
        if (member.instanceId() != null) idsByInstance.put(member.instanceId(), member.id());
        for (TaskId task : member.activeHeld()) workers.put(task, member.id());
        for (TaskId task : member.held()) copies.put(new Copy(member.profile().processId(), task), member.id());
        updateSettled(member);
    }

    /** Replaces a static member by its new process, in the target assignment too. */
    public void replace(String formerId, StreamsMember by) {
        remove(formerId);
        Map<String, Tasks> moved = new HashMap<>(target.members());
        Tasks place = moved.remove(formerId);
        if (place != null) moved.put(by.id(), place);
        target = target.withMembers(moved);
        keep(by);
    }

    public void remove(String id) {
        StreamsMember member = members.get(id);
        if (member == null) return;
        members.remove(id);
        forget(member);
        revision++;
        if (member.profile().endpoint() != null) endpointsRevision = revision;
        forgetEndOnceAllAreGone();
    }

    private void forget(StreamsMember member) {
        for (TaskId task : member.activeHeld()) workers.remove(task, member.id());
        for (TaskId task : member.held())
            copies.remove(new Copy(member.profile().processId(), task), member.id());
        if (member.instanceId() != null) idsByInstance.remove(member.instanceId(), member.id());
        unsettled.remove(member.id());
    }

    public void setTarget(StreamsTarget newTarget) {
        allocate();
        target = newTarget;
        topics = null;
        members.values().forEach(this::updateSettled);
    }

    private void updateSettled(StreamsMember member) {
        boolean settled = member.away()
                || (target.members().containsKey(member.id())
                        && member.epoch() == target.epoch()
                        && member.leaving().isEmpty()
                        && member.assigned().equals(target.of(member.id())));
        if (settled) unsettled.remove(member.id());
        else unsettled.add(member.id());
    }

    public void setTopology(Topology newTopology) {
        topology = newTopology;
        topics = null;
    }

    public void endAll(String memberId) {
        endedBy = memberId;
    }

    public void load(StreamsSnapshot snapshot) {
        clear();
        allocate();
        target = snapshot.target();
        topology = snapshot.topology();
        snapshot.members().forEach(this::add);
        revision = snapshot.revision();
        endpointsRevision = revision;
        endedBy = snapshot.endedBy();
    }

    public StreamsSnapshot snapshot() {
        return new StreamsSnapshot(topology, List.copyOf(members.values()), target, revision, endedBy);
    }

    public @Nullable StreamsMember find(String id) {
        return members.get(id);
    }

    public @Nullable StreamsMember findInstance(@Nullable String instanceId) {
        String id = instanceId == null ? null : idsByInstance.get(instanceId);
        return id == null ? null : members.get(id);
    }

    /**
     * Whether the member can take the task without waiting for another member to release it.
     *
     * @param active true for an active task, false for a standby or warm-up task
     */
    boolean freeFor(StreamsMember member, TaskId task, boolean active) {
        String copy = copies.get(new Copy(member.profile().processId(), task));
        if (copy != null && !copy.equals(member.id())) return false;
        String worker = active ? workers.get(task) : null;
        return worker == null || worker.equals(member.id());
    }

    public Collection<StreamsMember> all() {
        return members.values();
    }

    /** A copy, so that the caller can remove members while iterating. */
    public List<StreamsMember> list() {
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

    /** The phase of a non-empty group. */
    public GroupPhase phase() {
        if (target.problem() != null) return GroupPhase.NOT_READY;
        boolean waits =
                members.keySet().stream().anyMatch(id -> !target.members().containsKey(id));
        if (waits) return GroupPhase.ASSIGNING;
        return settled() ? GroupPhase.STABLE : GroupPhase.RECONCILING;
    }

    /** Whether this member has reached its target assignment. */
    boolean settled(String id) {
        return !unsettled.contains(id);
    }

    public StreamsTarget target() {
        return target;
    }

    /** Null until a member has sent the topology. */
    public @Nullable Topology topology() {
        return topology;
    }

    /** The input partitions of the tasks, as of the current target. */
    public TaskTopics topics() {
        TaskTopics derived = topics;
        if (derived == null) topics = derived = new TaskTopics(topology, target.topics());
        return derived;
    }

    /** Increases with every change that members must receive. */
    public int revision() {
        return revision;
    }

    /** The revision of the last change to the endpoints for interactive queries. */
    public int endpointsRevision() {
        return endpointsRevision;
    }

    /**
     * The member that requested the application's shutdown, or null. Cleared when the last member has left, even
     * temporarily.
     */
    public @Nullable String endedBy() {
        return endedBy;
    }
}
