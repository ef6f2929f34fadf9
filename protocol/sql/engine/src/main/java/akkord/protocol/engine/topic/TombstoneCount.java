package akkord.protocol.engine.topic;

import akkord.protocol.grpc.v1.FetchedRecord;
import akkord.protocol.sql.Lexer;
import org.jspecify.annotations.Nullable;

/** Passes records on, and counts their tombstones for a notice. */
public record TombstoneCount(RecordCursor records, Problems problems) implements RecordCursor {

    /** Returns the notice's text, for {@link Problems#add}. */
    public static String notice(String topic) {
        return "no value: a tombstone is a row whose fields are NULL; add WHERE _value IS NOT NULL to leave it out, or read latest."
                + Lexer.quoteName(topic) + " to have it delete its key's row";
    }

    @Override
    public @Nullable FetchedRecord next() {
        FetchedRecord record = records.next();
        if (record != null && !record.hasValue())
            problems.add(notice(problems.topic()), records.partition(), record.getOffset());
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
