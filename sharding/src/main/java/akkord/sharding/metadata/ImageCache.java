package akkord.sharding.metadata;

import akkord.protocol.domain.ErrorCode;
import akkord.protocol.domain.RefusedException;
import akkord.protocol.metadata.MetadataCache;
import akkord.protocol.metadata.MetadataImage;
import java.time.Duration;
import java.util.Collection;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Holds the metadata image in a volatile field, and tests the conditions of all waiters against each new image. */
public final class ImageCache implements MetadataCache {

    private final int waitingMax;
    private final Set<Waiter> waiting = ConcurrentHashMap.newKeySet();
    private volatile MetadataImage image = MetadataImage.EMPTY;
    private volatile @Nullable ServingCheck otherNodes;
    private volatile @Nullable ImageLease lease;

    /** @param waitingMax the limit of concurrent waiters; further ones are refused */
    public ImageCache(int waitingMax) {
        this.waitingMax = waitingMax;
    }

    @Override
    public MetadataImage image() {
        return image;
    }

    @Override
    public CompletionStage<MetadataImage> await(Predicate<MetadataImage> condition, Duration atMost) {
        MetadataImage now = image;
        if (condition.test(now)) return CompletableFuture.completedFuture(now);
        if (waiting.size() >= waitingMax)
            return CompletableFuture.failedFuture(new RefusedException(
                    ErrorCode.REQUEST_TIMED_OUT,
                    "too many requests wait for a change of the cluster's metadata (" + waitingMax + "); try again"));
        Waiter waiter = new Waiter(condition, new CompletableFuture<>());
        waiting.add(waiter);
        // test again: an image published between the first test and the add has missed this waiter
        waiter.offer(image);
        return waiter.result
                .orTimeout(atMost.toMillis(), TimeUnit.MILLISECONDS)
                .whenComplete((found, timeout) -> waiting.remove(waiter));
    }

    /** Runs the action, which must not block, when an image first meets the condition. */
    public void once(Predicate<MetadataImage> condition, Runnable action) {
        Waiter waiter = new Waiter(condition, new CompletableFuture<>());
        waiter.result.thenRun(() -> waiting.remove(waiter)).thenRun(action);
        waiting.add(waiter);
        waiter.offer(image);
    }

    /** Runs the action, which must not block, for each image in which the part has changed, before the next image is published. */
    public void whenChanged(Function<MetadataImage, ?> part, Runnable action) {
        Object known = part.apply(image);
        once(next -> !known.equals(part.apply(next)), () -> {
            whenChanged(part, action);
            action.run();
        });
    }

    /** Set once, when the node has an actor system. */
    public void useServingCheck(ServingCheck check) {
        otherNodes = check;
    }

    @Override
    public CompletionStage<Void> awaitServingEverywhere(long version, Collection<String> topics, Duration atMost) {
        ServingCheck check = otherNodes;
        return check == null ? CompletableFuture.completedFuture(null) : check.await(version, topics, atMost);
    }

    /** Set once, when the node has joined. */
    public void useLease(ImageLease own) {
        lease = own;
    }

    @Override
    public boolean isConfirmed() {
        ImageLease own = lease;
        return own == null || own.holds();
    }

    @Override
    public CompletionStage<Void> spreadOrAwaitExpiry() {
        ServingCheck check = otherNodes;
        ImageLease own = lease;
        long version = image.version();
        return check == null || own == null
                ? spread()
                : spread().thenCompose(spread -> check.awaitVersionOrExpiry(version, own));
    }

    /** Replaces the image and completes the waiters whose condition it meets. One caller at a time. */
    void publish(MetadataImage next) {
        image = next;
        for (Waiter waiter : waiting) waiter.offer(next);
    }

    int waitingCount() {
        return waiting.size();
    }

    /** Compared by identity, because two waiters may have the same condition. */
    private static final class Waiter {

        private final Predicate<MetadataImage> condition;
        private final CompletableFuture<MetadataImage> result;

        Waiter(Predicate<MetadataImage> condition, CompletableFuture<MetadataImage> result) {
            this.condition = condition;
            this.result = result;
        }

        void offer(MetadataImage image) {
            if (condition.test(image)) result.complete(image);
        }
    }
}
