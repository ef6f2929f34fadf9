package akkord.sharding.reconcile;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.testkit.typed.javadsl.ActorTestKit;
import akka.actor.testkit.typed.javadsl.TestProbe;
import akka.actor.typed.ActorRef;
import akka.cluster.sharding.typed.ShardingEnvelope;
import akkord.protocol.domain.TopicId;
import akkord.protocol.domain.TopicPartition;
import akkord.protocol.metadata.MetadataImage;
import akkord.protocol.metadata.PartitionImage;
import akkord.protocol.metadata.TopicImage;
import akkord.protocol.partition.LocalPartition;
import akkord.protocol.partition.LocalPartitions;
import akkord.protocol.partition.PartitionCommand;
import akkord.protocol.partition.PartitionView;
import akkord.sharding.allocation.ReplicaId;
import java.time.Duration;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class ReconciliationTest {

    private static final Duration DEADLINE = Duration.ofSeconds(20);
    private static final TopicId TOPIC = new TopicId(1, 1);

    private final ActorTestKit kit = ActorTestKit.create();
    private final RequestedPartitions requested = new RequestedPartitions(3);

    @AfterEach
    void stop() {
        kit.shutdownTestKit();
    }

    @Test
    void aFailureDoesNotEndIt() {
        TestProbe<ShardingEnvelope<PartitionCommand>> region = kit.createTestProbe();
        FailingOnce local = new FailingOnce();
        ActorRef<Reconciliation.Command> reconciliation =
                kit.spawn(Reconciliation.create(1, 10, 1, region.getRef(), local, requested, Duration.ofMillis(20)));
        reconciliation.tell(new Reconciliation.ImageChanged(image(1)));

        region.receiveMessage(DEADLINE);
        assertThat(region.receiveMessage(DEADLINE).message()).isInstanceOf(PartitionCommand.Assign.class);
        assertThat(local.asked.get()).as("it has failed before").isGreaterThan(1);
    }

    @Test
    void anOpenReplicaHearsOfADecisionThatTheRegionHasDropped() {
        TestProbe<PartitionCommand> replica = kit.createTestProbe();
        ActorRef<Reconciliation.Command> reconciliation = kit.spawn(Reconciliation.create(
                1, 10, 1, kit.system().ignoreRef(), new Open(replica.getRef()), requested, Duration.ofHours(1)));

        reconciliation.tell(new Reconciliation.ImageChanged(image(1)));
        reconciliation.tell(new Reconciliation.ImageChanged(image(2)));

        for (int epoch = 1; epoch <= 2; epoch++)
            assertThat(replica.expectMessageClass(PartitionCommand.Assign.class, DEADLINE)
                            .image()
                            .partitionEpoch())
                    .isEqualTo(epoch);
    }

    @Test
    void theLatestRequestedReplicasAreOpenedFirstAndEveryReplicaOnce() {
        TestProbe<ShardingEnvelope<PartitionCommand>> region = kit.createTestProbe();
        ActorRef<Reconciliation.Command> reconciliation = kit.spawn(Reconciliation.create(
                1, 1, 1, region.getRef(), new Open(kit.system().ignoreRef()), requested, Duration.ofHours(1)));
        requested.add(new TopicPartition("orders", 5)); // dropped: only three are kept
        requested.add(new TopicPartition("orders", 2));
        requested.add(new TopicPartition("unknown", 1));
        requested.add(new TopicPartition("orders", 4));
        CompletableFuture<Integer> open = new CompletableFuture<>();

        reconciliation.tell(new Reconciliation.ImageChanged(image(1, 6)));
        reconciliation.tell(new Reconciliation.AwaitOpen(1, open));

        assertThat(region.receiveSeveralMessages(6, DEADLINE))
                .extracting(sent -> ReplicaId.parse(sent.entityId()).partition())
                .containsExactly(0, 4, 2, 1, 3, 5);
        assertThat(open).succeedsWithin(DEADLINE).isEqualTo(6);
    }

    private static MetadataImage image(int partitionEpoch) {
        return image(partitionEpoch, 1);
    }

    private static MetadataImage image(int partitionEpoch, int partitions) {
        PartitionImage partition = new PartitionImage(1, 0, partitionEpoch, List.of(1), List.of(1));
        TopicImage topic = new TopicImage("orders", TOPIC, false, Map.of(), Collections.nCopies(partitions, partition));
        return new MetadataImage(
                partitionEpoch, "cluster", 1, Map.of(), Map.of("orders", topic), Map.of(TOPIC, "orders"), Map.of());
    }

    private record Open(ActorRef<PartitionCommand> actor) implements LocalPartitions, LocalPartition {

        @Override
        public LocalPartition find(TopicPartition partition) {
            return this;
        }

        @Override
        public Collection<LocalPartition> all() {
            return List.of(this);
        }

        @Override
        public PartitionView view() {
            return new PartitionView(
                    new TopicPartition("orders", 0), TOPIC, PartitionView.Role.LEADER, 1, 0, null, 0, 0, 0, 0, null);
        }
    }

    private static final class FailingOnce implements LocalPartitions {
        private final AtomicInteger asked = new AtomicInteger();

        @Override
        public @Nullable LocalPartition find(TopicPartition partition) {
            if (asked.getAndIncrement() == 0) throw new IllegalStateException("impossible");
            return null;
        }

        @Override
        public Collection<LocalPartition> all() {
            return List.of();
        }
    }
}
