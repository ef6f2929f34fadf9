package akkord.protocol.door.mqtt.state;

import static org.assertj.core.api.Assertions.assertThat;

import akkord.protocol.codec.LogRecord;
import akkord.protocol.domain.TopicId;
import akkord.protocol.domain.TopicIdPartition;
import akkord.protocol.door.mqtt.packet.Message;
import akkord.protocol.door.mqtt.packet.MessageRecords;
import com.google.protobuf.ByteString;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class RetainedTableTest {
    private static final TopicIdPartition PARTITION = new TopicIdPartition(new TopicId(1, 1), 0);

    private final RetainedMessages messages = new RetainedMessages();
    private final RetainedTable table = table(messages);

    @Test
    void aLateRecordOfAnEarlierConnectionIsIgnoredUnlessTheStateTopicIsAnother() {
        table.followLog();
        table.readLogged(PARTITION, logged(0, "closed", new Generation(1, 9)), 0);
        table.readLogged(PARTITION, logged(1, "open", new Generation(1, 8)), 0);
        assertThat(value(messages)).isEqualTo("closed");

        table.readLogged(PARTITION, logged(2, "restored", new Generation(2, 1)), 0);
        assertThat(value(messages)).isEqualTo("restored");
    }

    @ParameterizedTest
    @ValueSource(strings = {"new", ""})
    void aValueThatIsSavedLateIsIgnoredByRunningAndStartingNodesAndSavedAnew(String newer) {
        table.followLog();
        table.readLogged(PARTITION, logged(0, "old", new Generation(1, 1)), 0);
        LogRecord late = saved(table);
        table.readLogged(PARTITION, logged(1, newer, new Generation(1, 1)), 0);
        LogRecord current = saved(table);

        RetainedMessages loaded = new RetainedMessages();
        RetainedTable starting = table(loaded);
        for (RetainedTable each : List.of(table, starting)) {
            each.readSaved(current, 0);
            assertThat(each.unsavedCount()).isZero();
            each.readSaved(late, 0);
            assertThat(saved(each).valueOrEmpty().toStringUtf8()).isEqualTo(newer);
        }
        assertThat(List.of(value(messages), value(loaded))).containsOnly(newer);
    }

    private static RetainedTable table(RetainedMessages messages) {
        return new RetainedTable(messages, new RetainedLimit(messages, 1 << 20, () -> 1));
    }

    private static String value(RetainedMessages messages) {
        RetainedMessage retained = messages.get("door");
        return retained == null ? "" : retained.message().payload().toStringUtf8();
    }

    private static LogRecord logged(long offset, String payload, Generation generation) {
        Message message =
                new Message("door", ByteString.copyFromUtf8(payload), 1, true, Message.Properties.NONE, "sensor");
        return fetched(offset, generation.addTo(MessageRecords.record(message)));
    }

    private static LogRecord saved(RetainedTable table) {
        return fetched(0, Objects.requireNonNull(table.takeUnsaved()));
    }

    private static LogRecord fetched(long offset, LogRecord record) {
        return record.at(offset, 0);
    }
}
