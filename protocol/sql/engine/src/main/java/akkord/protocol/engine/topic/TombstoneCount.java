package akkord.protocol.engine.topic;

import akkord.protocol.grpc.v1.FetchedRecord;
import akkord.protocol.sql.Lexer;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Passes records on, and reports their tombstones. */
public record TombstoneCount(RecordCursor records, Problems problems) implements RecordCursor {

    private static final String FAULT = "no value: a tombstone is a row whose fields are NULL";

    /** Returns the notice's text, for {@link Problems#add}. */
    public static String notice(String topic) {
        return FAULT + advice(topic);
    }

    public static BadValue at(String topic, int partition, long offset) {
        return new BadValue(BadValue.Kind.TOMBSTONE, partition, offset, FAULT, advice(topic), List.of());
    }

    private static String advice(String topic) {
        return "; add WHERE _value IS NOT NULL to leave it out, or read latest." + Lexer.quoteName(topic)
                + " to have it delete its key's row";
    }

    @Override
    public @Nullable FetchedRecord next() {
        FetchedRecord record = records.next();
        if (record != null && !record.hasValue())
            problems.add(at(problems.topic(), records.partition(), record.getOffset()), 1);
        return record;
    }

    @Override
    public int partition() {
        return records.partition();
    }

    @Override
    public void omitContents() {
        records.omitContents();
    }

    @Override
    public void close() {
        records.close();
    }
}
