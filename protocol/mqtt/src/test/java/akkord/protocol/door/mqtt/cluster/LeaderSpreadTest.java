package akkord.protocol.door.mqtt.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import akkord.protocol.domain.TopicId;
import akkord.protocol.domain.TopicIdPartition;
import akkord.protocol.door.mqtt.state.Routes;
import akkord.protocol.metadata.MetadataCache;
import akkord.protocol.metadata.MetadataImage;
import akkord.protocol.metadata.PartitionImage;
import akkord.protocol.metadata.TopicImage;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class LeaderSpreadTest {

    private static final TopicId ID = new TopicId(1, 1);

    private final Queue<CompletableFuture<Void>> spreads = new ArrayDeque<>();
    private final LeaderSpread spread = new LeaderSpread(new Metadata());
    private MetadataImage image = MetadataImage.EMPTY;
    private boolean isConfirmed = true;

    @Test
    void aWriteWaitsOnceForEachNewTopicPartitionOrLeader() {
        assertWaitsOnce(ID, 0);
        assertWaitsOnce(ID, 0, 0);
        assertWaitsOnce(ID, 0, 2);
        assertWaitsOnce(new TopicId(1, 2), 0, 2);
    }

    @Test
    void aNewImageWithTheSameLeadersSharesTheWait() {
        setTopic(ID, 0);
        assertThat(spread.await("mqtt")).isNotDone();
        assertWaitsOnce(ID, 0);
    }

    @Test
    void subscribersOfANodeThatTheSpreadHasMissedWaitForAnUnknownPartition() {
        PublisherOrder order = new PublisherOrder(
                unknown -> false,
                new Metadata(),
                () -> new Routes("mqtt", List.of()),
                Map.of(),
                false,
                () -> true,
                CompletableFuture::new);
        assertThat(order.willBeRead(new TopicIdPartition(ID, 7))).isFalse();

        isConfirmed = false;
        assertThat(order.willBeRead(new TopicIdPartition(ID, 7))).isTrue();
    }

    private void assertWaitsOnce(TopicId id, int... epochs) {
        setTopic(id, epochs);
        assertThat(spread.await("mqtt")).isNotDone();
        spreads.remove().complete(null);
        assertThat(spread.await("mqtt")).isCompleted();
    }

    private void setTopic(TopicId id, int... epochs) {
        List<PartitionImage> partitions = IntStream.of(epochs)
                .mapToObj(epoch -> new PartitionImage(1, epoch, 0, List.of(1), List.of(1)))
                .toList();
        TopicImage topic = new TopicImage("mqtt", id, false, Map.of(), partitions);
        image = MetadataImage.of(image.version() + 1, "cluster", 1, Map.of(), Map.of("mqtt", topic), Map.of());
    }

    private final class Metadata implements MetadataCache {
        @Override
        public MetadataImage image() {
            return image;
        }

        @Override
        public CompletionStage<MetadataImage> await(Predicate<MetadataImage> condition, Duration atMost) {
            throw new AssertionError("not used");
        }

        @Override
        public boolean isConfirmed() {
            return isConfirmed;
        }

        @Override
        public CompletionStage<Void> spreadOrAwaitExpiry() {
            CompletableFuture<Void> done = new CompletableFuture<>();
            spreads.add(done);
            return done;
        }
    }
}
