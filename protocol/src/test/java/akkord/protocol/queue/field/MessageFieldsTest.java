package akkord.protocol.queue.field;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import akkord.protocol.codec.RecordHeader;
import akkord.protocol.queue.MessageHeaders;
import akkord.protocol.queue.QueueOptions;
import com.google.protobuf.ByteString;
import java.math.BigDecimal;
import java.time.Instant;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.junit.jupiter.api.Test;

class MessageFieldsTest {

    @Test
    void everyTypeSurvivesTheRecordAlsoInsideListsAndMaps() {
        Map<String, Object> headers = new HashMap<>();
        List<Object> values = Arrays.asList(
                null,
                true,
                (byte) -1,
                (short) 2,
                3,
                4L,
                new Unsigned(8, 255),
                new Unsigned(16, 9),
                new Unsigned(32, 9),
                new Unsigned(64, -1),
                1.5f,
                Double.NaN,
                new BigDecimal("1.10"),
                'c',
                Instant.ofEpochMilli(7),
                new UUID(1, 2),
                ByteString.copyFrom(new byte[] {0, -1}),
                ByteString.copyFromUtf8("text"),
                "42",
                "",
                new Symbol("s"),
                List.of(),
                Map.of("$int", "5"),
                Map.of("$map", Map.of("a", 1)));
        for (int index = 0; index < values.size(); index++) headers.put("h" + index, values.get(index));
        headers.put("table", new HashMap<>(headers));
        headers.put("list", values);
        MessageFields fields = new MessageFields(Map.of(), headers, Map.of("x-opt-kind", (byte) 5));

        assertThat(MessageFields.of(fields.toRecord())).isEqualTo(fields);
        assertThat(FieldTable.of(headers).values()).isEqualTo(headers);
    }

    @Test
    void anApplicationsHeaderMayHaveTheNameOfAProperty() {
        MessageFields fields = new MessageFields(
                Map.of(Property.TYPE, "order", Property.PRIORITY, 3, Property.MESSAGE_ID, new UUID(1, 2)),
                Map.of(
                        "type",
                        7,
                        "priority",
                        "high",
                        "akkord-types",
                        "x=int",
                        "amqp-header-type",
                        "a",
                        "akkord-exchange",
                        "b"),
                Map.of());

        assertThat(MessageFields.of(fields.toRecord())).isEqualTo(fields);
    }

    @Test
    void clientsWithoutTypesReadAndWritePlainText() {
        List<RecordHeader> stored =
                new MessageFields(Map.of(Property.TTL, 60L), Map.of("tries", 3), Map.of()).toRecord();
        assertThat(stored)
                .containsExactly(
                        MessageHeaders.of("akkord-ttl-ms", "60"),
                        MessageHeaders.of("tries", "3"),
                        MessageHeaders.of("akkord-types", "tries=int"));

        MessageFields read = MessageFields.of(List.of(
                MessageHeaders.of("akkord-priority", "high"),
                MessageHeaders.of("reply-to", "/reply-queue/answers"),
                MessageHeaders.of("tries", "many"),
                MessageHeaders.of("deep", "[".repeat(10_000)),
                MessageHeaders.of("akkord-types", "tries=int&deep=list")));
        assertThat(read.properties()).isEqualTo(Map.of(Property.REPLY_TO, "answers"));
        assertThat(read.headers())
                .isEqualTo(Map.of("akkord-priority", "high", "tries", "many", "deep", "[".repeat(10_000)));
    }

    @Test
    void aValueThatIsNestedTooDeeplyIsRefused() {
        Object nested = 1;
        for (int depth = 0; depth <= FieldTable.DEPTH_MAX; depth++) nested = List.of(nested);
        assertThatThrownBy(new MessageFields(Map.of(), Map.of("deep", nested), Map.of())::toRecord)
                .hasMessageContaining("nest at most");
    }

    @Test
    void queueArgumentsAreEquivalentWhateverTheWidthOfTheirNumbers() {
        QueueOptions options = QueueArguments.options(
                true, false, false, Map.of("x-message-ttl", (short) 5, "x-delivery-limit", 2, "x-unknown", 1));

        assertThat(options)
                .isEqualTo(QueueOptions.builder().ttlMillis(5).deliveryLimit(3).build());
        assertThatThrownBy(() -> QueueArguments.options(true, false, false, Map.of("x-expires", 0)))
                .hasMessageContaining("x-expires");
        assertThatThrownBy(() -> QueueArguments.options(true, false, false, Map.of("x-message-ttl", "5")))
                .hasMessageContaining("x-message-ttl");
    }
}
