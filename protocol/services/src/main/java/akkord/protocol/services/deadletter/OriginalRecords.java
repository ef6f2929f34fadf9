package akkord.protocol.services.deadletter;

import akkord.protocol.codec.LogRecord;
import akkord.protocol.domain.ErrorCode;
import akkord.protocol.domain.RefusedException;
import akkord.protocol.domain.TopicPartition;
import akkord.protocol.grpc.v1.Fetch;
import akkord.protocol.grpc.v1.FetchRequest;
import akkord.protocol.grpc.v1.FetchResponse;
import akkord.protocol.grpc.v1.PartitionRecords;
import akkord.protocol.grpc.v1.SkippedBatches;
import akkord.protocol.grpc.v1.Start;
import akkord.protocol.services.client.TopicCalls;
import akkord.protocol.services.common.RecordProtos;
import akkord.protocol.share.DeadLetter;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Reads the original records for one dead-letter copy from the partition's leader. If retention, compaction or an
 * unclean election has removed a record, or it cannot be decoded, its letter is written without it.
 */
final class OriginalRecords {

    /** Letters so many offsets apart are likely to lie in one batch. */
    private static final int NEAR = 1_000;

    private final Fetch fetch;
    private final TopicPartition source;
    private final List<DeadLetter> letters;
    private final int bytesMax;
    private final Map<Long, LogRecord> records = new HashMap<>();
    private int at;
    private long offset;
    private long logStart;
    private long logEnd;
    private long count;
    private long bytes;

    /** @param count so many offsets, from the first on, were looked at @param records by their offset */
    record Found(long count, Map<Long, LogRecord> records) {

        static Found none(List<DeadLetter> letters) {
            return new Found(letters.stream().mapToLong(DeadLetter::count).sum(), Map.of());
        }
    }

    private OriginalRecords(Fetch fetch, TopicPartition source, List<DeadLetter> letters, int bytesMax) {
        this.fetch = fetch;
        this.source = source;
        this.letters = letters;
        this.bytesMax = bytesMax;
        this.offset = letters.get(0).first();
    }

    /** Fails when the partition cannot be read now. @param bytesMax ends behind the record that reaches it */
    static CompletionStage<Found> read(Fetch fetch, TopicPartition source, List<DeadLetter> letters, int bytesMax) {
        OriginalRecords originals = new OriginalRecords(fetch, source, letters, bytesMax);
        return originals.ask(TopicCalls.LATEST, 1).thenCompose(end -> {
            originals.logStart = end.getLogStartOffset();
            originals.logEnd = end.getHighWatermark();
            return originals.readOn();
        });
    }

    private CompletionStage<Found> readOn() {
        while (at < letters.size() && bytes < bytesMax) {
            DeadLetter letter = letters.get(at);
            if (offset > letter.last()) {
                at++;
                if (at < letters.size()) offset = letters.get(at).first();
            } else if (offset < logStart) goTo(Math.min(letter.last() + 1, logStart));
            else if (offset >= logEnd) goTo(letter.last() + 1);
            else
                return ask(TopicCalls.at(offset), bytesAsked(letter)).thenCompose(read -> {
                    take(read);
                    return readOn();
                });
        }
        return CompletableFuture.completedFuture(new Found(count, records));
    }

    /** For an isolated record, 1 byte, which returns just its batch; otherwise the remaining byte budget. */
    private int bytesAsked(DeadLetter letter) {
        boolean isAlone = offset == letter.last() && !(isFurther(at + 1, offset + NEAR));
        return isAlone ? 1 : (int) (bytesMax - bytes);
    }

    /** Whether letter {@code which} exists and starts between the current offset and {@code end}. */
    private boolean isFurther(int which, long end) {
        return which < letters.size()
                && letters.get(which).first() >= offset
                && letters.get(which).first() < end;
    }

    /** Keeps the response's records for the current letter and the following ones. */
    private void take(PartitionRecords read) {
        long end = read.getNextOffset();
        if (end <= offset)
            throw new RefusedException(
                    ErrorCode.OFFSET_NOT_AVAILABLE, "offset " + offset + " of " + source + " cannot be read now");
        int i = 0;
        while (true) {
            DeadLetter letter = letters.get(at);
            long until = Math.min(letter.last() + 1, end);
            for (; i < read.getRecordsCount() && read.getRecords(i).getOffset() < until; i++)
                if (read.getRecords(i).getOffset() >= offset) keep(RecordProtos.record(read.getRecords(i)));
            goTo(until);
            if (offset <= letter.last() || !isFurther(at + 1, end)) return;
            offset = letters.get(++at).first();
        }
    }

    /** Stores a copy, because a locally read record would keep its whole decompressed batch in memory. */
    private void keep(LogRecord record) {
        records.put(record.offset(), record.detached());
        bytes += record.storedBytes();
    }

    private void goTo(long next) {
        count += next - offset;
        offset = next;
    }

    private CompletionStage<PartitionRecords> ask(Start start, int most) {
        FetchRequest request = FetchRequest.newBuilder()
                .setMaxBytes(most)
                .setUntilEnd(true)
                .setExactEnd(true)
                // The record was delivered, so read it whatever its transaction's outcome.
                .setUncommitted(true)
                .setSkip(SkippedBatches.SKIPPED_BATCHES_UNDECODABLE)
                .addPartitions(TopicCalls.from(source, start))
                .build();
        return fetch.fetch(request).thenApply(this::only);
    }

    private PartitionRecords only(FetchResponse response) {
        if (response.getPartitionsCount() == 1 && !response.getPartitions(0).hasError())
            return response.getPartitions(0);
        String why = response.getPartitionsCount() == 1
                ? response.getPartitions(0).getError().getMessage()
                : "nothing can be read of it";
        throw new RefusedException(ErrorCode.LEADER_NOT_AVAILABLE, source + " cannot be read now: " + why);
    }
}
