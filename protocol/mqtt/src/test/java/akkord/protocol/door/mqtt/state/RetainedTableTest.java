package akkord.protocol.door.mqtt.state;

import static org.assertj.core.api.Assertions.assertThat;

import akkord.protocol.codec.LogRecord;
import akkord.protocol.domain.TopicId;
import akkord.protocol.domain.TopicIdPartition;
import akkord.protocol.door.mqtt.packet.Message;
import akkord.protocol.door.mqtt.packet.MessageRecords;
import com.google.protobuf.ByteString;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class RetainedTableTest {
    private static final TopicIdPartition PARTITION = new TopicIdPartition(new TopicId(1, 1), 0);

    private final RetainedMessages messages = new RetainedMessages(HeapTable::new);
    private final RetainedTable table = table(messages);

    @ParameterizedTest
    @ValueSource(strings = {"new", ""})
    void aValueThatIsSavedLateIsIgnoredByRunningAndStartingNodesAndSavedAnew(String newer) {
        table.followLog();
        table.readLogged(PARTITION, logged(0, "old"), 0);
        LogRecord late = saved(table);
        table.readLogged(PARTITION, logged(1, newer), 0);
        LogRecord current = saved(table);

        RetainedMessages loaded = new RetainedMessages(HeapTable::new);
        RetainedTable starting = table(loaded);
        for (RetainedTable each : List.of(table, starting)) {
            each.readSaved(current, 0);
            assertThat(each.unsavedCount()).isZero();
            each.readSaved(late, 0);
            assertThat(saved(each).valueOrEmpty().toStringUtf8()).isEqualTo(newer);
        }
        assertThat(List.of(value(messages), value(loaded))).containsOnly(newer);
    }

    @Test
    void anExpiredMessageReplacesTheOlderOneAndIsRemovedInTime() {
        for (Message each : List.of(
                message("replaced", 0),
                message("replaced", 1),
                message("later", 9),
                message("kept", 9),
                message("kept", 0))) table.readSaved(MessageRecords.record(each).at(0, 0), 5);
        assertThat(messages.count()).isEqualTo(2);

        table.removeExpired(9);

        assertThat(messages.count()).isOne();
        assertThat(messages.get("kept")).isNotNull();
    }

    @ParameterizedTest
    @ValueSource(strings = {"new", ""})
    void aLateCopyOfTheMigrationReplacesNoNewerValueInAStartingNode(String newer) {
        table.followLog();
        table.readLogged(PARTITION, logged(0, newer), 0);
        RetainedMessages loaded = new RetainedMessages(HeapTable::new);
        RetainedTable starting = table(loaded);

        starting.readSaved(saved(table), 0);
        starting.readSaved(logged(1, "migrated"), 0);

        assertThat(value(loaded)).isEqualTo(newer);
        assertThat(saved(starting).valueOrEmpty().toStringUtf8()).isEqualTo(newer);
    }

    private static Message message(String topic, long expiresAtMillis) {
        return new Message(topic, ByteString.copyFromUtf8("on"), 2, true, Message.Properties.NONE, "lamp")
                .expiringAt(expiresAtMillis);
    }

    private static RetainedTable table(RetainedMessages messages) {
        return new RetainedTable(messages, (message, bytes) -> true);
    }

    private static String value(RetainedMessages messages) {
        RetainedMessage retained = messages.get("door");
        return retained == null ? "" : retained.message().payload().toStringUtf8();
    }

    private static LogRecord logged(long offset, String payload) {
        Message message =
                new Message("door", ByteString.copyFromUtf8(payload), 1, true, Message.Properties.NONE, "sensor");
        return fetched(offset, MessageRecords.record(message));
    }

    private static LogRecord saved(RetainedTable table) {
        return fetched(0, table.takeUnsaved(1, 1).get(0));
    }

    private static LogRecord fetched(long offset, LogRecord record) {
        return record.at(offset, 0);
    }
}
