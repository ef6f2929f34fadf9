package akkord.protocol.queue;

import akkord.protocol.config.GroupConfig;
import akkord.protocol.metadata.Feature;
import akkord.protocol.metadata.MetadataImage;
import akkord.protocol.metadata.TopicImage;
import akkord.protocol.security.QueueOwners;
import akkord.protocol.security.Resource;
import akkord.protocol.security.ResourceType;
import com.google.common.cache.CacheBuilder;
import com.google.common.cache.CacheLoader;
import com.google.common.cache.LoadingCache;
import java.util.Optional;

/** Looks up the virtual host and the owner of a resource, so that a queue, stream or subscription has the same rights at every door. Any thread. */
public final class Ownership {
    /** What each topic stores, by the identity of the topic's image, so that no definition is parsed for each message. */
    private static final LoadingCache<TopicImage, Stored> STORED =
            CacheBuilder.newBuilder().weakKeys().build(CacheLoader.from(Ownership::stored));

    /** @param name of the queue or stream in the cluster; the topic's own if it stores neither */
    private record Stored(String name, boolean isStream, Optional<String> owner) {}

    private Ownership() {}

    /**
     * Returns the resource with the virtual host and the owner that the metadata has for it. A subscription's queue that has no owner there is
     * closed to all users: it is missing, temporary, or waits for its subscriber to claim it.
     */
    public static Resource resolve(Resource resource, MetadataImage image) {
        if (resource.owner() != null) return resource;
        if (resource.type() == ResourceType.GROUP) {
            String owner = image.groupConfig(resource.name()).get(GroupConfig.OWNER);
            return owner == null ? resource : resource.ownedBy(owner);
        }
        if (resource.type() != ResourceType.TOPIC) return resource;
        TopicImage topic = image.topics().get(resource.name());
        if (!mayBeOwned(resource.name()) && (topic == null || !topic.config().containsKey(StreamName.KEY)))
            return resource;
        Stored stored = topic == null ? null : STORED.getUnchecked(topic);
        String name = stored == null ? resource.fullName() : stored.name;
        Resource hosted = new Resource(
                resource.type(),
                resource.name(),
                QueueName.hasHost(name) ? name : resource.hostedName(),
                resource.inHost(),
                null);
        if (stored != null && stored.isStream && resource.inHost() == null)
            hosted = hosted.permittedAs(QueueName.host(name), QueueName.local(name));
        if (QueueName.holdsDelayed(name)) return hosted.ownedBy(Resource.NO_USER);
        if (!QueueOwners.isSubscription(name) || !image.allows(Feature.OWNERS)) return hosted;
        return hosted.ownedBy(stored == null ? Resource.NO_USER : stored.owner.orElse(Resource.NO_USER));
    }

    private static boolean mayBeOwned(String topic) {
        return topic.startsWith("vhost-") || topic.equals(QueueName.DELAYED) || QueueOwners.isSubscription(topic);
    }

    private static Stored stored(TopicImage topic) {
        Optional<String> stream = StreamName.of(topic);
        return QueueConfig.of(topic)
                .map(queue -> new Stored(queue.name(), false, queue.owner()))
                .orElseGet(() -> new Stored(stream.orElse(topic.name()), stream.isPresent(), Optional.empty()));
    }
}
