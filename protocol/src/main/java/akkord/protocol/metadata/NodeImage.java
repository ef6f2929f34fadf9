package akkord.protocol.metadata;

import akkord.protocol.domain.ListenerAddress;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * A node as registered with the controller.
 *
 * @param incarnation different for each start; see {@link Incarnation}
 * @param host the name or address at which clients and other nodes reach it
 * @param status up, unreachable, leaving or down
 * @param epoch assigned by the controller, and larger for each incarnation; Kafka's broker epoch
 * @param recordsId stored with the node's records, and regenerated whenever stored records may have been lost. It stays
 *     the same after a clean stop, after a crash of only the process, or if the node acknowledges from disk. Null if
 *     unknown, so that every start may have lost records. A node that lost records must catch up before it may lead
 * @param minInsyncReplicas the {@code min.insync.replicas} of its file, which it uses as leader unless overridden. Null
 *     from an older Akkord
 * @param transactionVersion the level of Kafka's feature {@code transaction.version}. A journal from before feature
 *     levels has only this, or nothing if 0.1.0 wrote it
 * @param featureLevel the cluster's {@link FeatureLevel}, assigned by the controller
 * @param featureLevelMax the highest level that its build supports
 * @param listeners its advertised Kafka listeners; {@code host} and {@code kafkaPort} are the inter-broker listener's.
 *     Null if that is the only one, and it is PLAINTEXT
 */
public record NodeImage(
        int id,
        String incarnation,
        String host,
        int kafkaPort,
        int grpcPort,
        int clusterPort,
        @Nullable String rack,
        String version,
        NodeStatus status,
        long epoch,
        @Nullable String recordsId,
        @Nullable Integer minInsyncReplicas,
        @Nullable Integer transactionVersion,
        int featureLevel,
        int featureLevelMax,
        @Nullable List<ListenerAddress> listeners) {

    /** The level of Kafka's feature {@code transaction.version}. */
    public static final int TRANSACTION_VERSION = 2;

    /** The feature level that brought transactions. */
    private static final int TRANSACTIONS_LEVEL = 2;

    /** Derives the feature levels of a registration that was stored without them. */
    public NodeImage {
        int implied = transactionVersion == null ? FeatureLevel.FIRST : TRANSACTIONS_LEVEL;
        if (featureLevel == 0) featureLevel = implied;
        if (featureLevelMax == 0) featureLevelMax = implied;
    }

    /** A node of this build that has no epoch yet, and may have lost records. */
    public NodeImage(
            int id,
            String incarnation,
            String host,
            int kafkaPort,
            int grpcPort,
            int clusterPort,
            @Nullable String rack,
            String version,
            NodeStatus status) {
        this(
                id,
                incarnation,
                host,
                kafkaPort,
                grpcPort,
                clusterPort,
                rack,
                version,
                status,
                0,
                null,
                null,
                TRANSACTION_VERSION,
                FeatureLevel.NEWEST,
                FeatureLevel.NEWEST,
                null);
    }

    public NodeImage withStatus(NodeStatus newStatus) {
        return new NodeImage(
                id,
                incarnation,
                host,
                kafkaPort,
                grpcPort,
                clusterPort,
                rack,
                version,
                newStatus,
                epoch,
                recordsId,
                minInsyncReplicas,
                transactionVersion,
                featureLevel,
                featureLevelMax,
                listeners);
    }

    public NodeImage withEpoch(long newEpoch) {
        return new NodeImage(
                id,
                incarnation,
                host,
                kafkaPort,
                grpcPort,
                clusterPort,
                rack,
                version,
                status,
                newEpoch,
                recordsId,
                minInsyncReplicas,
                transactionVersion,
                featureLevel,
                featureLevelMax,
                listeners);
    }

    public NodeImage withRecordsId(@Nullable String newId) {
        return new NodeImage(
                id,
                incarnation,
                host,
                kafkaPort,
                grpcPort,
                clusterPort,
                rack,
                version,
                status,
                epoch,
                newId,
                minInsyncReplicas,
                transactionVersion,
                featureLevel,
                featureLevelMax,
                listeners);
    }

    public NodeImage withMinInsyncReplicas(int number) {
        return new NodeImage(
                id,
                incarnation,
                host,
                kafkaPort,
                grpcPort,
                clusterPort,
                rack,
                version,
                status,
                epoch,
                recordsId,
                number,
                transactionVersion,
                featureLevel,
                featureLevelMax,
                listeners);
    }

    public NodeImage withFeatureLevels(int inUse, int max) {
        return new NodeImage(
                id,
                incarnation,
                host,
                kafkaPort,
                grpcPort,
                clusterPort,
                rack,
                version,
                status,
                epoch,
                recordsId,
                minInsyncReplicas,
                inUse >= TRANSACTIONS_LEVEL ? TRANSACTION_VERSION : null,
                inUse,
                max,
                listeners);
    }

    public NodeImage withListeners(@Nullable List<ListenerAddress> advertised) {
        return new NodeImage(
                id,
                incarnation,
                host,
                kafkaPort,
                grpcPort,
                clusterPort,
                rack,
                version,
                status,
                epoch,
                recordsId,
                minInsyncReplicas,
                transactionVersion,
                featureLevel,
                featureLevelMax,
                advertised);
    }

    /** Where the clients of that listener reach this node; empty if it has none of that name. */
    public Optional<ListenerAddress> listener(String name) {
        if (listeners == null) return Optional.of(new ListenerAddress(name, host, kafkaPort));
        return listeners.stream()
                .filter(listener -> listener.name().equals(name))
                .findFirst();
    }

    /**
     * Whether this process has all records that {@code former}, an earlier process of the same node, counted as stored.
     */
    public boolean hasRecordsOf(NodeImage former) {
        return recordsId != null && recordsId.equals(former.recordsId);
    }
}
