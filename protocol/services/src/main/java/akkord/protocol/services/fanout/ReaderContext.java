package akkord.protocol.services.fanout;

import akka.actor.Cancellable;
import akka.actor.typed.ActorSystem;
import akkord.protocol.metadata.MetadataCache;
import akkord.protocol.services.client.TopicCalls;
import akkord.protocol.services.fetch.RemoteFetch;
import com.google.common.util.concurrent.RateLimiter;

/**
 * The parts of the node that followers and fan-outs use. {@code topics} and {@code fetch} have the node's own rights.
 *
 * @param streamResets paces the followers that give up a gRPC stream for short calls
 */
record ReaderContext(
        ActorSystem<?> system,
        MetadataCache metadata,
        TopicCalls topics,
        RemoteFetch fetch,
        FanOutSettings settings,
        RateLimiter streamResets) {

    /** Akka HTTP closes a connection that has more than 40 resets a second. */
    private static final double STREAM_RESETS_PER_SECOND = 10;

    ReaderContext(
            ActorSystem<?> system,
            MetadataCache metadata,
            TopicCalls topics,
            RemoteFetch fetch,
            FanOutSettings settings) {
        this(system, metadata, topics, fetch, settings, RateLimiter.create(STREAM_RESETS_PER_SECOND));
    }

    void retryLater(Runnable task) {
        if (!system.getWhenTerminated().toCompletableFuture().isDone())
            system.scheduler().scheduleOnce(settings.retryAfter(), task, system.executionContext());
    }

    Cancellable atEachCheck(Runnable task) {
        return system.scheduler()
                .scheduleWithFixedDelay(
                        settings.checkInterval(), settings.checkInterval(), task, system.executionContext());
    }
}
