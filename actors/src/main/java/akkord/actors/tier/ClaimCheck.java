package akkord.actors.tier;

import akkord.persistence.store.Content;
import akkord.persistence.store.StoreException;
import akkord.persistence.tier.core.Catalog;
import akkord.persistence.tier.core.CatalogChange;
import akkord.persistence.tier.core.SegmentList;
import akkord.persistence.tier.core.StoreClaim;
import akkord.persistence.tier.core.StoreClaim.Standing;
import akkord.protocol.metadata.MetadataImage;
import akkord.protocol.metadata.TopicImage;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether this node may write and delete in the store, and renews the {@link StoreClaim} on the controller's node. The
 * journal keeps the claim as a catalog without segments: its version is the claim's number, and its start offset the random part.
 * The last result stands while the journal or the store is away.
 */
final class ClaimCheck {

    /** No partition's catalog has this id. */
    private static final String CATALOG_ID = "claim";

    private final TierContext context;

    private volatile boolean isHeld;
    /** Why the claim is not held; null while it is held or not known. */
    private volatile @Nullable IOException failure;

    private volatile boolean isNeeded;
    private long nextCheckMillis = Long.MIN_VALUE;

    ClaimCheck(TierContext context) {
        this.context = context;
    }

    /**
     * False until the first check has ended. Any thread.
     *
     * @throws IOException if the store is another one or belongs to another cluster, or it has never answered
     */
    boolean allowsChanges() throws IOException {
        isNeeded = true;
        IOException why = failure;
        if (why != null) throw why;
        return isHeld;
    }

    /** Checks the claim if that is due. A cluster without tiered topics makes no request. One thread at a time; blocks. */
    void run() throws IOException {
        MetadataImage image = context.metadata().image();
        if (!isNeeded && image.topics().values().stream().noneMatch(TopicImage::isTiered)) return;
        isNeeded = true;
        long now = context.clock().millis();
        long interval = context.settings().claimInterval().toMillis();
        if (isHeld && now < nextCheckMillis && now >= nextCheckMillis - interval) return;
        nextCheckMillis = now + interval;
        try {
            check(image.clusterId() + "/claims/", image.controllerNode() == context.nodeId());
        } catch (IOException failed) {
            if (!isHeld) failure = failed;
            throw failed;
        }
    }

    private void check(String folder, boolean renews) throws IOException {
        StoreClaim claim = inJournal();
        List<StoreClaim> stored = new ArrayList<>();
        context.store().list(folder, key -> {
            StoreClaim one = StoreClaim.parse(key.substring(folder.length()));
            if (one != null) stored.add(one);
        });
        if (!claim.equals(inJournal())) return;
        Standing standing = claim.among(stored);
        if (standing == Standing.OTHER_STORE || standing == Standing.OTHER_CLUSTER) {
            isHeld = false;
            throw refusal(standing, folder, claim);
        }
        if (renews) {
            // A claim that has not reached the store is written again, so a cluster that cannot write never gets ahead.
            StoreClaim latest = standing == Standing.HELD || claim.equals(StoreClaim.NONE) ? renew(claim) : claim;
            context.store().putShortLived(folder + latest.name(), Content.of(new byte[0]));
            for (StoreClaim one : stored)
                if (latest.supersedes(one)) context.store().delete(folder + one.name());
        }
        isHeld = renews || standing != Standing.UNCLAIMED;
        if (isHeld) context.store().expect(folder);
        failure = null;
    }

    private StoreClaim inJournal() {
        return claimOf(context.catalogs()
                .require(CATALOG_ID, replyTo -> new CatalogCommand.Read(0, 0, replyTo))
                .toCompletableFuture()
                .join());
    }

    private StoreClaim renew(StoreClaim claim) {
        CatalogChange change =
                new CatalogChange(ThreadLocalRandom.current().nextLong(Long.MAX_VALUE), 0, SegmentList.EMPTY);
        return claimOf(context.catalogs()
                .require(
                        CATALOG_ID,
                        replyTo ->
                                new CatalogCommand.Change(Catalog.EMPTY.leaderEpoch(), claim.number(), change, replyTo))
                .toCompletableFuture()
                .join());
    }

    private static StoreClaim claimOf(CatalogCommand.Reply reply) {
        return new StoreClaim(reply.page().version(), reply.page().startOffset());
    }

    private StoreException refusal(Standing standing, String folder, StoreClaim claim) {
        String where = context.store().nameOf(folder);
        String problem = standing == Standing.OTHER_STORE
                ? where
                        + " lacks the cluster's current claim: give all nodes the same store. If the cluster has moved to this store"
                : "another cluster with the same id, such as a copy of this one's disks, has claimed " + where
                        + ": give the copy its own akkord.store.prefix, with a copy of the objects. If no other cluster uses this folder";
        return new StoreException(
                StoreException.Kind.MISCONFIGURED,
                problem + ", replace the objects in it by an empty one named " + claim.name(),
                null);
    }
}
