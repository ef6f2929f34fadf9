package akkord.actors.partition.core;

import akkord.actors.partition.core.RecordWalk.MalformedRecord;
import akkord.protocol.batch.RecordBatch;
import akkord.protocol.config.TimestampType;
import akkord.protocol.config.TopicSettings;
import akkord.protocol.domain.ErrorCode;
import akkord.protocol.partition.AppendResult.RecordFault;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A topic's rules for single records: a key if it is compacted, a timestamp within bounds, and a maximum size. A queue
 * accepts only records that it can decode, because it could not deliver others. Records are read only if the topic's settings or the
 * batch header require it.
 */
record RecordRules(TopicSettings settings) {

    /** The maximum number of invalid records listed in a refusal. */
    private static final int FAULTS_MAX = 1000;

    private static final int FAULTS_IN_SENTENCE = 3;

    /** The most headers of a queue's message. A node with a heap of 40 MiB can decode so many. */
    private static final int QUEUE_HEADERS_MAX = 10_000;

    /** Why a batch is refused, and which of its records are invalid. */
    record Verdict(ErrorCode code, String sentence, List<RecordFault> records) {}

    /** Whether the records of the batch at {@code at} must be read, because its header is not enough to validate it. */
    boolean lookAtRecords(ByteBuffer batches, int at, long nowMillis) {
        if (settings.cleanupPolicy().compacts() || settings.isQueue()) return true;
        if (RecordBatch.compressionCodec(batches, at) != 0 && settings.maxDecompressedRecordBytes() < Integer.MAX_VALUE)
            return true;
        if (stampsAppendTime()) return false;
        if (lacksMaxTimestamp(batches, at)) return true;
        return settings.timestampBeforeMaxMillis() != Long.MAX_VALUE
                || isOutOfRange(RecordBatch.baseTimestamp(batches, at), nowMillis)
                || isOutOfRange(RecordBatch.maxTimestamp(batches, at), nowMillis);
    }

    /**
     * Whether the header of the batch at {@code at} lacks the max timestamp. Some producers omit it (Sarama before
     * 1.45.1), but searches by time and retention depend on it.
     */
    boolean lacksMaxTimestamp(ByteBuffer batches, int at) {
        return !stampsAppendTime() && RecordBatch.maxTimestamp(batches, at) < 0;
    }

    /**
     * Writes the max timestamp into the header, if any record has a timestamp.
     *
     * @param records the batch's validated, uncompressed records, between {@code from} and {@code end}
     */
    static void addMaxTimestamp(ByteBuffer batches, int at, ByteBuffer records, int from, int end) {
        long base = RecordBatch.baseTimestamp(batches, at);
        long latest = RecordBatch.NO_TIMESTAMP;
        RecordWalk walk = new RecordWalk(records, from, end);
        try {
            while (!walk.isAtEnd()) {
                walk.next();
                latest = Math.max(latest, base + walk.timestampDelta());
            }
        } catch (MalformedRecord unchecked) {
            return; // the header stays as it came
        }
        if (latest >= 0) RecordBatch.setMaxTimestamp(batches, at, latest);
    }

    /**
     * Judges the records of the batch at {@code at}; null if there is nothing wrong.
     *
     * @param records uncompressed, between {@code from} and {@code end}
     */
    @Nullable
    Verdict check(ByteBuffer batches, int at, ByteBuffer records, int from, int end, long nowMillis) {
        RecordWalk walk = new RecordWalk(records, from, end);
        Faults faults = new Faults();
        long base = RecordBatch.baseTimestamp(batches, at);
        boolean compressed = RecordBatch.compressionCodec(batches, at) != 0;
        int count = RecordBatch.recordCount(batches, at);
        try {
            for (int index = 0; index < count; index++) {
                walk.next();
                checkRecord(walk, index, base, compressed, nowMillis, faults);
                if (settings.isQueue() && walk.countHeaders() > QUEUE_HEADERS_MAX)
                    faults.add(index, "a queue's message can have at most " + QUEUE_HEADERS_MAX + " headers");
            }
        } catch (MalformedRecord malformed) {
            return cannotBeToldApart();
        }
        if (!walk.isAtEnd()) return cannotBeToldApart();
        return faults.isEmpty() ? checkHeader(batches, at, nowMillis) : faults.verdict();
    }

