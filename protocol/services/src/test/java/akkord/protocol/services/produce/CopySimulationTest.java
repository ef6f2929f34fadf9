package akkord.protocol.services.produce;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static org.assertj.core.api.Assertions.assertThat;

import akkord.protocol.codec.LogRecord;
import akkord.protocol.domain.TopicId;
import akkord.protocol.domain.TopicPartition;
import akkord.protocol.partition.PartitionView;
import akkord.protocol.queue.CopyId;
import akkord.protocol.queue.ledger.Claim;
import akkord.protocol.queue.ledger.ClaimReply;
import akkord.protocol.queue.ledger.TopicCopies;
import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * Runs the leaders' filters and the ledger's rules while sources repeat their copies to any partition. Claims are lost and delayed, writes
 * are replicated in part, and any replica is elected, also one with an uncommitted tail, or one that was built after retention.
 */
class CopySimulationTest {

    private static final TopicId TOPIC = new TopicId(1, 2);
    private static final int COPIES = 24;

    @Test
    void aTopicStoresEveryCopyOnce() {
        for (long seed = 0; seed < Long.getLong("akkord.copies.seeds", 300); seed++)
            assertThat(new History(seed).run().sorted().toList())
                    .as("seed %d", seed)
                    .isEqualTo(LongStream.range(0, COPIES).boxed().toList());
    }

    private record Written(long number, int sequence) {}

    private static final class History {
        final Random random;
        final List<Partition> partitions = List.of(new Partition(0), new Partition(1));
        final List<Runnable> pending = new ArrayList<>();
        TopicCopies ledger = new TopicCopies(TopicCopies.Stored.EMPTY);
        boolean hasFaults = true;

        History(long seed) {
            random = new Random(seed);
        }

        Stream<Long> run() {
            for (int step = 0; step < 300; step++) {
                Partition any = partitions.get(random.nextInt(2));
                int dice = random.nextInt(23);
                if (dice < 5) any.send(random.longs(3, 0, 1 + step * COPIES / 300));
                else if (dice < 7) any.elect();
                else if (dice < 8) any.replicate(random.nextInt(3));
                else if (dice < 9) ledger = new TopicCopies(ledger.stored());
                else if (dice < 11) any.reportAndDelete();
                else if (dice < 12) any.rebuildFollower();
                else if (!pending.isEmpty())
                    pending.remove(random.nextInt(pending.size())).run();
            }
            hasFaults = false;
            for (int round = 0; round < 5; round++) {
                partitions.forEach(each -> each.replicate(COPIES));
                partitions.get(0).send(LongStream.range(0, COPIES));
                while (!pending.isEmpty()) pending.remove(0).run();
            }
            return partitions.stream()
                    .flatMap(each -> each.leader.records.stream())
                    .map(Written::number);
        }

        boolean fails(int oneIn) {
            return hasFaults && random.nextInt(oneIn) == 0;
        }

        CompletionStage<ClaimReply> ask(Claim claim) {
            CompletableFuture<ClaimReply> reply = new CompletableFuture<>();
            pending.add(() -> reply.complete(ledger.claim(claim)));
            if (fails(4)) reply.complete(new ClaimReply.Unavailable());
            return reply;
        }

        final class Partition {
            final int number;
            Replica leader = new Replica(this);
            Replica follower = new Replica(this);
            int committed;
            int logStart;

            Partition(int number) {
                this.number = number;
            }

            void send(LongStream numbers) {
                send(numbers.mapToObj(each -> new LogRecord(
                                null, ByteString.EMPTY, List.of(new CopyId("source", each, 0).header(TOPIC))))
                        .toList());
            }

            /** A former leader may still take itself for the leader. */
            void send(List<LogRecord> copies) {
                Replica to = follower.epoch != leader.epoch && fails(6) ? follower : leader;
                to.filter
                        .append(to, copies)
                        .thenAccept(others -> others.forEach(
                                (other, theirs) -> partitions.get(other).send(theirs)));
            }

            void reportAndDelete() {
                int below = committed;
                if (below > leader.knownFrom)
                    ask(Claim.ofCommitted(TOPIC, number, leader.records.get(below - 1).sequence))
                            .thenAccept(reply -> {
                                if (reply instanceof ClaimReply.Noted) logStart = Math.max(logStart, below);
                            });
            }

            void rebuildFollower() {
                replicate(0);
                follower.knownFrom = logStart;
            }

            void elect() {
                Replica former = leader;
                leader = follower;
                follower = former;
                leader.epoch = former.epoch + 1;
            }

            void replicate(int countMax) {
                committed = Math.min(leader.records.size(), committed + countMax);
                follower.records = new ArrayList<>(leader.records.subList(0, committed));
                follower.endedEpoch = follower.epoch;
                leader.highWatermark = committed;
            }
        }

        final class Replica implements CopyFilter.Log {
            final Partition partition;
            final CopyFilter filter = new CopyFilter(History.this::ask, Runnable::run);
            List<Written> records = new ArrayList<>();
            int epoch;
            int endedEpoch = -1;
            int highWatermark;

            /** The replica has never had the earlier records. They stay in the list for the final count. */
            int knownFrom;

            Replica(Partition partition) {
                this.partition = partition;
            }

            @Override
            public PartitionView view() {
                PartitionView.Role role = endedEpoch == epoch ? PartitionView.Role.FOLLOWER : PartitionView.Role.LEADER;
                return new PartitionView(
                        new TopicPartition("t", partition.number),
                        TOPIC,
                        role,
                        1,
                        epoch,
                        null,
                        0,
                        highWatermark,
                        highWatermark,
                        records.size(),
                        null);
            }

            @Override
            public CompletionStage<Integer> lastSequence() {
                return completedFuture(records.size() <= knownFrom ? -1 : records.get(records.size() - 1).sequence);
            }

            @Override
            public CompletionStage<?> append(List<LogRecord> copies, int leaderEpoch, int firstSequence) {
                return CompletableFuture.runAsync(
                        () -> {
                            if (leaderEpoch != epoch || endedEpoch == epoch || fails(6))
                                throw new IllegalStateException("refused");
                            int sequence = firstSequence;
                            for (LogRecord copy : copies)
                                records.add(new Written(
                                        CopyId.of(TOPIC, copy.headers())
                                                .orElseThrow()
                                                .number(),
                                        sequence++));
                            if (partition.leader != this || fails(3)) throw new IllegalStateException("not replicated");
                            partition.replicate(records.size());
                        },
                        pending::add);
            }
        }
    }
}
