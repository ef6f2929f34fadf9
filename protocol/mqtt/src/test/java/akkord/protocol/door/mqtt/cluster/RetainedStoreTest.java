package akkord.protocol.door.mqtt.cluster;

import static com.google.protobuf.ByteString.copyFromUtf8;
import static org.assertj.core.api.Assertions.assertThat;

import akkord.protocol.codec.LogRecord;
import akkord.protocol.domain.TopicId;
import akkord.protocol.domain.TopicIdPartition;
import akkord.protocol.door.mqtt.packet.Message;
import akkord.protocol.door.mqtt.packet.MessageRecords;
import akkord.protocol.door.mqtt.state.RetainedMessage;
import akkord.protocol.queue.MessageHeaders;
import java.util.List;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;

class RetainedStoreTest {

    @Test
    void anExpiredMessageIsNotLoadedAndStillReplacesTheOlderOne() {
        RetainedStore store = new RetainedStore(1 << 20, () -> 1);

        store.read(
                new TopicIdPartition(TopicId.ZERO, 0),
                List.of(record("replaced", 0), record("replaced", 1), record("expired", 1), record("kept", 0)),
                4);

        assertThat(store.messages().count()).isOne();
        assertThat(store.messages().get("kept")).isNotNull();
    }

    @Test
    void aResentMessageKeepsTheOffsetOfItsFirstAttemptAndShowsNoHeaderForIt() {
        RetainedStore store = new RetainedStore(1 << 20, () -> 1);
        Message message = new Message("a", copyFromUtf8("payload"), 2, true, Message.Properties.NONE, "lamp");
        LogRecord resent = MessageRecords.retainedRecord(message, OptionalLong.of(3));

        store.read(new TopicIdPartition(TopicId.ZERO, 0), List.of(resent.at(8, 0)), 9);

        assertThat(store.messages().get("a")).isEqualTo(new RetainedMessage(message, 3));
        assertThat(store.endOffset()).isEqualTo(9);
    }

    private static LogRecord record(String topic, long expiresAtMillis) {
        return new LogRecord(
                0,
                0,
                copyFromUtf8(topic),
                copyFromUtf8("payload"),
                List.of(MessageHeaders.of("akkord-expires-at", "" + expiresAtMillis)));
    }
}
