package akkord.sharding.metadata;

import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Behaviors;
import akka.actor.typed.javadsl.TimerScheduler;
import akkord.protocol.controller.ControllerCommand;
import akkord.protocol.controller.MetadataUpdate;
import akkord.protocol.controller.UpdatePacking;
import akkord.protocol.controller.UpdateParts;
import akkord.protocol.memory.NodeMemory;
import akkord.protocol.metadata.MetadataImage;
import akkord.protocol.time.Backoff;
import java.time.Duration;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Feeds the {@link ImageCache}: subscribes to the current controller, applies its updates in order, and requests the
 * whole image again if an update is missing.
 */
public final class MetadataFeed {

    /** The actor's messages. */
    public sealed interface Command {}

    /** Makes the feed subscribe to this controller. */
    public record ControllerFound(ActorRef<ControllerCommand> controller) implements Command {}

    /** The controller's image has at least this version. */
    public record VersionAnnounced(long version) implements Command {}

    private record Updated(MetadataUpdate update) implements Command {}

    private enum Tick implements Command {
        SUBSCRIBE
    }

    /** Applies an update to an image; empty when one in between is missing. */
    public interface Applier extends BiFunction<MetadataImage, MetadataUpdate, Optional<MetadataImage>> {}

    private static final int PAUSE_FACTOR_MAX = 16;

    private final ActorContext<Command> context;
    private final TimerScheduler<Command> timers;
    private final int nodeId;
    private final ImageCache cache;
    private final Applier applier;
    private final Consumer<MetadataImage> listener;
    private final Duration subscribeRetry;
    private final ActorRef<MetadataUpdate> updates;
    private final UpdateParts parts = new UpdateParts();
    private final UpdatePacking packing;
    private @Nullable ActorRef<ControllerCommand> controller;
    /**
     * The delay before the next subscription retry. It doubles each time, because the whole image may be slow to
     * arrive.
     */
    private Duration pause;

    private long announcedVersion;

    private MetadataFeed(
            ActorContext<Command> context,
            TimerScheduler<Command> timers,
            int nodeId,
            ImageCache cache,
            Applier applier,
            Consumer<MetadataImage> listener,
            Duration subscribeRetry) {
        this.context = context;
        this.timers = timers;
        this.nodeId = nodeId;
        this.cache = cache;
        this.applier = applier;
        this.listener = listener;
        this.subscribeRetry = subscribeRetry;
        this.pause = subscribeRetry;
        this.packing = new UpdatePacking(context.getSystem());
        this.updates = context.messageAdapter(MetadataUpdate.class, Updated::new);
    }

    /**
     * @param listener called with every new image after it is in the cache
     * @param subscribeRetry how long to wait for the whole image before retrying; doubles with each retry
     */
    public static Behavior<Command> create(
            int nodeId, ImageCache cache, Applier applier, Consumer<MetadataImage> listener, Duration subscribeRetry) {
        return Behaviors.setup(context -> Behaviors.withTimers(timers -> {
            MetadataFeed feed = new MetadataFeed(context, timers, nodeId, cache, applier, listener, subscribeRetry);
            return Behaviors.receive(Command.class)
                    .onMessage(ControllerFound.class, found -> feed.onFound(found.controller()))
                    .onMessage(VersionAnnounced.class, told -> feed.onVersion(told.version()))
                    .onMessage(Updated.class, updated -> feed.onUpdate(updated.update()))
                    .onMessageEquals(Tick.SUBSCRIBE, feed::subscribe)
                    .build();
        }));
    }

    private Behavior<Command> onFound(ActorRef<ControllerCommand> found) {
        controller = found;
        pause = subscribeRetry;
        return subscribe();
    }

    /** An update may be in transit, so it counts as lost only if it is still missing at the next announcement. */
    private Behavior<Command> onVersion(long version) {
        boolean missing = cache.image().version() < announcedVersion;
        announcedVersion = version;
        return missing ? subscribeOnce() : Behaviors.same();
    }

    /** Subscribes unless a response is pending, because each response may be large. */
    private Behavior<Command> subscribeOnce() {
        return timers.isTimerActive(Tick.SUBSCRIBE) ? Behaviors.same() : subscribe();
    }

    private Behavior<Command> subscribe() {
        long stateBytesMax = NodeMemory.state(context.getSystem()).limits().bytesMax();
        if (controller != null) controller.tell(new ControllerCommand.Subscribe(nodeId, updates, stateBytesMax));
        timers.startSingleTimer(Tick.SUBSCRIBE, pause);
        pause = Backoff.of(subscribeRetry, subscribeRetry.multipliedBy(PAUSE_FACTOR_MAX))
                .after(pause);
        return Behaviors.same();
    }

    private Behavior<Command> onPart(MetadataUpdate.Part part) {
        MetadataUpdate update = parts.join(part);
        if (update != null) return onUpdate(update);
        // the update is still arriving: postpone the retry, which would only send it again
        if (timers.isTimerActive(Tick.SUBSCRIBE)) timers.startSingleTimer(Tick.SUBSCRIBE, pause);
        return Behaviors.same();
    }

    private Behavior<Command> onUpdate(MetadataUpdate update) {
        if (update instanceof MetadataUpdate.Packed packed) return onPart(packing.unpack(packed));
        if (update instanceof MetadataUpdate.Part part) return onPart(part);
        Optional<MetadataImage> next = applier.apply(cache.image(), update);
        if (next.isEmpty()) return subscribeOnce();
        MetadataImage image = next.get();
        boolean news = image != cache.image();
        // a late or duplicate update does not answer the subscription, so the retry stays scheduled
        boolean answer =
                update instanceof MetadataUpdate.Whole whole && whole.image().version() >= image.version();
        if (news || answer) {
            timers.cancel(Tick.SUBSCRIBE);
            pause = subscribeRetry;
        }
        if (!news) return Behaviors.same();
        cache.publish(image);
        tellListener(image);
        return Behaviors.same();
    }

    /** A listener's exception must not stop the feed, or the node would keep running on stale metadata. */
    private void tellListener(MetadataImage image) {
        try {
            listener.accept(image);
        } catch (RuntimeException mistake) {
            context.getLog().error("a listener failed to apply version {} of the metadata", image.version(), mistake);
        }
    }
}
