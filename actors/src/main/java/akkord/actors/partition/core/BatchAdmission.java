package akkord.actors.partition.core;

import akkord.protocol.batch.RecordBatch;
import akkord.protocol.config.TimestampType;
import akkord.protocol.config.TopicSettings;
import akkord.protocol.domain.ErrorCode;
import akkord.protocol.domain.Refusal;
import akkord.protocol.domain.TopicPartition;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Validates a client's batches by their headers and checksums. It decompresses nothing, and reads records only if
 * {@link RecordRules} requires it. Valid batches are stored as they are, after {@link #assign} has written the leader's
 * fields into them. Batches that need another codec, and compressed batches whose records must be checked, go through
 * {@link Preparation} first.
 */
public final class BatchAdmission {

    private static final int CODEC_MAX = 4;

    private final TopicPartition partition;
    private final TopicSettings settings;
    private final RecordRules rules;
    private final Preparation preparation;

    /**
     * @param decompressedBytesMax the limit for one batch after decompression
     * @param readableBytesMax the same limit of the readers that deliver a queue's messages
     */
    public BatchAdmission(
            TopicPartition partition, TopicSettings settings, int decompressedBytesMax, int readableBytesMax) {
        this.partition = partition;
        this.settings = settings;
        this.rules = new RecordRules(settings);
        this.preparation = new Preparation(partition, settings, decompressedBytesMax, readableBytesMax);
    }

    /** Processes the batches for which the check returned {@link Admission.ToPrepare}. */
    public Preparation preparation() {
        return preparation;
    }

    /** Checks the batches of one append, from position to limit, without changing the buffer. */
    public Admission check(ByteBuffer bytes, long nowMillis) {
        Admission verdict = checkPrepared(bytes, nowMillis);
        if (!(verdict instanceof Admission.Admitted)) return verdict;
        for (int at = bytes.position(); at < bytes.limit(); at += RecordBatch.sizeInBytes(bytes, at))
            if (preparation.isNeeded(bytes, at, nowMillis)) return new Admission.ToPrepare();
        return verdict;
    }

    /** Like {@link #check}, for the output of {@link Preparation}. */
    public Admission checkPrepared(ByteBuffer bytes, long nowMillis) {
        if (!bytes.hasRemaining()) return refused(ErrorCode.INVALID_RECORD, "there is no record batch in it");
        long records = 0;
        int at = bytes.position();
        while (at < bytes.limit()) {
            Refusal flaw = checkFrame(bytes, at);
            if (flaw == null) flaw = checkContent(bytes, at);
            if (flaw == null) flaw = checkTransaction(bytes, at);
            if (flaw != null) return new Admission.Refused(flaw);
            Admission.Refused culprits = checkRecords(bytes, at, nowMillis);
            if (culprits != null) return culprits;
            records += RecordBatch.recordCount(bytes, at);
            at += RecordBatch.sizeInBytes(bytes, at);
        }
        // Checked last, because a single oversized batch has a more specific error.
        if (bytes.remaining() > settings.segmentBytes()) return refusedList(bytes.remaining());
        return new Admission.Admitted(records);
    }

    /**
     * Gives admitted batches their offsets, densely from {@code baseOffset}, the epoch they are written in and,
     * where the topic says so, their time. Returns the offset after the last record.
     */
    public long assign(ByteBuffer bytes, long baseOffset, int leaderEpoch, long nowMillis) {
        long offset = baseOffset;
        int at = bytes.position();
        while (at < bytes.limit()) {
            RecordBatch.setBaseOffset(bytes, at, offset);
            RecordBatch.setPartitionLeaderEpoch(bytes, at, leaderEpoch);
            // Only compaction may set it: it would take the producer's base timestamp for the tombstones' expiry.
            if (RecordBatch.hasDeleteHorizon(bytes, at)) RecordBatch.clearDeleteHorizon(bytes, at);
            if (stampsAppendTime()) RecordBatch.setLogAppendTime(bytes, at, nowMillis);
            else if (rules.lacksMaxTimestamp(bytes, at)) addMaxTimestamp(bytes, at);
            offset += RecordBatch.lastOffsetDelta(bytes, at) + 1L;
            at += RecordBatch.sizeInBytes(bytes, at);
        }
        return offset;
    }

    /** Sets the max timestamp of an uncompressed batch. A compressed batch got it during preparation. */
    private static void addMaxTimestamp(ByteBuffer bytes, int at) {
        int end = at + RecordBatch.sizeInBytes(bytes, at);
        if (RecordBatch.compressionCodec(bytes, at) == 0)
            RecordRules.addMaxTimestamp(bytes, at, bytes, at + RecordBatch.HEADER_BYTES, end);
    }

    /** The time {@link #assign} writes at {@code nowMillis}, or -1 where records keep their own. */
    public long logAppendTimeMillis(long nowMillis) {
        return stampsAppendTime() ? nowMillis : -1;
    }

    /** Checks size, format and checksum. No other field can be trusted before that. */
    private @Nullable Refusal checkFrame(ByteBuffer bytes, int at) {
        int left = bytes.limit() - at;
        if (left < RecordBatch.HEADER_BYTES) return corrupt("a record batch is cut off after " + left + " bytes");
        int magic = RecordBatch.magic(bytes, at);
        if (magic != RecordBatch.MAGIC)
            return refusal(ErrorCode.INVALID_RECORD, "record batches must be of format 2, not " + magic);
        int size = RecordBatch.sizeInBytes(bytes, at);
        if (size < RecordBatch.HEADER_BYTES || size > left)
            return corrupt("a record batch says it has " + size + " bytes where there are " + left);
        if (size > settings.maxMessageBytes())
            return refusal(
                    ErrorCode.MESSAGE_TOO_LARGE,
                    "a record batch of " + size + " bytes is larger than max.message.bytes, which is "
                            + settings.maxMessageBytes());
        if (!RecordBatch.isCrcValid(bytes, at)) return corrupt("a record batch's checksum does not match its bytes");
        return null;
    }

    private @Nullable Refusal checkContent(ByteBuffer bytes, int at) {
        Refusal flaw = checkCount(bytes, at);
        if (flaw == null) flaw = checkAttributes(bytes, at);
        if (flaw == null) flaw = checkProducer(bytes, at);
        if (flaw == null) flaw = checkTimestampType(bytes, at);
        return flaw;
    }

    private @Nullable Refusal checkCount(ByteBuffer bytes, int at) {
        int count = RecordBatch.recordCount(bytes, at);
        int delta = RecordBatch.lastOffsetDelta(bytes, at);
        if (count > 0 && delta == count - 1) return null;
        return refusal(
                ErrorCode.INVALID_RECORD,
                "a record batch of " + count + " records has a last offset delta of " + delta);
    }

    private @Nullable Refusal checkAttributes(ByteBuffer bytes, int at) {
        int codec = RecordBatch.compressionCodec(bytes, at);
        if (codec > CODEC_MAX)
            return refusal(
                    ErrorCode.UNSUPPORTED_COMPRESSION_TYPE,
                    "compression codec " + codec + " is unknown; there are none, gzip, snappy, lz4 and zstd (0 to 4)");
        if (RecordBatch.isControl(bytes, at))
            return refusal(ErrorCode.INVALID_RECORD, "clients may not write control records");
        return null;
    }

    /** Either all batches belong to the same transaction, or none is transactional. */
    private @Nullable Refusal checkTransaction(ByteBuffer bytes, int at) {
        int first = bytes.position();
        if (RecordBatch.isTransactional(bytes, at) != RecordBatch.isTransactional(bytes, first))
            return refusal(ErrorCode.INVALID_RECORD, "some of the batches belong to a transaction and some do not");
        if (!RecordBatch.isTransactional(bytes, at)) return null;
        if (RecordBatch.producerId(bytes, at) < 0)
            return refusal(ErrorCode.INVALID_RECORD, "a batch in a transaction needs a producer id");
        return RecordBatch.producerId(bytes, at) == RecordBatch.producerId(bytes, first)
                        && RecordBatch.producerEpoch(bytes, at) == RecordBatch.producerEpoch(bytes, first)
                ? null
                : refusal(ErrorCode.INVALID_PRODUCER_ID_MAPPING, "a transaction has one producer, not several");
    }

    private @Nullable Refusal checkProducer(ByteBuffer bytes, int at) {
        if (RecordBatch.producerId(bytes, at) < 0) return null;
        if (RecordBatch.producerEpoch(bytes, at) >= 0 && RecordBatch.baseSequence(bytes, at) >= 0) return null;
        return refusal(ErrorCode.INVALID_RECORD, "a batch with a producer id needs a producer epoch and a sequence");
    }

    private @Nullable Refusal checkTimestampType(ByteBuffer bytes, int at) {
        if (stampsAppendTime() || !RecordBatch.isLogAppendTime(bytes, at)) return null;
        return refusal(
                ErrorCode.INVALID_TIMESTAMP,
                "the batch claims the broker's time of appending; only the broker may set that");
    }

    /** Checks the records of an uncompressed batch. {@link Preparation} checks compressed ones. */
    private Admission.@Nullable Refused checkRecords(ByteBuffer bytes, int at, long nowMillis) {
        if (RecordBatch.compressionCodec(bytes, at) != 0 || !rules.lookAtRecords(bytes, at, nowMillis)) return null;
        int end = at + RecordBatch.sizeInBytes(bytes, at);
        RecordRules.Verdict flaw = rules.check(bytes, at, bytes, at + RecordBatch.HEADER_BYTES, end, nowMillis);
        return flaw == null ? null : new Admission.Refused(refusal(flaw.code(), flaw.sentence()), flaw.records());
    }

    private boolean stampsAppendTime() {
        return settings.timestampType() == TimestampType.LOG_APPEND_TIME;
    }

    private Admission refusedList(int size) {
        return refused(
                ErrorCode.RECORD_LIST_TOO_LARGE,
                size + " bytes of record batches do not fit into one segment (segment.bytes is "
                        + settings.segmentBytes() + ")");
    }

    private Admission refused(ErrorCode code, String what) {
        return new Admission.Refused(refusal(code, what));
    }

    private Refusal corrupt(String what) {
        return refusal(ErrorCode.CORRUPT_MESSAGE, what);
    }

    private Refusal refusal(ErrorCode code, String what) {
        return new Refusal(code, "not appended to " + partition + ": " + what);
    }
}
