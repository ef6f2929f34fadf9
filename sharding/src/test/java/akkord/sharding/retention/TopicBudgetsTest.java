package akkord.sharding.retention;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.testkit.typed.javadsl.ActorTestKit;
import akka.actor.testkit.typed.javadsl.TestProbe;
import akka.actor.typed.ActorRef;
import akkord.protocol.domain.TopicId;
import akkord.protocol.domain.TopicPartition;
import akkord.protocol.metadata.MetadataCache;
import akkord.protocol.metadata.MetadataImage;
import akkord.protocol.partition.LocalPartition;
import akkord.protocol.partition.LocalPartitions;
import akkord.protocol.retention.BudgetMessage;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** The actor receives both its own timers and the unwrapped messages of other nodes. */
class TopicBudgetsTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    private final ActorTestKit kit = ActorTestKit.create();

    @AfterEach
    void end() {
        kit.shutdownTestKit();
    }

    @Test
    void checksTheMetadataPeriodicallyAndAnswersOtherNodes() {
        TestProbe<MetadataImage> reads = kit.createTestProbe();
        MetadataCache metadata = new MetadataCache() {
            @Override
            public MetadataImage image() {
                reads.ref().tell(MetadataImage.EMPTY);
                return MetadataImage.EMPTY;
            }

            @Override
            public CompletionStage<MetadataImage> await(Predicate<MetadataImage> condition, Duration atMost) {
                return new CompletableFuture<>();
            }
        };
        TopicBudgets.Node node = new TopicBudgets.Node(1, new NoPartitions(), metadata, id -> Optional.empty());
        ActorRef<BudgetMessage> budgets = kit.spawn(TopicBudgets.create(node, Duration.ofMillis(50)));
        reads.receiveSeveralMessages(2, TIMEOUT);

        TestProbe<BudgetMessage> replies = kit.createTestProbe();
        TopicId topic = TopicId.random();
        budgets.tell(new BudgetMessage.TellStored(topic, List.of(0), replies.ref()));
        assertThat(replies.receiveMessage(TIMEOUT)).isEqualTo(new BudgetMessage.Stored(topic, List.of()));
    }

    private static final class NoPartitions implements LocalPartitions {
        @Override
        public @Nullable LocalPartition find(TopicPartition partition) {
            return null;
        }

        @Override
        public Collection<LocalPartition> all() {
            return List.of();
        }
    }
}
