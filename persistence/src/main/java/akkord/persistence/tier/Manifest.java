package akkord.persistence.tier;

import akkord.persistence.store.ObjectStore;
import akkord.persistence.store.StoreException;
import akkord.persistence.tier.core.Catalog;
import akkord.persistence.tier.core.RemoteSegment;
import akkord.protocol.config.BrokerSettings;
import akkord.protocol.config.InheritedRetention;
import akkord.protocol.metadata.TopicImage;
import com.fasterxml.jackson.core.JacksonException;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Describes a partition in the store, so that it can be restored without the journal. It names only the last segment, whose index
 * names the one before. Stored as JSON.
 *
 * @param config the topic's own settings
 * @param completeUntilMillis the store has every record that was appended before this time
 * @param inherited see {@link akkord.protocol.config.InheritedRetention}; null in manifests of 0.3.0
 */
public record Manifest(
        int format,
        String topic,
        int partitions,
        int replicationFactor,
        Map<String, String> config,
        long startOffset,
        @Nullable RemoteSegment lastSegment,
        long completeUntilMillis,
        @Nullable Map<String, String> inherited) {

    private static final int FORMAT = 1;
    private static final int BYTES_MAX = 1 << 20;
    static final ObjectMapper JSON = new ObjectMapper().disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES);

    public static Manifest of(TopicImage topic, Catalog catalog, long completeUntilMillis, BrokerSettings node) {
        return new Manifest(
                FORMAT,
                topic.name(),
                topic.partitions().size(),
                topic.partitions().get(0).replicationFactor(),
                new TreeMap<>(topic.config()),
                catalog.startOffset(),
                catalog.segments().isEmpty() ? null : catalog.segments().last(),
                completeUntilMillis,
                InheritedRetention.of(topic.config(), node));
    }

    /** The partition's manifest of the highest version; null if it has none. */
    static @Nullable Manifest fetchLatest(ObjectStore store, TierKey key) throws IOException {
        List<String> objects = new ArrayList<>();
        store.list(key.folder(), objects::add);
        String latest = latestAmong(objects, key);
        return latest == null ? null : fetch(store, latest);
    }

    static @Nullable String latestAmong(Collection<String> objects, TierKey key) {
        return objects.stream()
                .filter(object -> object.startsWith(key.folder() + "manifest-") && object.endsWith(".json"))
                .max(Comparator.naturalOrder())
                .orElse(null);
    }

    static Manifest fetch(ObjectStore store, String object) throws IOException {
        byte[] bytes = store.get(object, 0, BYTES_MAX);
        try {
            Manifest manifest = JSON.readValue(bytes, Manifest.class);
            if (manifest != null && manifest.format() == FORMAT && manifest.partitions() > 0) return manifest;
            throw StoreException.damaged(store.nameOf(object), "it is no manifest that this version can read");
        } catch (JacksonException malformed) {
            throw StoreException.damaged(store.nameOf(object), malformed.getOriginalMessage());
        }
    }

    byte[] encode() throws IOException {
        return JSON.writerWithDefaultPrettyPrinter().writeValueAsBytes(this);
    }
}
