package akkord.sharding.event;

import akka.NotUsed;
import akka.japi.Pair;
import akka.stream.javadsl.Source;
import akkord.protocol.event.ClusterEvent;
import akkord.protocol.event.ClusterEvents;
import akkord.protocol.metrics.Reporter;
import java.time.Clock;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Writes each event as one line of the logger {@code akkord.cluster} and remembers it for watchers. */
public final class ClusterLog implements ClusterEvents {

    private static final Logger LOG = LoggerFactory.getLogger("akkord.cluster");

    private final int nodeId;
    private final Clock clock;
    private final EventRing ring;
    private final EventMetrics metrics = new EventMetrics();
    private volatile Consumer<ClusterEvent> shared = event -> {};

    /** @param rememberedMax the number of past events kept for new watchers */
    public ClusterLog(int nodeId, int rememberedMax, Clock clock) {
        this.nodeId = nodeId;
        this.clock = clock;
        this.ring = new EventRing(rememberedMax);
    }

    @Override
    public void tell(String kind, String message, Map<String, String> details) {
        shared.accept(tellHere(kind, message, details));
    }

    private ClusterEvent tellHere(String kind, String message, Map<String, String> details) {
        LOG.info(message);
        ClusterEvent event = new ClusterEvent(clock.millis(), nodeId, kind, message, details);
        metrics.count(event);
        ring.add(event);
        return event;
    }

    /** The metrics of the events that this node reported. */
    public Reporter metrics() {
        return metrics;
    }

    /** A view for events that every node observes itself. They are logged locally and not sent to other nodes. */
    public ClusterEvents seenByAll() {
        return new ClusterEvents() {
            @Override
            public void tell(String kind, String message, Map<String, String> details) {
                tellHere(kind, message, details);
            }

            @Override
            public Source<ClusterEvent, NotUsed> watch(int last) {
                return ClusterLog.this.watch(last);
            }
        };
    }

    /** Sets the consumer that forwards this node's events to the other nodes. It must not block. */
    void shareWith(Consumer<ClusterEvent> others) {
        shared = others;
    }

    /** Adds another node's event for watchers. It is not logged here, because that node has logged it. */
    void remember(ClusterEvent event) {
        ring.add(event);
    }

    @Override
    public Source<ClusterEvent, NotUsed> watch(int last) {
        // Take the position now, not when the stream starts, so that no event in between is missed.
        long first = ring.numberOfLatest(last);
        return Source.unfoldAsync(first, number -> ring.at(number)
                .thenApply(found -> Optional.of(Pair.create(found.number() + 1, found.event()))));
    }
}
