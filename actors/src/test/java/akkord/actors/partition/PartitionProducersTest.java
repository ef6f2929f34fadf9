package akkord.actors.partition;

import static akkord.actors.partition.PartitionFixture.appended;
import static akkord.actors.partition.PartitionFixture.refused;
import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.typed.ActorRef;
import akkord.actors.partition.core.TestBatch;
import akkord.protocol.config.Durability;
import akkord.protocol.config.LiveSettings;
import akkord.protocol.domain.ErrorCode;
import akkord.protocol.domain.Refusal;
import akkord.protocol.domain.TopicId;
import akkord.protocol.metadata.PartitionImage;
import akkord.protocol.partition.Acks;
import akkord.protocol.partition.AppendResult;
import akkord.protocol.partition.LeaderLease;
import akkord.protocol.partition.PartitionCommand.DescribeProducers;
import akkord.protocol.partition.PartitionCommand.KnownProducer;
import akkord.protocol.partition.PartitionCommand.ProducersResult;
import akkord.protocol.partition.PartitionView;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class PartitionProducersTest {

    @TempDir
    Path data;

    private static ByteBuffer batch(int sequence) {
        return TestBatch.of("a", "b").producer(7, 0, sequence).build();
    }

    @Test
    void repeatsAreAnsweredWithTheFirstOffsetHoweverTheyAreWrittenTogether() {
        for (Durability durability : Durability.values()) {
            try (PartitionFixture node = new PartitionFixture(data.resolve(durability.name()), durability)) {
                node.leading();
                List<CompletableFuture<AppendResult>> answers = new ArrayList<>();
                for (int i = 0; i < 50; i++) {
                    answers.add(node.append(batch(i * 2), i % 2 == 0 ? Acks.ALL : Acks.LEADER));
                    answers.add(node.append(batch(i * 2), i % 3 == 0 ? Acks.ALL : Acks.LEADER));
                    answers.add(node.append(batch(i * 2), Acks.NONE));
                }
                for (int i = 0; i < answers.size(); i++)
                    assertThat(appended(answers.get(i)).baseOffset()).isEqualTo(i / 3 * 2L);
                refused(node.append(batch(200), Acks.ALL), ErrorCode.NOT_LEADER_OR_FOLLOWER);
                refused(node.append(batch(200), Acks.ALL), ErrorCode.OUT_OF_ORDER_SEQUENCE_NUMBER);
                node.settle();
                assertThat(node.view().logEndOffset()).isEqualTo(100);
                node.assertEveryBufferReleasedOnce();
            }
        }
    }

    @Test
    void anUnconfirmedLeaderGivesNoFinalErrorAndAnExpiredOneAcknowledgesNothingAlone() {
        try (PartitionFixture node = new PartitionFixture(data, Durability.PAGE_CACHE)) {
            node.leading();
            appended(node.append(batch(0), Acks.ALL));
            AtomicBoolean expired = new AtomicBoolean();
            node.registry.useLease(new LeaderLease() {
                @Override
                public boolean confirms(PartitionView view) {
                    return false;
                }

                @Override
                public boolean hasExpired(PartitionView view) {
                    return expired.get();
                }
            });

            for (int attempt = 0; attempt < 3; attempt++)
                refused(node.append(batch(200), Acks.ALL), ErrorCode.NOT_LEADER_OR_FOLLOWER);
            assertThat(node.deleteRecords(200).join().why().code()).isEqualTo(ErrorCode.NOT_LEADER_OR_FOLLOWER);
            appended(node.append(TestBatch.of("c").build(), Acks.LEADER));
            expired.set(true);
            refused(node.append(TestBatch.of("d").build(), Acks.LEADER), ErrorCode.NOT_LEADER_OR_FOLLOWER);

            node.registry.useLease(LeaderLease.UNLIMITED);
            refused(node.append(batch(200), Acks.ALL), ErrorCode.OUT_OF_ORDER_SEQUENCE_NUMBER);
        }
    }

    /** It can never be written then: its producer would stand still until its records expire. */
    @Test
    void theFirstBatchOfAProducerIsNotLeftOutBecauseThePartitionRefusedIt() {
        try (PartitionFixture node = new PartitionFixture(data, Durability.PAGE_CACHE)) {
            node.leading();
            for (int epoch = 2; epoch < 8; epoch += 2) {
                oneOfTwoInSync(node, epoch, 2);
                refused(node.append(batch(0), Acks.ALL), ErrorCode.NOT_ENOUGH_REPLICAS);
                oneOfTwoInSync(node, epoch + 1, 1);
                refused(node.append(batch(2), Acks.ALL), ErrorCode.NOT_LEADER_OR_FOLLOWER);
                refused(node.append(batch(4), Acks.ALL), ErrorCode.NOT_LEADER_OR_FOLLOWER);
            }
            for (int i = 0; i < 3; i++)
                assertThat(appended(node.append(batch(i * 2), Acks.ALL)).baseOffset())
                        .isEqualTo(i * 2L);
        }
    }

    @Test
    void theFirstBatchOfAProducerIsNotLeftOutBecauseTheDoorRefusedIt() {
        try (PartitionFixture node = new PartitionFixture(data, Durability.PAGE_CACHE)) {
            node.leading();
            Refusal away = new Refusal(ErrorCode.NOT_ENOUGH_REPLICAS, "the registry does not answer");
            for (int attempt = 0; attempt < 3; attempt++) {
                refused(node.appendRefused(batch(0), away), ErrorCode.NOT_ENOUGH_REPLICAS);
                refused(node.append(batch(2), Acks.ALL), ErrorCode.NOT_LEADER_OR_FOLLOWER);
            }
            for (int i = 0; i < 2; i++)
                assertThat(appended(node.append(batch(i * 2), Acks.ALL)).baseOffset())
                        .isEqualTo(i * 2L);
            node.settle();
            node.assertEveryBufferReleasedOnce();
        }
    }

    /** Java's client did so up to 2.4 when a batch was refused for good, here the very first that came in this epoch. */
    @Test
    void anotherBatchWithTheSameSequenceIsNotTakenForOneThatComesAgain() {
        try (PartitionFixture node = new PartitionFixture(data, Durability.PAGE_CACHE)) {
            node.leading();
            ByteBuffer wrong = batch(0);
            wrong.put(wrong.limit() - 1, (byte) ~wrong.get(wrong.limit() - 1));
            refused(node.append(wrong, Acks.ALL), ErrorCode.CORRUPT_MESSAGE);
            refused(node.append(batch(2), Acks.ALL), ErrorCode.NOT_LEADER_OR_FOLLOWER);
            refused(node.append(batch(2), Acks.ALL), ErrorCode.NOT_LEADER_OR_FOLLOWER);
            for (int i = 0; i < 3; i++)
                assertThat(appended(node.append(batch(i * 2), Acks.ALL)).baseOffset())
                        .isEqualTo(i * 2L);
        }
    }

    private static void oneOfTwoInSync(PartitionFixture node, int partitionEpoch, int minInSync) {
        List<Integer> replicas = List.of(PartitionFixture.NODE, PartitionFixture.OTHER_NODE);
        node.assign(
                new PartitionImage(PartitionFixture.NODE, 1, partitionEpoch, replicas, List.of(PartitionFixture.NODE)),
                Map.of("min.insync.replicas", Integer.toString(minInSync)));
    }

    @Test
    void aRepeatIsKnownAfterARestart() {
        TopicId topic = TopicId.random();
        try (PartitionFixture node = new PartitionFixture(data, Durability.PAGE_CACHE, topic)) {
            node.leading();
            appended(node.append(batch(0), Acks.ALL));
            appended(node.append(batch(2), Acks.ALL));
        }
        try (PartitionFixture node = new PartitionFixture(data, Durability.PAGE_CACHE, topic)) {
            node.leading();
            assertThat(appended(node.append(batch(2), Acks.ALL)).baseOffset()).isEqualTo(2);
            assertThat(appended(node.append(batch(4), Acks.ALL)).baseOffset()).isEqualTo(4);
        }
    }

    @Test
    void aProducerIsForgottenWhenItsTimeIsOverAndNotBefore() {
        try (PartitionFixture node = new PartitionFixture(data, Durability.PAGE_CACHE)) {
            node.leading();
            ActorRef<LogHousekeeping.Tick> housekeeping =
                    node.kit.spawn(LogHousekeeping.create(node.context), Partition.dispatcher());
            appended(node.append(batch(0), Acks.ALL));
            housekeeping.tell(LogHousekeeping.Tick.PRODUCERS);
            housekeeping.tell(LogHousekeeping.Tick.CHECKPOINT);
            node.awaitThat(() -> assertThat(node.logs.checkpoints).hasValue(1));
            node.settle();
            assertThat(producers(node)).hasSize(1);

            node.context
                    .brokerSettings()
                    .update(Map.of(LiveSettings.ALL_NODES, Map.of("producer.id.expiration.ms", "1")));
            node.awaitThat(() -> {
                housekeeping.tell(LogHousekeeping.Tick.PRODUCERS);
                assertThat(producers(node)).isEmpty();
            });
        }
    }

    private static List<KnownProducer> producers(PartitionFixture node) {
        CompletableFuture<ProducersResult> answer = new CompletableFuture<>();
        node.partition.tell(new DescribeProducers(answer::complete));
        return PartitionFixture.await(answer).producers();
    }
}
