package akkord.protocol.search;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import java.util.HexFormat;
import org.junit.jupiter.api.Test;

class SearchedFieldTest {

    @Test
    void jsonMatchesAsItIsWrittenAndAsItIsDecoded() {
        String json = " {\"name\":\"Jos\\u00E9 \\ud83d\\ude00\",\"url\":\"a\\/b\",\"said\":\"\\\"hi\\\"\\n\"}";
        for (String text : new String[] {"José 😀", "Jos\\u00E9", "a/b", "\"hi\"\n", "\"name\":\"José"})
            assertThat(contains(json, text, false)).as(text).isTrue();
        assertThat(contains(json, "josé", false)).isFalse();
    }

    @Test
    void onlyEscapesOfJsonAreDecoded() {
        assertThat(contains("not JSON: Jos\\u00e9", "José", false)).isFalse();
        assertThat(contains("[\"Jos\\\\u00e9\"]", "José", false)).isFalse();
        for (String broken : new String[] {"\\", "\\u00", "\\ud83d", "\\ud83d\\u0041", "\\uzzzz", "\\x"})
            assertThat(contains("\"\\u00e9" + broken, "é\\", false)).as(broken).isTrue();
    }

    @Test
    void caseIsIgnoredInAnyScriptAndInEscapes() {
        assertThat(contains("{\"name\":\"JOS\\u00c9\"}", "josé", true)).isTrue();
        assertThat(contains("ΟΔΟΣ Привет", "οδος пРИВЕТ", true)).isTrue();
        assertThat(contains("ȺȺȺȺ", "ⱥⱥⱥⱥ", true)).isTrue();
        assertThat(contains("Jose", "josé", true)).isFalse();
    }

    @Test
    void bytesThatAreNoTextAreComparedExactlyWhenCaseIsIgnored() {
        SearchedField field = new SearchedField(hex("ff00c3" + "4ac389" + "e282"), true);
        assertThat(field.contains(folded(ByteString.copyFromUtf8("jé")))).isTrue();
        assertThat(field.contains(folded(hex("ff00")))).isTrue();
        assertThat(field.contains(folded(hex("fe00")))).isFalse();
    }

    private static boolean contains(String value, String text, boolean ignoresCase) {
        ByteString sought = ByteString.copyFromUtf8(text);
        return new SearchedField(ByteString.copyFromUtf8(value), ignoresCase)
                .contains(ignoresCase ? folded(sought) : new SoughtText(sought));
    }

    private static SoughtText folded(ByteString text) {
        return new SoughtText(CaseFolding.fold(text));
    }

    private static ByteString hex(String digits) {
        return ByteString.copyFrom(HexFormat.of().parseHex(digits));
    }
}
