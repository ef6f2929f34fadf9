package akkord.protocol.backup;

import akka.actor.typed.ActorSystem;
import akka.actor.typed.Extension;
import akka.actor.typed.ExtensionId;
import akkord.protocol.domain.ErrorCode;
import akkord.protocol.domain.RefusedException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/** The tiered topics of any cluster in this node's object store, as {@code akkord restore --from-store} reads them. Any thread. */
public interface StoredTopics {

    /** The topics of the cluster with this id, or of all clusters if it is empty. */
    CompletionStage<List<Topic>> list(String clusterId);

    /** Finds the transactions that the store has whole, among the topics in these {@link Topic#folder}s. */
    CompletionStage<Cut> cut(List<String> folders);

    /**
     * Copies a partition's remote segments for a topic that is not tiered yet. Its leader continues after them when tiering is
     * switched on.
     */
    CompletionStage<Restored> restore(String folder, String topic, int partition, Cut cut);

    /**
     * @param folder where its objects are
     * @param completeUntilMillis the store has every record that was appended to any partition before this time
     */
    record Topic(
            String clusterId,
            String folder,
            String name,
            int partitions,
            int replicationFactor,
            Map<String, String> config,
            long completeUntilMillis) {}

    /**
     * A committed transaction is restored as committed if one of its markers was appended before {@code untilMillis}. All its
     * records were appended before that marker, so the store has them.
     *
     * @param lastWhole the number of the last such transaction, for the producer ids whose markers lie on both sides of that time
     */
    record Cut(long untilMillis, Map<Long, Integer> lastWhole) {}

    /** @param abortedTransactions committed transactions that were restored as aborted, because the store may lack a part of them */
    record Restored(long startOffset, long endOffset, long bytes, int abortedTransactions) {}

    /** Holds the node's instance, which exists once it has an object store and the cluster's feature level allows tiering. */
    final class OfNode implements Extension {

        private static final ExtensionId<OfNode> ID = new ExtensionId<>() {
            @Override
            public OfNode createExtension(ActorSystem<?> system) {
                return new OfNode();
            }
        };

        private volatile @Nullable StoredTopics topics;

        private OfNode() {}

        public static void set(ActorSystem<?> system, StoredTopics topics) {
            ID.apply(system).topics = topics;
        }

        /** @throws RefusedException the node has no object store */
        public static StoredTopics get(ActorSystem<?> system) {
            StoredTopics topics = ID.apply(system).topics;
            if (topics != null) return topics;
            throw new RefusedException(
                    ErrorCode.INVALID_REQUEST,
                    "this node has no object store: set akkord.store.bucket or akkord.store.folder");
        }
    }
}
