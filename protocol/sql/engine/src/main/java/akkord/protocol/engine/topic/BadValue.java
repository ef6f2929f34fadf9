package akkord.protocol.engine.topic;

import akkord.protocol.sql.SqlFailure;
import akkord.protocol.sql.SqlState;
import java.util.List;

/**
 * A part of a record that a statement cannot use as it is.
 *
 * @param fault completes "the record has"
 * @param whenLenient continues the fault in a notice, with what happens instead of an error
 * @param columns the columns whose values are unknown
 */
public record BadValue(Kind kind, int partition, long offset, String fault, String whenLenient, List<String> columns) {

    private static final String LENIENT =
            "SET lenient = on (akkord sql --lenient; lenient: true over HTTP and gRPC; WITH (lenient = 'on') for a live query)";

    /** The kinds of bad values, each with the advice for its message. */
    public enum Kind {
        FIELD(
                "Declare the columns' types with CREATE TABLE, or leave the record out with WHERE. To read such values as NULL: "),
        WHOLE_VALUE("Leave the record out with a condition on _key or _offset. To read its fields as NULL: "),
        TIME(
                "Correct the window's time, or leave the record out with a condition on _offset. To put it in no window: "),
        TOMBSTONE(
                "Add WHERE _value IS NOT NULL to leave it out, or read the topic's latest view to apply the deletes. To count it: "),
        OTHER("Leave the record out with a condition on _offset. To go on with a notice: ");

        private final String cure;

        Kind(String cure) {
            this.cure = cure;
        }

        public SqlFailure failure(String message) {
            return new SqlFailure(SqlState.DATA_EXCEPTION, message).withHint(cure + LENIENT + ".");
        }
    }

    public String message(String topic) {
        return "the record of \"" + topic + "\" in partition " + partition + " at offset " + offset + " has " + fault;
    }

    public SqlFailure failure(String topic) {
        return kind.failure(message(topic));
    }
}
