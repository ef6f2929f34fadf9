package akkord.protocol.engine.live;

import akkord.protocol.engine.link.SessionLink;
import akkord.protocol.engine.topic.Problems;
import akkord.protocol.grpc.engine.LiveTarget;
import akkord.protocol.grpc.v1.FetchedRecord;
import akkord.protocol.grpc.v1.Header;
import akkord.protocol.grpc.v1.NewRecord;
import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** The records and results that a step has left out. Counts them, and writes them to the query's topic for errors, if it has one. */
final class Skipped {
    private static final int REASON_CHARS_MAX = 300;
    /** Further reasons of a step are counted together, since each may quote another value. */
    private static final int REASONS_MAX = 3;

    private final LiveTarget target;
    private final RecordBuffer topic;
    private final List<NewRecord.Builder> letters = new ArrayList<>();
    private final Set<String> reasons = new HashSet<>();

    Skipped(SessionLink link, LiveTarget target) {
        this.target = target;
        topic = new RecordBuffer(
                link, target.getErrors().getName(), target.getErrors().getBatchBytesMax());
    }

    boolean isWritten() {
        return target.hasErrors();
    }

    /** @param partition negative for a result that has no single record */
    void add(Problems counts, int partition, FetchedRecord record, String reason) {
        String brief = com.google.common.base.Ascii.truncate(reason, REASON_CHARS_MAX, "...");
        if (reasons.size() < REASONS_MAX) reasons.add(brief);
        String what = reasons.contains(brief) ? "been skipped: " + brief : "been skipped for other reasons";
        if (partition < 0) counts.add(what, 1);
        else counts.add(what, partition, record.getOffset());
        write(counts.topic(), partition, record, brief);
    }

    /** For a record that is counted elsewhere. It keeps its key, value and headers as far as the topic takes them. */
    void write(String source, int partition, FetchedRecord record, String reason) {
        if (!isWritten()) return;
        NewRecord.Builder letter = NewRecord.newBuilder()
                .addHeaders(header("akkord-query", target.getName()))
                .addHeaders(header("akkord-error", reason));
        if (partition >= 0)
            letter.addHeaders(header("akkord-source", source + "/" + partition + "/" + record.getOffset()));
        if (record.getSerializedSize() + letter.build().getSerializedSize() + RecordBuffer.BATCH_OVERHEAD
                <= target.getErrors().getBatchBytesMax()) {
            if (record.hasKey()) letter.setKey(record.getKey());
            if (record.hasValue()) letter.setValue(record.getValue());
            letter.addAllHeaders(record.getHeadersList());
        }
        letters.add(letter);
    }

    /** Returns whether it has written anything. Records are held back until now, so that a slow step has no open transaction. */
    boolean flush() {
        boolean hasLetters = !letters.isEmpty();
        letters.forEach(letter -> topic.add(RecordBuffer.ANY_PARTITION, letter));
        topic.flush();
        letters.clear();
        reasons.clear();
        return hasLetters;
    }

    static Header header(String name, String value) {
        return Header.newBuilder()
                .setName(name)
                .setValue(ByteString.copyFromUtf8(value))
                .build();
    }
}
