package akkord.protocol.services.deadletter;

import akkord.protocol.batch.RecordBatch;
import akkord.protocol.codec.LogRecord;
import akkord.protocol.codec.RecordHeader;
import akkord.protocol.domain.TopicPartition;
import akkord.protocol.queue.CopyId;
import akkord.protocol.queue.MessageHeaders;
import akkord.protocol.share.DeadLetter;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/**
 * Builds dead-letter records: the headers describe the failure (KIP-1191); key, value and other headers are the
 * original's.
 */
final class LetterRecords {

    private static final String TOPIC = "__dlq.errors.topic";
    private static final String PARTITION = "__dlq.errors.partition";
    private static final String OFFSET = "__dlq.errors.offset";
    private static final String GROUP = "__dlq.errors.group";
    private static final String DELIVERY_COUNT = "__dlq.errors.delivery.count";
    private static final String MESSAGE = "__dlq.errors.message";

    /** Bounds the size of a claim in the copy ledger. */
    private static final int RECORDS_MAX = 1_000;

    private final TopicPartition source;
    private final String group;
    private final int batchBytesMax;

    /** @param batchBytesMax a letter that would make a larger batch goes without its record */
    LetterRecords(TopicPartition source, String group, int batchBytesMax) {
        this.source = source;
        this.group = group;
        this.batchBytesMax = batchBytesMax;
    }

    /**
     * Returns a record for each of the offsets looked at, in their order, up to {@link #RECORDS_MAX}.
     *
     * @param idHeaders by a record's index, the header of its {@link CopyId} if it has one
     */
    List<LogRecord> of(
            List<DeadLetter> letters, OriginalRecords.Found found, IntFunction<List<RecordHeader>> idHeaders) {
        long count = Math.min(found.count(), RECORDS_MAX);
        List<LogRecord> records = new ArrayList<>();
        for (DeadLetter letter : letters)
            for (long offset = letter.first(); offset <= letter.last() && records.size() < count; offset++)
                records.add(of(letter, offset, found.records().get(offset), idHeaders.apply(records.size())));
        return records;
    }

    private LogRecord of(DeadLetter letter, long offset, @Nullable LogRecord original, List<RecordHeader> id) {
        List<RecordHeader> own = new ArrayList<>(headers(letter, offset));
        own.addAll(id);
        LogRecord bare = new LogRecord(null, null, own);
        if (original == null) return bare;
        List<RecordHeader> headers =
                new ArrayList<>(original.withoutHeader(CopyId.HEADER_NAME).headers());
        // Last, so that looking up the last header of a name finds this failure, not an earlier one.
        headers.addAll(bare.headers());
        LogRecord whole = new LogRecord(original.key(), original.value(), headers);
        return RecordBatch.HEADER_BYTES + whole.storedBytes() <= batchBytesMax ? whole : bare;
    }

    private List<RecordHeader> headers(DeadLetter letter, long offset) {
        return List.of(
                MessageHeaders.of(TOPIC, source.topic()),
                MessageHeaders.of(PARTITION, Integer.toString(source.partition())),
                MessageHeaders.of(OFFSET, Long.toString(offset)),
                MessageHeaders.of(GROUP, group),
                MessageHeaders.of(DELIVERY_COUNT, Integer.toString(letter.deliveries())),
                MessageHeaders.of(
                        MESSAGE,
                        switch (letter.cause()) {
                            case REJECTED -> "a member of the group rejected it";
                            case DELIVERED_TOO_OFTEN ->
                                "it was delivered as often as the group allows, and not accepted";
                        }));
    }
}
