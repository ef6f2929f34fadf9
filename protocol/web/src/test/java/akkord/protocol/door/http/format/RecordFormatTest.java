package akkord.protocol.door.http.format;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import akkord.protocol.codec.LogRecord;
import akkord.protocol.domain.TopicPartition;
import akkord.protocol.door.http.Json;
import com.google.protobuf.ByteString;
import java.nio.charset.Charset;
import java.util.Base64;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class RecordFormatTest {

    /** A zero byte takes six as text. The value repeats one array, so the test needs little heap. */
    @ParameterizedTest
    @CsvSource({"BINARY, 15", "TEXT, 80"})
    void aRecordThatIsTooLargeForTheHeapIsRefusedWithItsOffset(RecordFormat format, int heapDivisor) {
        ByteString zeros = ByteString.copyFrom(new byte[1 << 16]);
        int copies = (int) (Runtime.getRuntime().maxMemory() / heapDivisor / zeros.size());
        LogRecord record =
                new LogRecord(7, 0, null, ByteString.copyFrom(Collections.nCopies(copies, zeros)), List.of());
        assertThatThrownBy(() -> Json.write(out -> {
                    out.writeStartObject();
                    format.writeFields(out, new TopicPartition("large", 0), record);
                }))
                .hasMessageContainingAll("offset 7", "AKKORD_HEAP");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "1",
                "-0.10e+400",
                "true",
                "\"\"",
                "\" a \\\" b \\\\\"",
                "\"é😀\\u0000\"",
                "[]",
                "{\"a\":1,\"a\":[null,\" \"]}"
            })
    void jsonIsStoredAndGivenAsItWasWritten(String value) {
        for (String space : List.of("", " \r\n\t")) {
            String padded = space + value + space;
            byte[] body = ("{\"records\":[{\"key\":" + padded + ",\"value\":" + padded + "}]}").getBytes(UTF_8);
            LogRecord record = new RecordsReader(body, 1, JsonKeys.AS_WRITTEN)
                    .records(RecordFormat.JSON)
                    .get(0)
                    .record();

            assertThat(List.of(record.keyOrEmpty(), record.valueOrEmpty()))
                    .containsOnly(ByteString.copyFromUtf8(value));
            assertThat(given(RecordFormat.JSON, padded.getBytes(UTF_8)))
                    .contains("\"value\":" + value + ",\"partition\"");
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "hello",
                "1 2",
                "1,\"offset\":9",
                "\"open",
                "\"a\n\ndata: b\"",
                "{\"a\":",
                "\u0000\u0000\u00001",
                "\ufeff1"
            })
    void whatIsNoJsonIsGivenInBase64(String value) {
        byte[] bytes = value.getBytes(UTF_8);

        assertThat(given(RecordFormat.JSON, bytes))
                .contains("\"value\":\"" + Base64.getEncoder().encodeToString(bytes)
                        + "\",\"value_encoding\":\"base64\"");
    }

    @Test
    void textIsOneLineAndWhatIsNoTextIsGivenInBase64() {
        assertThat(given(RecordFormat.TEXT, "é\r\n\"".getBytes(UTF_8)))
                .contains("\"value\":\"é\\r\\n\\\"\",\"partition\"");
        assertThat(given(RecordFormat.TEXT, new byte[] {-1}))
                .contains("\"value\":\"/w==\",\"value_encoding\":\"base64\"");
    }

    @Test
    void aRecordThatIsNoCloudEventIsTheDataOfOne() {
        assertThat(given(RecordFormat.CLOUDEVENTS, new byte[] {-1}))
                .contains(
                        "\"id\":\"7\",\"source\":\"/topics/t/partitions/0\",\"type\":\"akkord.record\",\"data_base64\":\"/w==\"");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            "M\\u00fcller"      | "Müller"
            "a\\/b"             | "a/b"
            "😀"                | "\\uD83D\\uDE00"
            1.50                | 1.5
            1e2                 | 100.0
            {"a":1,"b":2,"a":3} | {"a":3,"b":2}
            """, quoteCharacter = '`')
    void keysGetTheRestProxysSpellingOnlyOnRequest(String written, String normalized) {
        byte[] body = ("{\"records\":[{\"key\":" + written + ",\"value\":" + written + "}]}").getBytes(UTF_8);

        assertThat(first(body, JsonKeys.AS_WRITTEN).keyText()).isEqualTo(written);
        assertThat(first(body, JsonKeys.REST_PROXY).keyText()).isEqualTo(normalized);
        assertThat(first(body, JsonKeys.REST_PROXY).valueOrEmpty().toStringUtf8())
                .isEqualTo(written);
    }

    @ParameterizedTest
    @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE"})
    void aBodyMayBeginWithAByteOrderMark(String charset) {
        byte[] body = "\uFEFF{\"records\":[{\"value\":\"é\"}]}".getBytes(Charset.forName(charset));

        assertThat(first(body, JsonKeys.AS_WRITTEN).valueOrEmpty().toStringUtf8())
                .isEqualTo("\"é\"");
    }

    private static LogRecord first(byte[] body, JsonKeys keys) {
        return new RecordsReader(body, 1, keys)
                .records(RecordFormat.JSON)
                .get(0)
                .record();
    }

    private static String given(RecordFormat format, byte[] value) {
        LogRecord record = new LogRecord(7, 0, null, ByteString.copyFrom(value), List.of());
        return new String(
                Json.write(out -> {
                    out.writeStartObject();
                    format.writeFields(out, new TopicPartition("t", 0), record);
                    out.writeEndObject();
                }),
                UTF_8);
    }
}
