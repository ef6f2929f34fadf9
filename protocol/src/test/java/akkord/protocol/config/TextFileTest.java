package akkord.protocol.config;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class TextFileTest {

    @ParameterizedTest
    @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE"})
    void aByteOrderMarkAndCarriageReturnsAreNoPartOfTheText(String charset) throws IOException {
        byte[] saved = "\uFEFFpässword\r\nsecond\rthird\n".getBytes(charset);

        assertThat(TextFile.decode(saved)).isEqualTo("pässword\nsecond\nthird\n");
        assertThat(TextFile.firstLine(new ByteArrayInputStream(saved))).contains("pässword");
    }
}
