package akkord.protocol.services.produce;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import akkord.protocol.codec.LogRecord;
import akkord.protocol.codec.PartitionHash;
import akkord.protocol.codec.RecordHeader;
import akkord.protocol.config.RoutingSettings;
import akkord.protocol.domain.TopicId;
import akkord.protocol.metadata.PartitionImage;
import akkord.protocol.metadata.TopicImage;
import akkord.protocol.queue.MessageHeaders;
import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.ToIntFunction;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class RoutersTest {

    private static final int PARTITIONS = 8;
    private static final TopicId ID = TopicId.random();

    private final Routers routers = new Routers(partition -> true);

    @Test
    void roundRobinIgnoresKeysAndContinuesAcrossRequests() {
        List<Integer> chosen = new ArrayList<>();
        for (int request = 0; request < 4; request++) {
            ToIntFunction<LogRecord> router = router("round-robin", "");
            for (int i = 0; i < 2; i++) chosen.add(router.applyAsInt(keyed("same")));
        }
        assertThat(chosen).containsExactlyInAnyOrder(0, 1, 2, 3, 4, 5, 6, 7);
    }

    @Test
    void aHeaderIsHashedLikeAKeyAndTheLastOneOfItsNameCounts() {
        for (int i = 0; i < 20; i++) {
            LogRecord record = keyed("key")
                    .withHeader(header("tenant", "first"))
                    .withHeader(header("tenant", "t" + i))
                    .withHeader(header("other", "x"));
            assertThat(route("header:tenant", "", record)).isEqualTo(hash("t" + i, PARTITIONS));
        }
    }

    @Test
    void aRecordWithoutTheValueGoesByItsKey() {
        for (int i = 0; i < 20; i++) {
            assertThat(route("header:tenant", "eu:0", keyed("k" + i))).isEqualTo(hash("k" + i, PARTITIONS));
            assertThat(route("json:/tenant", "*:2-4", keyed("k" + i))).isEqualTo(2 + hash("k" + i, 3));
        }
    }

    @Test
    void listedValuesHaveTheirPartitionsAndOthersAreHashedOverThoseOfTheStar() {
        String list = "eu:0, us:1-3, a%2Cb:4, %2A:5, urn:x:4, *:6-7";
        assertThat(route("key", list, keyed("eu"))).isZero();
        assertThat(route("key", list, keyed("a,b"))).isEqualTo(4);
        assertThat(route("key", list, keyed("urn:x"))).isEqualTo(4);
        assertThat(route("key", list, keyed("*"))).isEqualTo(5);
        for (int i = 0; i < 20; i++) {
            assertThat(route("header:r", list, keyed("k" + i).withHeader(header("r", "us"))))
                    .isEqualTo(1 + hash("k" + i, 3));
            assertThat(route("header:r", list, keyed("k").withHeader(header("r", "v" + i))))
                    .isEqualTo(6 + hash("v" + i, 2));
        }
    }

    @Test
    void keylessRecordsOfAlternatingValuesUseTheirWholeRanges() {
        Set<Integer> used = new HashSet<>();
        for (int i = 0; i < 200; i++) {
            RecordHeader region = header("r", i % 2 == 0 ? "eu" : "us");
            used.add(route("header:r", "eu:0-1,us:2-5", new LogRecord(null, null, List.of(region))));
        }
        assertThat(used).containsExactlyInAnyOrder(0, 1, 2, 3, 4, 5);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            /id        | {"id":"é"}                                  | é
            /id        | {"id":"\\u00e9"}                             | é
            /id        | {"x":{"id":"no"},"y":[{"id":1}],"id":42}    | 42
            /id        | {"id":1.50}                                 | 1.50
            /id        | {"id":true}                                 | true
            /a/b       | {"b":"no","a":{"b":"yes"}}                  | yes
            /items/1/k | {"items":[{"k":"no"},{"k":"yes"}]}          | yes
            /a~1b      | {"a/b":"yes"}                               | yes
            /0         | {"0":"yes"}                                 | yes
            /id        | {"id":"yes", the rest is never read         | yes
            """)
    void aJsonFieldIsFoundByItsPointer(String pointer, String document, String value) {
        assertThat(route("json:" + pointer, value + ":3,*:0", valued(document))).isEqualTo(3);
        assertThat(route("json:" + pointer, value + ":3,*:0", valued("\0\0\0\0\7" + document)))
                .as("after a schema id")
                .isEqualTo(3);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"", "\0", "text", "7", "{", "[", "[1,2", "{\"a\":[", "{\"id\":", "{\"id\":null}", "{\"id\":{}}"})
    void aValueWithoutTheFieldIsNotRefused(String document) {
        assertThat(route("json:/id", "null:1,7:1,*:0", valued(document))).isZero();
    }

    @Test
    void aDeeplyNestedValueIsNotRefused() {
        assertThat(route("json:/id", "*:0", valued("{\"a\":" + "[".repeat(100_000))))
                .isZero();
    }

    private int route(String by, String values, LogRecord record) {
        return router(by, values).applyAsInt(record);
    }

    private ToIntFunction<LogRecord> router(String by, String values) {
        return routers.of(new TopicImage(
                "orders",
                ID,
                false,
                Map.of(RoutingSettings.BY, by, RoutingSettings.VALUES, values),
                Collections.nCopies(PARTITIONS, new PartitionImage(1, 0, 0, List.of(1), List.of(1)))));
    }

    private static int hash(String value, int partitions) {
        return PartitionHash.partition(value.getBytes(UTF_8), partitions);
    }

    private static LogRecord keyed(String key) {
        return new LogRecord(ByteString.copyFromUtf8(key), null, List.of());
    }

    private static LogRecord valued(String value) {
        return new LogRecord(null, ByteString.copyFromUtf8(value), List.of());
    }

    private static RecordHeader header(String name, String value) {
        return MessageHeaders.of(name, value);
    }
}
