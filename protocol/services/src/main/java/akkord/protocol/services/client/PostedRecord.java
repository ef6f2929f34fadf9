package akkord.protocol.services.client;

import akkord.protocol.grpc.v1.NewRecord;
import java.util.OptionalInt;

/**
 * A record to publish.
 *
 * @param partition if empty, the record's key decides
 */
public record PostedRecord(OptionalInt partition, NewRecord record) {

    public static PostedRecord anywhere(NewRecord record) {
        return new PostedRecord(OptionalInt.empty(), record);
    }
}
