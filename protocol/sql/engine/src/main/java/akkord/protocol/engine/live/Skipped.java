package akkord.protocol.engine.live;

import akkord.protocol.engine.link.SessionLink;
import akkord.protocol.engine.topic.BadValue;
import akkord.protocol.engine.topic.Problems;
import akkord.protocol.grpc.engine.LiveCheckpoint;
import akkord.protocol.grpc.engine.LiveTarget;
import akkord.protocol.grpc.engine.RunStatement;
import akkord.protocol.grpc.v1.FetchedRecord;
import akkord.protocol.grpc.v1.Header;
import akkord.protocol.grpc.v1.NewRecord;
import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * The records and results that a step has left out. Counts them, and writes them to the query's topic for errors. A subscription has no
 * such topic, and fails instead, unless it is lenient.
 */
final class Skipped {

    private static final int REASON_CHARS_MAX = 300;

    /** Further reasons of a step are counted together, since each may quote another value. */
    private static final int REASONS_MAX = 3;

    private final LiveTarget target;
    private final boolean isFatal;
    private final RecordBuffer topic;
    private final List<NewRecord.Builder> letters = new ArrayList<>();
    private final Set<String> reasons = new HashSet<>();
    private long kept;

    Skipped(SessionLink link, RunStatement statement) {
        target = statement.getTarget();
        isFatal = !statement.hasTarget() && !statement.getLive().getLenient();
        topic = new RecordBuffer(
                link, target.getErrors().getName(), target.getErrors().getBatchBytesMax());
    }

    boolean isWritten() {
        return target.hasErrors();
    }

    /** Adds a record that RETRY can use. */
    void add(Problems counts, RecordOrigin origin, int partition, FetchedRecord record, String reason) {
        write(counts.topic(), Optional.of(origin), partition, record, count(counts, partition, record, reason));
    }

    /** Adds something that RETRY cannot use. @param partition negative for a result that has no single record */
    void add(Problems counts, int partition, FetchedRecord record, String reason) {
        write(counts.topic(), Optional.empty(), partition, record, count(counts, partition, record, reason));
    }

    /** Counts a record without writing it, and returns the reason in brief. */
    String count(Problems counts, int partition, FetchedRecord record, String reason) {
        String brief = com.google.common.base.Ascii.truncate(reason, REASON_CHARS_MAX, "...");
        if (isFatal)
            throw BadValue.Kind.OTHER.failure((partition < 0
                            ? "a result"
                            : "the record of \"" + counts.topic() + "\" in partition " + partition + " at offset "
                                    + record.getOffset())
                    + " cannot be used: " + brief);
        if (reasons.size() < REASONS_MAX) reasons.add(brief);
        String what = reasons.contains(brief) ? "been skipped: " + brief : "been skipped for other reasons";
        if (partition < 0) counts.add(what, 1);
        else counts.add(what, partition, record.getOffset());
        return brief;
    }

    /** Adds a record with a bad value. */
    void add(Problems counts, RecordOrigin origin, FetchedRecord record, BadValue bad) {
        if (isFatal) throw bad.failure(counts.topic());
        add(counts, origin, bad.partition(), record, "it has " + bad.fault());
    }

    /** For a record that is counted elsewhere. It keeps its key, value and headers as far as the topic takes them. */
    void write(String source, Optional<RecordOrigin> origin, int partition, FetchedRecord record, String reason) {
        if (!isWritten()) return;
        NewRecord.Builder letter = NewRecord.newBuilder()
                .addHeaders(header("akkord-query", target.getName()))
                .addHeaders(header("akkord-error", reason));
        if (partition >= 0)
            letter.addHeaders(header("akkord-source", source + "/" + partition + "/" + record.getOffset()));
        NewRecord.Builder whole = letter.clone();
        origin.ifPresent(known -> whole.addHeaders(new KeptRecord(known, partition, record).header(target.getId())));
        if (record.hasKey()) whole.setKey(record.getKey());
        if (record.hasValue()) whole.setValue(record.getValue());
        whole.addAllHeaders(record.getHeadersList());
        boolean fits = whole.build().getSerializedSize() + RecordBuffer.BATCH_OVERHEAD
                <= target.getErrors().getBatchBytesMax();
        NewRecord.Builder written = fits ? whole : letter;
        // Only a tombstone that RETRY will read must stay one.
        if (!written.hasValue() && !(fits && origin.isPresent())) written.setValue(ByteString.EMPTY);
        letters.add(written);
        if (fits && origin.isPresent()) kept++;
    }

    /**
     * Writes the records, counts them in the checkpoint, and returns whether there were any. They are held back until now, so that a slow step has no open
     * transaction.
     */
    boolean flush(LiveCheckpoint.Builder checkpoint) {
        boolean hasLetters = !letters.isEmpty();
        letters.forEach(letter -> topic.add(RecordBuffer.ANY_PARTITION, letter));
        topic.flush();
        letters.clear();
        reasons.clear();
        checkpoint.setKeptRecords(checkpoint.getKeptRecords() + kept);
        kept = 0;
        return hasLetters;
    }

    static Header header(String name, String value) {
        return Header.newBuilder()
                .setName(name)
                .setValue(ByteString.copyFromUtf8(value))
                .build();
    }
}
