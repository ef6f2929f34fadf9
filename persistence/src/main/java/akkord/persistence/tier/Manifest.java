package akkord.persistence.tier;

import akkord.persistence.store.ObjectStore;
import akkord.persistence.store.StoreException;
import akkord.persistence.tier.core.Catalog;
import akkord.persistence.tier.core.RemoteSegment;
import akkord.protocol.metadata.TopicImage;
import com.fasterxml.jackson.core.JacksonException;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Describes a partition in the store, so that it can be restored without the journal. It names only the last segment, whose index
 * names the one before. Stored as JSON.
 *
 * @param config the topic's own settings
 * @param completeUntilMillis the store has every record that was appended before this time
 */
public record Manifest(
        int format,
        String topic,
        int partitions,
        int replicationFactor,
        Map<String, String> config,
        long startOffset,
        @Nullable RemoteSegment lastSegment,
        long completeUntilMillis) {

    private static final int FORMAT = 1;
    private static final int BYTES_MAX = 1 << 20;
    private static final ObjectMapper JSON =
            new ObjectMapper().disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES);

    public static Manifest of(TopicImage topic, Catalog catalog, long completeUntilMillis) {
        return new Manifest(
                FORMAT,
                topic.name(),
                topic.partitions().size(),
                topic.partitions().get(0).replicationFactor(),
                new TreeMap<>(topic.config()),
                catalog.startOffset(),
                catalog.segments().isEmpty() ? null : catalog.segments().last(),
                completeUntilMillis);
    }

    /** The partition's manifest of the highest version; null if it has none. */
    static @Nullable Manifest fetchLatest(ObjectStore store, TierKey key) throws IOException {
        TreeSet<String> names = new TreeSet<>();
        store.list(key.folder(), object -> {
            if (object.startsWith(key.folder() + "manifest-") && object.endsWith(".json")) names.add(object);
        });
        if (names.isEmpty()) return null;
        byte[] bytes = store.get(names.last(), 0, BYTES_MAX);
        try {
            Manifest manifest = JSON.readValue(bytes, Manifest.class);
            if (manifest != null && manifest.format() == FORMAT && manifest.partitions() > 0) return manifest;
            throw StoreException.damaged(store.nameOf(names.last()), "it is no manifest that this version can read");
        } catch (JacksonException malformed) {
            throw StoreException.damaged(store.nameOf(names.last()), malformed.getOriginalMessage());
        }
    }

    byte[] encode() throws IOException {
        return JSON.writerWithDefaultPrettyPrinter().writeValueAsBytes(this);
    }
}
