package akkord.sharding.node;

import akka.Done;
import akka.actor.typed.ActorSystem;
import akkord.actors.group.core.consumer.Session;
import akkord.actors.tier.NodeTiers;
import akkord.actors.tier.TierContext;
import akkord.actors.tier.Tiers;
import akkord.persistence.journal.ReplicatedJournal;
import akkord.persistence.log.producers.ProducerSnapshot;
import akkord.persistence.store.ObjectStore;
import akkord.persistence.store.StoreCheck;
import akkord.persistence.store.StoreException;
import akkord.persistence.store.StoreSettings;
import akkord.persistence.tier.TierSettings;
import akkord.protocol.backup.StoredTopics;
import akkord.protocol.config.LiveSettings;
import akkord.protocol.controller.ControllerAccess;
import akkord.protocol.domain.TopicId;
import akkord.protocol.event.ClusterEvents;
import akkord.protocol.metadata.MetadataCache;
import akkord.protocol.metadata.MetadataImage;
import akkord.protocol.metadata.TopicImage;
import akkord.protocol.metrics.Family;
import akkord.protocol.metrics.Reporter;
import akkord.protocol.partition.LogFolders;
import akkord.sharding.node.NodeStop.Step;
import akkord.sharding.tier.CatalogLink;
import com.typesafe.config.Config;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The tiered storage of this node. It starts when the node has an object store or the cluster has a tiered topic, and costs
 * nothing until then. A node without a store takes part too: it keeps its segments, and says why it cannot read remote ones.
 */
final class TierPlane implements Tiers, Reporter {

    private static final Logger LOG = LoggerFactory.getLogger(TierPlane.class);
    private static final String CACHE_FOLDER = "store-cache";

    private final ActorSystem<?> system;
    private final Config effective;
    private final Inside inside;
    private final @Nullable ObjectStore store;
    private final CompletableFuture<ControllerAccess> controller = new CompletableFuture<>();
    private volatile @Nullable NodeTiers tiers;
    private volatile boolean isRegistered;

    /** Tiering's dependencies on its node. */
    record Inside(
            int nodeId,
            Path dataFolder,
            LiveSettings live,
            MetadataCache metadata,
            LogFolders folders,
            ClusterEvents events,
            Clock clock) {}

    /** @param store the result of {@link #checkedStore} */
    TierPlane(ActorSystem<?> system, Config effective, @Nullable ObjectStore store, Inside inside) {
        this.system = system;
        this.effective = effective;
        this.store = store;
        this.inside = inside;
    }

    /**
     * Opens and tests the object store; null if none is configured. A store that is unavailable does not stop the start, because
     * local records do not need it.
     *
     * @throws StartFailedException if the settings are wrong, or the store refuses them
     */
    static @Nullable ObjectStore checkedStore(Config effective, Executor beside) {
        if (effective.getString("akkord.store.folder").isEmpty()
                && effective.getString("akkord.store.bucket").isEmpty()) return null;
        try {
            TierSettings.from(effective);
            StoreSettings settings = StoreSettings.from(effective);
            ObjectStore store = settings.open();
            Throwable failure = check(store, settings.timeout(), beside);
            if (failure instanceof StoreException refused && refused.kind() == StoreException.Kind.MISCONFIGURED)
                throw refused;
            if (failure != null)
                LOG.warn(
                        "the object store is not available; segments stay on the disks until it is: {}",
                        failure instanceof TimeoutException ? settings + " does not answer" : failure.getMessage());
            return store;
        } catch (StoreException | IllegalArgumentException wrong) {
            throw new StartFailedException("the object store cannot be used: " + wrong.getMessage(), wrong);
        }
    }

    private static @Nullable Throwable check(ObjectStore store, Duration atMost, Executor beside) {
        CompletableFuture<Void> checked = new CompletableFuture<>();
        beside.execute(() -> {
            try {
                StoreCheck.run(store);
                checked.complete(null);
            } catch (IOException | RuntimeException failed) {
                checked.completeExceptionally(failed);
            }
        });
        try {
            checked.orTimeout(atMost.toMillis(), TimeUnit.MILLISECONDS).join();
            return null;
        } catch (CompletionException failed) {
            return failed.getCause();
        }
    }

    @Nullable
    ObjectStore store() {
        return store;
    }

    boolean holdsClaim() throws IOException {
        return started().holdsClaim();
    }

    void connect(ControllerAccess link) {
        controller.complete(link);
    }

    /** The node is a member of the cluster, and its journal is open. */
    void registered(MetadataImage image) {
        isRegistered = true;
        imageChanged(image);
    }

    void imageChanged(MetadataImage image) {
        if (tiers != null || !isRegistered) return;
        if (store != null || image.topics().values().stream().anyMatch(TopicImage::isTiered)) started();
    }

    private synchronized NodeTiers started() {
        NodeTiers known = tiers;
        if (known != null) return known;
        try {
            TierSettings settings = TierSettings.from(effective);
            CatalogLink catalogs =
                    new CatalogLink(system, settings.journalTimeout(), ReplicatedJournal.get(system)::keptIds);
            NodeTiers fresh = new NodeTiers(new TierContext(
                    inside.nodeId(),
                    store != null ? store : StoreSettings.from(effective).open(),
                    settings,
                    inside.dataFolder().resolve(CACHE_FOLDER),
                    inside.live(),
                    inside.metadata(),
                    controller.join(),
                    catalogs,
                    inside.folders(),
                    inside.events(),
                    inside.clock()));
            NodeStop.at(system, Step.CLOSE_PARTITIONS, "tiered storage", () -> {
                catalogs.stop();
                fresh.close();
                return CompletableFuture.completedFuture(Done.getInstance());
            });
            catalogs.start();
            if (store != null) StoredTopics.OfNode.set(system, fresh.storedTopics());
            tiers = fresh;
            return fresh;
        } catch (StoreException unusable) {
            throw new UncheckedIOException(unusable);
        }
    }

    @Override
    public Session lead(Leader leader) {
        return started().lead(leader);
    }

    @Override
    public CompletionStage<ProducerSnapshot> producersAt(TopicId topic, int partition, long offset) {
        return started().producersAt(topic, partition, offset);
    }

    @Override
    public List<Family> report() {
        NodeTiers known = tiers;
        return known == null ? List.of() : known.report();
    }
}
