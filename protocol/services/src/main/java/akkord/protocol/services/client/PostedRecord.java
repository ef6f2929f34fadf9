package akkord.protocol.services.client;

import akkord.protocol.codec.LogRecord;
import java.util.OptionalInt;

/**
 * A record to publish.
 *
 * @param partition if empty, the record's key decides
 */
public record PostedRecord(OptionalInt partition, LogRecord record) {

    public static PostedRecord anywhere(LogRecord record) {
        return new PostedRecord(OptionalInt.empty(), record);
    }
}
