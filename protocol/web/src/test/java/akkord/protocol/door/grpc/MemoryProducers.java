package akkord.protocol.door.grpc;

import akkord.protocol.batch.CopyProducer;
import akkord.protocol.batch.RecordBatch;
import akkord.protocol.domain.ErrorCode;
import akkord.protocol.domain.Refusal;
import akkord.protocol.partition.AppendResult;
import akkord.protocol.partition.AppendResult.Appended;
import akkord.protocol.partition.AppendResult.NotAppended;
import akkord.protocol.partition.PartitionCommand.KnownProducer;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** What a partition knows of numbered batches: where each is, and which comes next. */
final class MemoryProducers {

    /** Of older batches only that they are there. */
    private static final int REMEMBERED = 10;

    private record Key(long producerId, short epoch) {}

    private final Map<Key, Map<Integer, Long>> offsets = new HashMap<>();
    private final Map<Key, Integer> next = new HashMap<>();

    List<KnownProducer> known() {
        return next.entrySet().stream()
                .map(each -> new KnownProducer(
                        each.getKey().producerId, each.getKey().epoch, each.getValue() - 1, 0, -1, -1))
                .toList();
    }

    /** Null: to be written, at {@code baseOffset}. */
    @Nullable
    AppendResult judge(ByteBuffer batches, long baseOffset) {
        int at = batches.position();
        if (RecordBatch.producerId(batches, at) < 0) return null;
        Key key = new Key(RecordBatch.producerId(batches, at), RecordBatch.producerEpoch(batches, at));
        int sequence = RecordBatch.baseSequence(batches, at);
        Map<Integer, Long> all = offsets.computeIfAbsent(key, first -> new HashMap<>());
        Long known = all.get(sequence);
        long since = all.keySet().stream().filter(later -> later > sequence).count();
        boolean isLongAgo = known != null && since >= REMEMBERED;
        int count = 0;
        for (; at < batches.limit(); at += RecordBatch.sizeInBytes(batches, at))
            count += RecordBatch.recordCount(batches, at);
        at = batches.position();
        if (known != null && sequence + count > next.getOrDefault(key, 0))
            return new NotAppended(new Refusal(ErrorCode.OUT_OF_ORDER_SEQUENCE_NUMBER, "some are there, some are not"));
        if (isLongAgo) return new Appended(-1, RecordBatch.maxTimestamp(batches, at), 0);
        if (known != null) return new Appended(known, RecordBatch.maxTimestamp(batches, at), 0);
        // The ledger of copies does not give the numbers of a failed write again.
        if (sequence != next.getOrDefault(key, 0) && key.producerId != CopyProducer.ID)
            return new NotAppended(new Refusal(ErrorCode.NOT_LEADER_OR_FOLLOWER, "something before it is missing"));
        all.put(sequence, baseOffset);
        next.put(key, sequence + count);
        return null;
    }
}
