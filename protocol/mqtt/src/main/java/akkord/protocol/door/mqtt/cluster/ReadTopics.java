package akkord.protocol.door.mqtt.cluster;

import com.google.common.cache.CacheBuilder;
import com.google.common.cache.CacheLoader;
import com.google.common.cache.LoadingCache;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/** The topics that this node reads for its subscribers. Any thread. */
final class ReadTopics {

    private static final Duration CHECK_VALID_FOR = Duration.ofMinutes(1);

    /** By topic: the sync of the routes that began when a record first named it. */
    private final LoadingCache<String, CompletableFuture<Void>> checks;

    private volatile Set<String> names = Set.of();

    /** @param syncRoutes is called under a dispatcher's lock, and completes after {@link #set} has the topics of the committed routes */
    ReadTopics(Supplier<CompletionStage<Void>> syncRoutes) {
        checks = CacheBuilder.newBuilder()
                .expireAfterAccess(CHECK_VALID_FOR)
                .build(CacheLoader.from(topic -> syncRoutes.get().toCompletableFuture()));
    }

    Set<String> names() {
        return names;
    }

    void set(Set<String> topics) {
        names = topics;
    }

    /** Whether a record waits for its predecessor in an existing topic. The record may have arrived before that topic's new route. */
    boolean mayInclude(String topic) {
        // The sync may add the topic between the first two conditions.
        return names.contains(topic) || !checks.getUnchecked(topic).isDone() || names.contains(topic);
    }
}
