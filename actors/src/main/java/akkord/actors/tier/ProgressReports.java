package akkord.actors.tier;

import akkord.persistence.tier.UploadProgress;
import akkord.persistence.tier.core.Catalog;
import java.io.IOException;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;

/** Writes this node's {@link UploadProgress} after a catalog has changed, and in every claim interval. Only used on the thread of {@link NodeTiers}. */
final class ProgressReports {

    private final TierContext context;
    private final ClaimCheck claim;
    private final Executor storeThread;
    private final TierWarnings warnings;
    private final AtomicBoolean isWriting = new AtomicBoolean();
    private long dueMillis;

    ProgressReports(TierContext context, ClaimCheck claim, Executor storeThread, TierWarnings warnings) {
        this.context = context;
        this.claim = claim;
        this.storeThread = storeThread;
        this.warnings = warnings;
    }

    void reportSoon() {
        dueMillis = 0;
    }

    void reportIfDue(Collection<PartitionTiering> led, long nowMillis) {
        if (led.isEmpty() || nowMillis < dueMillis || !isWriting.compareAndSet(false, true)) return;
        dueMillis = nowMillis + context.settings().claimInterval().toMillis();
        Map<PartitionTiering, Catalog> catalogs = new HashMap<>();
        for (PartitionTiering tiering : led) {
            Catalog catalog = tiering.catalog();
            if (catalog != null) catalogs.put(tiering, catalog);
        }
        storeThread.execute(() -> {
            try {
                if (claim.allowsChanges()) write(catalogs);
            } catch (IOException failed) {
                warnings.failed(TierCounts.Operation.COPY, failed);
            } finally {
                isWriting.set(false);
            }
        });
    }

    private void write(Map<PartitionTiering, Catalog> catalogs) throws IOException {
        Map<String, UploadProgress.Partition> partitions = new TreeMap<>();
        catalogs.forEach((tiering, catalog) -> {
            UploadProgress.Partition progress = tiering.progress(catalog);
            if (progress != null) partitions.put(tiering.key().catalogId(), progress);
        });
        new UploadProgress(partitions)
                .write(context.store(), context.metadata().image().clusterId(), context.nodeId());
    }
}
