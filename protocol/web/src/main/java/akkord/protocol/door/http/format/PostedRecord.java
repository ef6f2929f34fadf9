package akkord.protocol.door.http.format;

import akkord.protocol.grpc.v1.NewRecord;
import java.util.OptionalInt;

/** @param partition empty: by the record's key */
public record PostedRecord(OptionalInt partition, NewRecord record) {

    public static PostedRecord anywhere(NewRecord record) {
        return new PostedRecord(OptionalInt.empty(), record);
    }
}
