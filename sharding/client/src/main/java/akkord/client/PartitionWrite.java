package akkord.client;

import akkord.protocol.grpc.v1.BatchesResult;
import akkord.protocol.grpc.v1.NewRecord;
import akkord.protocol.grpc.v1.PartitionBatches;
import akkord.protocol.grpc.v1.TopicLayout;
import akkord.sharding.client.BatchEncoder;
import akkord.sharding.client.ServerRefusedException;
import akkord.sharding.client.TopicRouter;
import java.time.Instant;
import java.util.List;

/** One partition's records of a round, encoded with their sequence numbers. Every attempt sends the same bytes. */
final class PartitionWrite {

    private final TopicPartition partition;
    private final List<PendingRecord> records;
    private final TopicLayout layout;
    private final BatchEncoder encoder;
    private final Sequences sequences;
    private final Sequences.Numbers numbers;
    private final PartitionBatches batches;

    PartitionWrite(TopicPartition partition, List<PendingRecord> records, TopicRouter router, Sequences sequences) {
        this.partition = partition;
        this.records = records;
        this.layout = router.layout();
        this.encoder = router.encoder();
        this.sequences = sequences;
        this.numbers = sequences.begin(partition);
        List<NewRecord> contents =
                records.stream().map(pending -> pending.record().content()).toList();
        this.batches = PartitionBatches.newBuilder()
                .setPartition(partition.partition())
                .setBatches(encoder.encode(contents, numbers.producerId(), numbers.epoch(), numbers.sequence()))
                .build();
    }

    String topic() {
        return partition.topic();
    }

    /** The layout by which the records were routed. */
    TopicLayout layout() {
        return layout;
    }

    /** -1 if the layout has no such partition, or no leader for it. */
    int leader() {
        int number = partition.partition();
        return number >= 0 && number < layout.getLeadersCount() ? layout.getLeaders(number) : -1;
    }

    PartitionBatches batches() {
        return batches;
    }

    void written(BatchesResult result) {
        sequences.written(partition, numbers, records.size());
        for (int i = 0; i < records.size(); i++) {
            PendingRecord pending = records.get(i);
            long offset = result.getBaseOffset() < 0 ? -1 : result.getBaseOffset() + i;
            long millis = encoder.storedTimestampMillis(pending.record().content(), result.getAppendTimeMs());
            pending.acknowledgement()
                    .complete(new RecordMetadata(topic(), partition.partition(), offset, Instant.ofEpochMilli(millis)));
        }
    }

    void fail(ServerRefusedException why) {
        for (PendingRecord pending : records) pending.acknowledgement().completeExceptionally(why);
    }
}
