package akkord.actors.exchange.core;

import akkord.actors.exchange.core.TopologyEvent.FollowerJoined;
import akkord.actors.exchange.core.TopologyEvent.FollowerLeft;
import akkord.protocol.domain.ErrorCode;
import akkord.protocol.domain.RefusedException;
import akkord.protocol.exchange.Instance;
import akkord.protocol.exchange.Topology;
import akkord.protocol.exchange.TopologyChange;
import akkord.protocol.exchange.TopologyReply;
import akkord.protocol.exchange.TopologyRequest;
import akkord.protocol.exchange.TopologyRequest.Follow;
import akkord.protocol.exchange.TopologyRules;
import akkord.protocol.memory.core.NameReserve;
import akkord.protocol.memory.core.StateKind;
import akkord.protocol.metadata.MetadataImage;
import akkord.protocol.metadata.NodeImage;
import akkord.protocol.queue.QueueName;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The state machine of the topology's actor. A node routes with its copy only while it has a lease, and gets one only with the latest
 * changes. A change is confirmed when every node has acknowledged it or has lost its lease.
 *
 * <p>The shell passes a batch of inputs, calls {@link #decide}, persists the events, and then sends the replies. Not thread-safe.
 */
public final class TopologyCore {

    /** A lease lasts this many intervals between ticks. */
    public static final int LEASE_TICKS = 5;

    /** @param loggedMax how many changes are kept for nodes that lag, at least */
    public record Limits(long heapBytesMax, long leaseMillis, int loggedMax) {}

    public record Decision(List<TopologyEvent> events, List<Runnable> replies) {}

    private record Waiting(long sequence, Consumer<TopologyReply> to) {}

    private record Poll(Follow request, Consumer<TopologyReply> to) {}

    /** Only {@link #joined} is persisted. A new actor starts each lease afresh. */
    private static final class Follower {
        final FollowerJoined joined;
        long sequence = ChangeLog.BEHIND;
        int silentTicks;

        Follower(FollowerJoined joined) {
            this.joined = joined;
        }
    }

    private final Limits limits;
    private final NameReserve reserve = new NameReserve();
    private long budgetBytes = Long.MAX_VALUE;
    private final LongSupplier logIds;
    private final Topology topology = new Topology(new Topology.Listener() {});
    private final Map<String, Follower> followers = new LinkedHashMap<>();
    private final Deque<Waiting> unconfirmed = new ArrayDeque<>();
    private final List<Poll> polls = new ArrayList<>();
    private final List<TopologyEvent> events = new ArrayList<>();
    private final List<Runnable> replies = new ArrayList<>();
    private @Nullable ChangeLog log;
    private boolean hasTicked;
    private long sweptImageVersion = -1;

    /** @param logIds never repeats a number, also across actors, and never gives 0 */
    public TopologyCore(Limits limits, LongSupplier logIds) {
        this.limits = limits;
        this.logIds = logIds;
    }

    public void load(TopologySnapshot snapshot) {
        snapshot.topology().forEach(topology::apply);
        snapshot.followers().forEach(this::replay);
    }

    /** Applies a persisted event to a new core, oldest first. */
    public void replay(TopologyEvent event) {
        if (event instanceof TopologyEvent.Changed changed) topology.apply(changed.change());
        else if (event instanceof FollowerJoined joined) followers.put(joined.process(), new Follower(joined));
        else if (event instanceof FollowerLeft left) followers.remove(left.process());
    }

    public TopologySnapshot snapshot() {
        return new TopologySnapshot(
                topology.asChanges(),
                followers.values().stream().map(follower -> follower.joined).toList());
    }

    public void handle(TopologyRequest request, Consumer<TopologyReply> to) {
        if (request instanceof Follow follow) onFollow(follow, to);
        else if (request instanceof TopologyRequest.Change change) onChange(change.change(), to);
        else if (request instanceof TopologyRequest.Leave leave) {
            polls.removeIf(poll -> poll.request.process().equals(leave.process()));
            if (followers.containsKey(leave.process())) emit(new FollowerLeft(leave.process()));
            reply(to, new TopologyReply.Done());
        }
    }

    /**
     * Ends leases, and removes the bindings of deleted queues and topics. Counting ticks, and not time, keeps a paused actor from blaming
     * the nodes. Call it at least a {@link #LEASE_TICKS}th of the lease after the previous decision that followed a tick, or after the
     * first decision, was persisted.
     */
    public void tick(MetadataImage image) {
        hasTicked = true;
        for (Follower follower : List.copyOf(followers.values()))
            if (++follower.silentTicks > LEASE_TICKS || hasRestarted(follower.joined, image))
                emit(new FollowerLeft(follower.joined.process()));
        if (image.version() == sweptImageVersion || image.version() < topology.imageVersion()) return;
        sweptImageVersion = image.version();
        for (Instance instance : List.copyOf(topology.instances()))
            if (!instance.existsIn(image)) onChange(new TopologyChange.RemoveInstance(instance), unused -> {});
    }

    /** Ends a batch of inputs. */
    public Decision decide() {
        if (log().isLongerThan(limits.loggedMax())) log = new ChangeLog(logIds.getAsLong(), topology, log().sequence());
        for (Iterator<Poll> open = polls.iterator(); open.hasNext(); ) {
            Poll poll = open.next();
            boolean canWait = poll.request.waits()
                    && followers.containsKey(poll.request.process())
                    && log().sequenceOf(poll.request) == log().sequence();
            if (canWait && !hasTicked) continue;
            open.remove();
            answer(poll);
        }
        hasTicked = false;
        long everywhere = followers.values().stream()
                .mapToLong(follower -> follower.sequence)
                .min()
                .orElse(Long.MAX_VALUE);
        while (!unconfirmed.isEmpty() && unconfirmed.element().sequence <= everywhere)
            reply(unconfirmed.remove().to, new TopologyReply.Done());
        Decision decision = new Decision(List.copyOf(events), List.copyOf(replies));
        events.clear();
        replies.clear();
        return decision;
    }

    private void onFollow(Follow request, Consumer<TopologyReply> to) {
        Follower follower = followers.get(request.process());
        if (follower != null) {
            follower.silentTicks = 0;
            follower.sequence = Math.max(follower.sequence, log().sequenceOf(request));
        }
        polls.add(new Poll(request, to));
    }

    /** A change that was already made waits too, because it may be a repeated request whose first reply is still waiting. */
    private void onChange(TopologyChange change, Consumer<TopologyReply> to) {
        ChangeLog changes = log();
        try {
            TopologyRules.checkForm(change);
            if (TopologyRules.changes(topology, change)) {
                if (TopologyRules.adds(change)) checkRoom(change);
                emit(new TopologyEvent.Changed(change));
                changes.add(change);
                sweptImageVersion = -1;
            }
            unconfirmed.add(new Waiting(changes.sequence(), to));
        } catch (RefusedException refused) {
            reply(to, new TopologyReply.Refused(refused.refusal()));
        }
    }

    public long heapBytes() {
        return topology.heapBytes();
    }

    /** Sets how large the node's state budget lets {@link #heapBytes} become. */
    public void setBudget(long bytes) {
        budgetBytes = bytes;
    }

    private void checkRoom(TopologyChange change) {
        long bytesMax = Math.min(limits.heapBytesMax(), budgetBytes);
        if (reserve.admits(
                nameOf(change),
                Topology.heapBytes(change),
                bytesMax - topology.heapBytes(),
                NameReserve.beyond(bytesMax))) return;
        if (bytesMax == limits.heapBytesMax())
            throw new RefusedException(
                    ErrorCode.POLICY_VIOLATION,
                    "exchanges and bindings take " + topology.heapBytes()
                            + " bytes on each node, which is the limit (akkord.exchanges.heap-size-max)");
        throw new RefusedException(StateKind.EXCHANGES.refusal());
    }

    private static String nameOf(TopologyChange change) {
        if (change instanceof TopologyChange.Bind bind)
            return QueueName.in(
                    bind.link().host(), bind.link().binding().destination().name());
        if (change instanceof TopologyChange.AddExchange add)
            return QueueName.in(add.host(), add.exchange().name());
        if (change instanceof TopologyChange.DescribeHost described) return described.host();
        return change instanceof TopologyChange.AddHost add ? add.host() : "";
    }

    private void answer(Poll poll) {
        Follow request = poll.request;
        String oldest = followers.keySet().stream().findFirst().orElse(request.process());
        TopologyReply.Changes changes = log().next(request, limits.leaseMillis(), oldest.equals(request.process()));
        if (changes.leaseMillis() > 0 && !followers.containsKey(request.process()))
            emit(new FollowerJoined(request.process(), request.node(), request.imageVersion()));
        reply(poll.to, changes);
    }

    private static boolean hasRestarted(FollowerJoined follower, MetadataImage image) {
        NodeImage node = image.nodes().get(follower.node());
        return image.version() >= follower.imageVersion()
                && node != null
                && !node.incarnation().equals(follower.process());
    }

    private ChangeLog log() {
        if (log == null) {
            events.add(new TopologyEvent.Started());
            log = new ChangeLog(logIds.getAsLong(), topology, 0);
        }
        return log;
    }

    private void emit(TopologyEvent event) {
        events.add(event);
        replay(event);
    }

    private void reply(Consumer<TopologyReply> to, TopologyReply reply) {
        replies.add(() -> to.accept(reply));
    }
}
