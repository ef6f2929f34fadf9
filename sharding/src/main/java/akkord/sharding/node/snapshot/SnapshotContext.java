package akkord.sharding.node.snapshot;

import akkord.persistence.store.ObjectStore;
import akkord.protocol.event.ClusterEvents;
import akkord.protocol.grpc.v1.Backups;
import akkord.protocol.metadata.MetadataCache;
import akkord.protocol.metadata.NodeImage;
import akkord.protocol.services.access.PeerPorts;
import akkord.protocol.services.mirror.MirrorsService;
import akkord.protocol.services.sql.SqlServices;
import akkord.sharding.client.AkkordClient;
import akkord.sharding.client.ServerAddress;
import com.typesafe.config.Config;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The parts of a node that snapshots use.
 *
 * @param config the node's effective settings
 * @param store null if the node has none
 */
public record SnapshotContext(
        int nodeId,
        Config config,
        Path dataFolder,
        MetadataCache metadata,
        ClusterEvents events,
        PeerPorts peers,
        @Nullable ObjectStore store,
        Claim claim,
        Backups backups,
        MirrorsService mirrors,
        SqlServices sql) {

    static final Duration ANSWER_WITHIN = Duration.ofSeconds(60);

    /** The cluster's claim to its folder in the store. */
    public interface Claim {

        /** @throws IOException if the folder is another cluster's, or the store has never answered */
        boolean isHeld() throws IOException;
    }

    void warn(String sentence) {
        events.tell("snapshot-failed", sentence, Map.of());
    }

    /** Returns a new client of this node, with a node's rights. */
    AkkordClient connectToSelf() {
        return new AkkordClient(ownAddress(), ANSWER_WITHIN, peers::credentials);
    }

    ServerAddress ownAddress() {
        NodeImage self = Objects.requireNonNull(metadata.image().nodes().get(nodeId), "this node is not registered");
        return new ServerAddress(self.host(), self.grpcPort());
    }
}
