package akkord.protocol.exchange;

import java.util.function.Function;
import java.util.function.Supplier;

/**
 * A node's side of the protocol that keeps its copy of the topology. While the copy has a lease, no change that it lacks has been
 * confirmed. One request at a time; times are monotonic. Not thread-safe.
 *
 * @param <T> a topology with the node's indexes
 */
public final class CopyCore<T> {

    /** The copy to route with, until the end of its lease. */
    public record View<T>(T copy, long leaseEndMillis) {}

    private final Supplier<T> empty;
    private final Function<T, Topology> topologyOf;
    private View<T> view;

    /** Gets the changes. After the controller has begun a new log it is not the view's copy, until it has caught up. */
    private T newest;

    private long log;
    private int position;

    public CopyCore(Supplier<T> empty, Function<T, Topology> topologyOf) {
        this.empty = empty;
        this.topologyOf = topologyOf;
        newest = empty.get();
        view = new View<>(newest, Long.MIN_VALUE);
    }

    public View<T> view() {
        return view;
    }

    public TopologyRequest nextRequest(int node, String process, long imageVersion, long nowMillis) {
        return new TopologyRequest.Follow(
                node, process, imageVersion, log, position, newest != view.copy, nowMillis < view.leaseEndMillis);
    }

    /** Applies the changes, and returns the version of the image that has the queues which they name. */
    public long apply(TopologyReply.Changes reply) {
        if (reply.log() != log) newest = empty.get();
        // If a change throws, the next request begins a new copy.
        log = 0;
        reply.changes().forEach(topologyOf.apply(newest)::apply);
        log = reply.log();
        position = reply.next();
        return topologyOf.apply(newest).imageVersion();
    }

    /** Takes the lease of an applied reply. It counts from the request, because the reply may have been under way for long. */
    public View<T> renew(TopologyReply.Changes reply, long sentMillis) {
        if (reply.leaseMillis() > 0) view = new View<>(newest, sentMillis + reply.leaseMillis());
        return view;
    }
}
