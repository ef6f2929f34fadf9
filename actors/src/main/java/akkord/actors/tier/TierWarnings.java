package akkord.actors.tier;

import akkord.persistence.store.StoreException;
import java.util.HashMap;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Tells operators of a failing store and of uploads that have stalled, at most once in each {@code lag-warning}. Thread-safe. */
final class TierWarnings {

    private static final Logger LOG = LoggerFactory.getLogger(TierWarnings.class);
    private static final long MIB = 1 << 20;

    private final TierContext context;
    private final Map<String, Long> toldMillis = new HashMap<>();

    TierWarnings(TierContext context) {
        this.context = context;
    }

    private synchronized boolean isDue(String subject) {
        long now = context.clock().millis();
        Long told = toldMillis.get(subject);
        if (told != null && now - told < context.settings().lagWarning().toMillis()) return false;
        toldMillis.put(subject, now);
        return true;
    }

    void failed(TierCounts.Operation operation, Exception why) {
        LOG.debug("a request to the object store has failed", why);
        boolean reads = operation == TierCounts.Operation.FETCH;
        if (!isDue(reads + " " + (why instanceof StoreException store ? store.kind() : ""))) return;
        if (why instanceof RuntimeException) LOG.error("tiered storage has failed unexpectedly", why);
        tell(
                "store-failed",
                "node " + context.nodeId()
                        + (reads ? " cannot read remote records: " : " keeps its segments and will retry: ")
                        + why.getMessage());
    }

    void stalled(int partitions, long bytes) {
        if (!isDue("stalled")) return;
        tell(
                "uploads-stalled",
                "node " + context.nodeId() + " has not uploaded segments of " + partitions + " partitions for "
                        + context.settings().lagWarning().toSeconds() + " seconds: " + bytes / MIB
                        + " MiB stay on the disks until they are uploaded or expire, and its fullest disk has "
                        + freeBytes() / MIB + " MiB free");
    }

    private long freeBytes() {
        return context.folders().all().stream()
                .filter(folder -> folder.failure() == null)
                .mapToLong(folder -> folder.path().toFile().getUsableSpace())
                .min()
                .orElse(0);
    }

    private void tell(String kind, String message) {
        context.events().tell(kind, message, Map.of("node", Integer.toString(context.nodeId())));
    }
}
