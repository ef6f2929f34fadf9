package akkord.sharding.node.snapshot;

import akkord.persistence.store.ObjectStore;
import akkord.protocol.config.TieredTopics;
import akkord.protocol.metadata.MetadataImage;
import akkord.sharding.backup.cluster.OwnLogs;
import akkord.sharding.client.AkkordClient;
import akkord.sharding.snapshot.PeriodicSnapshot;
import akkord.sharding.snapshot.SnapshotStorage;
import akkord.sharding.snapshot.SnapshotWriter;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/** The snapshot of this cluster in its object store. The controller's node renews it. */
final class StoreSnapshot implements PeriodicSnapshot.Cluster {

    private static final String FOLDER = "snapshot";

    private final SnapshotContext context;
    private final ObjectStore store;
    private volatile boolean hadState;

    StoreSnapshot(SnapshotContext context, ObjectStore store) {
        this.context = context;
        this.store = store;
    }

    PeriodicSnapshot periodic() {
        String clusterId = context.metadata().image().clusterId();
        SnapshotWriter.Rules rules = new SnapshotWriter.Rules(
                clusterId,
                topic -> TieredTopics.isEnabled(topic.getConfigMap()),
                context.config().getBytes("akkord.store.snapshot-size-max"),
                context.config().getDuration("akkord.store.delete-delay"));
        return new PeriodicSnapshot(
                new SnapshotWriter(files(clusterId), rules),
                this,
                problem -> context.warn("the snapshot in the object store " + problem));
    }

    SnapshotStorage files(String clusterId) {
        return new StoredFiles(store, clusterId + "/" + FOLDER + "/", () -> {
            if (!isDue()) throw new IOException("another node has become the controller");
        });
    }

    List<String> clustersWithSnapshot() throws IOException {
        List<String> found = new ArrayList<>();
        for (String cluster : store.folders(""))
            if (store.folders(cluster + "/").contains(FOLDER)) found.add(cluster);
        return found;
    }

    /** A cluster that never had a topic writes nothing: it may have been started only to be restored into. */
    boolean isRenewedHere() {
        MetadataImage image = context.metadata().image();
        if (!image.topics().isEmpty()) hadState = true;
        return hadState && image.controllerNode() == context.nodeId();
    }

    @Override
    public boolean isDue() throws IOException {
        return isRenewedHere() && context.claim().isHeld();
    }

    @Override
    public AkkordClient connect() {
        return context.connectToSelf();
    }

    @Override
    public OwnLogs ownLogs() {
        return OwnLogs.of(context.ownAddress(), context.backups()::readBatches);
    }
}
