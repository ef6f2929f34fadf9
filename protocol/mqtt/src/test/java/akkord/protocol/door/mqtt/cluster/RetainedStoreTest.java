package akkord.protocol.door.mqtt.cluster;

import static com.google.protobuf.ByteString.copyFromUtf8;
import static org.assertj.core.api.Assertions.assertThat;

import akkord.protocol.domain.TopicId;
import akkord.protocol.domain.TopicIdPartition;
import akkord.protocol.grpc.v1.FetchedRecord;
import akkord.protocol.grpc.v1.Header;
import java.util.List;
import org.junit.jupiter.api.Test;

class RetainedStoreTest {

    @Test
    void anExpiredMessageIsNotLoadedAndStillReplacesTheOlderOne() {
        RetainedStore store = new RetainedStore(1 << 20);

        store.read(
                new TopicIdPartition(TopicId.ZERO, 0),
                List.of(record("replaced", 0), record("replaced", 1), record("expired", 1), record("kept", 0)),
                4);

        assertThat(store.messages().count()).isOne();
        assertThat(store.messages().get("kept")).isNotNull();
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
