package akkord.protocol.services.space;

import static java.util.concurrent.CompletableFuture.completedFuture;

import akkord.protocol.config.BrokerSettings;
import akkord.protocol.config.BrokerSpaceKeys;
import akkord.protocol.config.LiveSettings;
import akkord.protocol.exchange.Exchange;
import akkord.protocol.metadata.MetadataCache;
import akkord.protocol.metadata.MetadataImage;
import akkord.protocol.queue.QueueName;
import akkord.protocol.security.Operation;
import akkord.protocol.security.Resource;
import akkord.protocol.security.Rights;
import akkord.protocol.services.access.Login;
import java.lang.ref.WeakReference;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Gives a node's {@link Space}, which is built at its first use. Any thread. */
public final class SpaceAccess {
    private record Answer(WeakReference<MetadataImage> image, boolean isJoined) {}

    private final MetadataCache metadata;
    private final boolean isJoinedByDefault;
    private final Supplier<Space> space;

    /** Each publish asks several times. */
    private volatile @Nullable Answer last;

    /** @param space returns the same object each time */
    public SpaceAccess(MetadataCache metadata, BrokerSettings file, Supplier<Space> space) {
        this.metadata = metadata;
        this.isJoinedByDefault = file.flag(BrokerSpaceKeys.JOINED);
        this.space = space;
    }

    public boolean isJoined() {
        MetadataImage image = metadata.image();
        Answer answer = last;
        if (answer == null || !answer.image.refersTo(image)) {
            answer = new Answer(new WeakReference<>(image), isJoined(image));
            last = answer;
        }
        return answer.isJoined;
    }

    public boolean isJoined(MetadataImage image) {
        String set = image.nodeConfig()
                .getOrDefault(LiveSettings.ALL_NODES, Map.of())
                .get(BrokerSpaceKeys.JOINED);
        return set == null ? isJoinedByDefault : Boolean.parseBoolean(set.strip());
    }

    /** Whether the exchange is the space. */
    public boolean includes(String host, String exchange) {
        return exchange.equals(Exchange.AMQ_TOPIC) && host.equals(QueueName.DEFAULT_HOST) && isJoined();
    }

    /** Checks a client that makes the exchange the target of a binding, of dead letters or of unroutable messages. */
    public CompletionStage<Void> requireTarget(Login login, String host, @Nullable String exchange) {
        if (exchange == null || !includes(host, exchange)) return completedFuture(null);
        return get().loaded().thenRun(() -> get().permissions(login).requirePublishAll());
    }

    /** Refuses a new queue or stream that would become the space's own topic, unless an ACL lets the client create that topic. */
    public void requireOtherTopic(Rights rights, String name) {
        Resource topic = Resource.topic(name);
        if (!QueueName.hasHost(name)
                && !rights.allows(Operation.CREATE, Resource.CLUSTER)
                && !rights.allows(Operation.CREATE, topic)
                && get().isStoredIn(name)) rights.require(Operation.CREATE, topic);
    }

    public Space get() {
        return space.get();
    }
}
