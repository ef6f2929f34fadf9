package akkord.sharding.backup;

import akkord.protocol.grpc.v1.BackupsMethods;
import akkord.protocol.grpc.v1.RestoreSettingsRequest;
import akkord.protocol.grpc.v1.StoredExtent;
import akkord.sharding.backup.cluster.BackupException;
import akkord.sharding.client.AkkordClient;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** Keeps the defaults of the target cluster from deleting restored records that their former cluster would have kept. */
final class RestoredRetention {

    private static final String TIME = "retention.ms";
    private static final String SIZE = "retention.bytes";

    private final Map<String, String> defaults;

    /** Also makes a node without backup support fail. */
    RestoredRetention(AkkordClient node) throws InterruptedException {
        this.defaults = node.call(BackupsMethods.RESTORE_SETTINGS, RestoreSettingsRequest.getDefaultInstance())
                .getTopicDefaultsMap();
    }

    /** A topic's own settings, and those that it has inherited and would inherit otherwise here. */
    Map<String, String> settings(Map<String, String> own, Map<String, String> inherited) {
        Map<String, String> settings = new TreeMap<>(inherited);
        settings.entrySet().removeAll(defaults.entrySet());
        settings.putAll(own);
        return settings;
    }

    /**
     * Says what the topic's retention will delete at once; empty if nothing.
     *
     * @param known the settings that it had, its own and the inherited ones
     * @throws BackupException if a default of this cluster would delete records, and the former cluster's is not known
     */
    Optional<String> check(String topic, Map<String, String> known, StoredExtent extent) throws BackupException {
        if (!value("cleanup.policy", known, "delete").contains("delete")) return Optional.empty();
        long millis = Long.parseLong(value(TIME, known, "-1"));
        long bytes = Long.parseLong(value(SIZE, known, "-1"));
        long keptFrom = System.currentTimeMillis() - millis;
        if (millis >= 0 && extent.getOldestMs() < keptFrom)
            return deletion(TIME, known, "the records of " + topic + " from before " + Instant.ofEpochMilli(keptFrom));
        if (bytes >= 0 && extent.getBytes() >= bytes && extent.getBytes() > 0)
            return deletion(SIZE, known, "the oldest records of " + topic);
        return Optional.empty();
    }

    private Optional<String> deletion(String name, Map<String, String> known, String records) throws BackupException {
        String setting = name + "=" + value(name, known, "");
        if (known.containsKey(name))
            return Optional.of(setting + " deletes " + records + " soon; --config " + name + "=-1 would keep them");
        throw new BackupException("This cluster's default " + setting + " would delete " + records + ". Add --config "
                + name + "=-1 to keep them, or --config " + setting + " to agree.");
    }

    private String value(String name, Map<String, String> known, String otherwise) {
        return known.getOrDefault(name, defaults.getOrDefault(name, otherwise)).trim();
    }

    static Map<String, String> known(Map<String, String> own, Map<String, String> inherited) {
        Map<String, String> known = new HashMap<>(inherited);
        known.putAll(own);
        return known;
    }
}