    /** Checks the header's max timestamp. An error here names no record. */
    private @Nullable Verdict checkHeader(ByteBuffer batches, int at, long nowMillis) {
        long latest = RecordBatch.maxTimestamp(batches, at);
        if (!isOutOfRange(latest, nowMillis)) return null;
        return new Verdict(
                ErrorCode.INVALID_TIMESTAMP, "of the batch, the largest " + outOfRange(latest, nowMillis), List.of());
    }

    private void checkRecord(
            RecordWalk walk, int index, long baseTimestamp, boolean compressed, long nowMillis, Faults faults) {
        if (walk.offsetDelta() != index)
            faults.add(index, "the record has the offset delta " + walk.offsetDelta() + ", not " + index);
        if (settings.cleanupPolicy().compacts() && !walk.hasKey())
            faults.add(index, "the topic is compacted: every record needs a key, and this one has none");
        if (compressed && walk.sizeInBytes() > settings.maxDecompressedRecordBytes())
            faults.add(
                    index,
                    "the record has " + walk.sizeInBytes() + " bytes; max.decompressed.message.bytes is "
                            + settings.maxDecompressedRecordBytes());
        long timestamp = baseTimestamp + walk.timestampDelta();
        if (isOutOfRange(timestamp, nowMillis)) faults.addTime(index, outOfRange(timestamp, nowMillis));
    }

    boolean isOutOfRange(long timestamp, long nowMillis) {
        if (stampsAppendTime() || timestamp == RecordBatch.NO_TIMESTAMP) return false;
        return timestamp < 0
                || nowMillis - timestamp > settings.timestampBeforeMaxMillis()
                || timestamp - nowMillis > settings.timestampAfterMaxMillis();
    }

    private String outOfRange(long timestamp, long nowMillis) {
        return "timestamp " + timestamp + " is out of range: from " + settings.timestampBeforeMaxMillis()
                + " ms before (message.timestamp.before.max.ms) to " + settings.timestampAfterMaxMillis()
                + " ms after (message.timestamp.after.max.ms) the broker's time, which is " + nowMillis;
    }

    private boolean stampsAppendTime() {
        return settings.timestampType() == TimestampType.LOG_APPEND_TIME;
    }

    private static Verdict cannotBeToldApart() {
        return new Verdict(ErrorCode.INVALID_RECORD, "the records in a batch cannot be told apart", List.of());
    }

    /** The invalid records of one batch. An invalid timestamp determines the error code, as in Kafka. */
    private static final class Faults {

        private final List<RecordFault> faults = new ArrayList<>();
        private boolean wrongTime;

        void add(int index, String what) {
            if (faults.size() < FAULTS_MAX) faults.add(new RecordFault(index, what));
        }

        void addTime(int index, String what) {
            wrongTime = true;
            add(index, what);
        }

        boolean isEmpty() {
            return faults.isEmpty();
        }

        Verdict verdict() {
            StringBuilder sentence = new StringBuilder();
            for (RecordFault fault : faults.subList(0, Math.min(FAULTS_IN_SENTENCE, faults.size())))
                sentence.append(sentence.isEmpty() ? "record " : "; record ")
                        .append(fault.index())
                        .append(": ")
                        .append(fault.what());
            if (faults.size() > FAULTS_IN_SENTENCE) sentence.append("; and others");
            ErrorCode code = wrongTime ? ErrorCode.INVALID_TIMESTAMP : ErrorCode.INVALID_RECORD;
            return new Verdict(code, sentence.toString(), List.copyOf(faults));
        }
    }
}
