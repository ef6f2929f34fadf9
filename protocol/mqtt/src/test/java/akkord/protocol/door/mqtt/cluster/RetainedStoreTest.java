package akkord.protocol.door.mqtt.cluster;

import static com.google.protobuf.ByteString.copyFromUtf8;
import static org.assertj.core.api.Assertions.assertThat;

import akkord.protocol.domain.TopicId;
import akkord.protocol.domain.TopicIdPartition;
import akkord.protocol.door.mqtt.packet.Message;
import akkord.protocol.door.mqtt.packet.MessageRecords;
import akkord.protocol.door.mqtt.state.RetainedMessage;
import akkord.protocol.grpc.v1.FetchedRecord;
import akkord.protocol.grpc.v1.Header;
import akkord.protocol.grpc.v1.NewRecord;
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
        NewRecord resent = MessageRecords.retainedRecord(message, OptionalLong.of(3));

        store.read(
                new TopicIdPartition(TopicId.ZERO, 0),
                List.of(FetchedRecord.newBuilder()
                        .setOffset(8)
                        .setKey(resent.getKey())
                        .setValue(resent.getValue())
                        .addAllHeaders(resent.getHeadersList())
                        .build()),
                9);

        assertThat(store.messages().get("a")).isEqualTo(new RetainedMessage(message, 3));
        assertThat(store.endOffset()).isEqualTo(9);
    }

    private static FetchedRecord record(String topic, long expiresAtMillis) {
        return FetchedRecord.newBuilder()
                .setKey(copyFromUtf8(topic))
                .setValue(copyFromUtf8("payload"))
                .addHeaders(
                        Header.newBuilder().setName("akkord-expires-at").setValue(copyFromUtf8("" + expiresAtMillis)))
                .build();
    }
}
