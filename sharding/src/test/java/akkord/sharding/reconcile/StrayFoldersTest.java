package akkord.sharding.reconcile;

import static org.assertj.core.api.Assertions.assertThat;

import akkord.protocol.domain.TopicId;
import akkord.protocol.domain.TopicPartition;
import akkord.protocol.metadata.MetadataImage;
import akkord.protocol.metadata.PartitionImage;
import akkord.protocol.metadata.TopicImage;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class StrayFoldersTest {

    private static final TopicId ORDERS = new TopicId(1, 1);
    private static final TopicId DELETED = new TopicId(2, 2);
    private static final MetadataImage IMAGE = MetadataImage.of(
            1,
            "cluster",
            1,
            Map.of(),
            Map.of(
                    "orders",
                    new TopicImage(
                            "orders",
                            ORDERS,
                            false,
                            Map.of(),
                            List.of(
                                    new PartitionImage(1, 0, 0, List.of(1), List.of(1)),
                                    new PartitionImage(2, 1, 1, List.of(2), List.of(2))))),
            Map.of());

    private static StrayFolders of(int partition, @Nullable TopicId topic) {
        return of(partition, topic, 0);
    }

    private static StrayFolders of(int partition, @Nullable TopicId topic, int lastEpoch) {
        return StrayFolders.of(new TopicPartition("orders", partition), topic, lastEpoch, 1, IMAGE, Set.of(DELETED));
    }

    @Test
    void whatTheClusterKnowsToBeGoneOrElsewhereGoes() {
        assertThat(of(0, DELETED)).isEqualTo(StrayFolders.DELETE);
        assertThat(of(1, ORDERS)).isEqualTo(StrayFolders.MOVED);
    }

    @Test
    void whatThisNodeHoldsIsNeverTouched() {
        assertThat(of(0, ORDERS)).isEqualTo(StrayFolders.ASSIGNED);
        assertThat(of(2, ORDERS)).as("more partitions than are known").isEqualTo(StrayFolders.ASSIGNED);
    }

    /** A controller restored from a copy may say that a node does not hold what was moved there since. */
    @Test
    void recordsOfAnEpochThatHasNotEndedStay() {
        assertThat(of(1, ORDERS, 2)).isEqualTo(StrayFolders.KEEP);
        assertThat(of(1, ORDERS, 1)).isEqualTo(StrayFolders.KEEP);
        assertThat(of(1, DELETED, 1)).isEqualTo(StrayFolders.DELETE);
    }

    @Test
    void whatNobodyKnowsStays() {
        assertThat(of(0, new TopicId(3, 3))).isEqualTo(StrayFolders.KEEP);
        assertThat(of(0, null)).isEqualTo(StrayFolders.KEEP);
    }
}
