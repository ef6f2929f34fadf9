package akkord.protocol.door.mqtt.state;

import akkord.protocol.codec.LogRecord;
import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** One record of the state topic. @param value null deletes the key */
public record StateChange(StateKey key, @Nullable ByteString value) {

    /** Copies the value, so that it does not keep the record's batch in the heap. */
    public static StateChange of(StateKey key, LogRecord record) {
        ByteString value = record.value();
        return new StateChange(key, value == null ? null : UnsafeByteOperations.unsafeWrap(value.toByteArray()));
    }

    public LogRecord record() {
        return new LogRecord(ByteString.copyFromUtf8(key.text()), value, List.of());
    }
}
