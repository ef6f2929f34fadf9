package akkord.actors.partition;

import static org.assertj.core.api.Assertions.assertThat;

import akkord.protocol.batch.CopyProducer;
import akkord.protocol.config.Durability;
import akkord.protocol.partition.Acks;
import akkord.protocol.partition.AppendResult;
import akkord.protocol.partition.BatchBytes;
import akkord.protocol.partition.PartitionCommand;
import akkord.protocol.queue.ledger.Claim;
import akkord.protocol.queue.ledger.ClaimReply;
import akkord.protocol.time.SteadyTime;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A replica deletes no dead letter before the copy ledger has noted it. */
class UnreportedCopiesTest {

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void deletionWaitsForTheLedger(boolean byRetention, @TempDir Path data) {
        try (PartitionFixture node = new PartitionFixture(data, Durability.PAGE_CACHE).leading()) {
            CompletableFuture<Claim> report = new CompletableFuture<>();
            CompletableFuture<ClaimReply> reply = new CompletableFuture<>();
            node.copyLedger = claim -> {
                report.complete(claim);
                return reply;
            };
            node.assign(PartitionFixture.image(PartitionFixture.NODE, 1, 2), Map.of("retention.ms", "1"));
            appendCopy(node, 40);
            node.clockSetBy = Duration.ofDays(1);

            if (byRetention) node.partition.unsafeUpcast().tell(OwnMessage.Sweep.SEGMENTS);
            else node.deleteRecords(1);

            assertThat(PartitionFixture.await(report)).isEqualTo(Claim.ofCommitted(node.topicId, 0, 40));
            node.settle();
            assertThat(node.view().logStartOffset()).isZero();
            reply.complete(new ClaimReply.Noted(true));
            node.awaitView(view -> view.logStartOffset() == 1);
        }
    }

    private static void appendCopy(PartitionFixture node, int sequence) {
        ByteBuffer batch = MemoryRecords.withRecords(
                        Compression.NONE, new SimpleRecord(System.currentTimeMillis(), new byte[1]))
                .buffer();
        CopyProducer.stamp(batch, 1, sequence);
        CompletableFuture<AppendResult> answer = new CompletableFuture<>();
        node.partition.tell(new PartitionCommand.Append(
                BatchBytes.of(batch),
                Acks.ALL,
                SteadyTime.millis() + PartitionFixture.PATIENCE.toMillis(),
                CopyProducer.CONNECTION,
                answer::complete));
        PartitionFixture.appended(answer);
    }
}
