package akkord.protocol.metadata;

import akkord.protocol.domain.ListenerAddress;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * A node as registered with the controller.
 *
 * @param incarnation another one at each start, see {@link Incarnation}
 * @param host the name or address clients and other nodes reach it at
 * @param status up, unreachable, leaving or down
 * @param epoch given by the controller, larger for each incarnation of the node than for those before: what the
 *     Kafka protocol calls the broker epoch
 * @param recordsId kept with the node's records and drawn anew whenever some that counted as stored may have been lost:
 *     not when it was stopped well, or only its process ended and not the machine, or it acknowledges from the disk.
 *     Null: not known, so every start may have lost some. A node that has lost some must catch up before it may lead
 * @param minInsyncReplicas its file's {@code min.insync.replicas}, by which it leads where nothing else was set. Null: an
 *     older Akkord does not tell
 * @param transactionVersion of Kafka's feature {@code transaction.version}. Builds of feature level 2 tell and read this in place of
 *     levels; null: 0.1.0
 * @param featureLevel given by the controller: the {@link FeatureLevel} that the node is to use, which is the cluster's
 * @param featureLevelMax the highest that its build knows
 * @param listeners of Kafka's protocol, as advertised; {@code host} and {@code kafkaPort} are the inter-broker listener's. Null: there is
 *     only that one, and it is PLAINTEXT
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

    /** Of Kafka's feature {@code transaction.version}, wherever there are {@link Feature#TRANSACTIONS}. */
    public static final int TRANSACTION_VERSION = 2;

    /** Builds from before feature levels neither send nor store them. */
    public NodeImage {
        int implied = transactionVersion == null ? FeatureLevel.FIRST : Feature.TRANSACTIONS.level();
        if (featureLevel == 0) featureLevel = implied;
        if (featureLevelMax == 0) featureLevelMax = implied;
    }

    /** One of this build that has not been given its epoch yet, and may have lost records. */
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
                Feature.TRANSACTIONS.isAllowedAt(inUse) ? TRANSACTION_VERSION : null,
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

    /** Whether this process has all that {@code former}, a process of the same node, counted as stored. */
    public boolean hasRecordsOf(NodeImage former) {
        return recordsId != null && recordsId.equals(former.recordsId);
    }
}
