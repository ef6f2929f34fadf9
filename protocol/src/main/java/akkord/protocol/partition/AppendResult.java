package akkord.protocol.partition;

import akkord.protocol.domain.Refusal;
import java.util.List;

/** The answer to {@link PartitionCommand.Append}. */
public sealed interface AppendResult {

    /**
     * The batches are in the log with the requested durability.
     *
     * @param baseOffset the first record's offset; -1 for duplicates that are too old for it to be known
     * @param logAppendTimeMillis the timestamp written into the records, or -1 if they keep their own
     */
    record Appended(long baseOffset, long logAppendTimeMillis, long logStartOffset) implements AppendResult {}

    /**
     * None of the batches is in the log (unless the code is REQUEST_TIMED_OUT or NOT_ENOUGH_REPLICAS_AFTER_APPEND).
     *
     * @param records the invalid records, if single records caused the refusal
     */
    record NotAppended(Refusal why, List<RecordFault> records) implements AppendResult {

        public NotAppended(Refusal why) {
            this(why, List.of());
        }
    }

    /**
     * The error of one record.
     *
     * @param index its index in its batch, from 0
     */
    record RecordFault(int index, String what) {}
}
