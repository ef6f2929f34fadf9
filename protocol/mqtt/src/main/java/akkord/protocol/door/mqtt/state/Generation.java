package akkord.protocol.door.mqtt.state;

import akkord.protocol.codec.LogRecord;
import akkord.protocol.door.mqtt.packet.MessageRecords;
import com.google.common.primitives.Longs;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Orders the connections of a client id.
 *
 * @param stateTopic identifies the state topic, whose offsets begin anew after a restore
 * @param number the {@link Owner#generation}
 */
public record Generation(long stateTopic, long number) {

    /** Null if the record has no valid header. */
    public static @Nullable Generation of(LogRecord record) {
        List<String> parts = MessageRecords.headerParts(record, MessageRecords.GENERATION);
        if (parts.size() != 2) return null;
        Long stateTopic = Longs.tryParse(parts.get(0));
        Long number = Longs.tryParse(parts.get(1));
        return stateTopic == null || number == null ? null : new Generation(stateTopic, number);
    }

    public LogRecord addTo(LogRecord record) {
        return MessageRecords.withHeader(record, MessageRecords.GENERATION, stateTopic + ":" + number);
    }

    boolean isAfter(Generation other) {
        return stateTopic == other.stateTopic && number > other.number;
    }
}
