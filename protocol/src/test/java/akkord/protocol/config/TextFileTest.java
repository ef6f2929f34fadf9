package akkord.protocol.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class TextFileTest {

    @TempDir
    Path folder;

    @ParameterizedTest
    @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE"})
    void aByteOrderMarkNamesTheEncodingAndIsNoPartOfTheText(String charset) throws IOException {
        byte[] saved = "\uFEFFpässword\r\nsecond\n".getBytes(charset);

        assertThat(TextFile.read(Files.write(folder.resolve("password"), saved)))
                .isEqualTo("pässword\r\nsecond\n");
        assertThat(TextFile.firstLine("input", new ByteArrayInputStream(saved))).contains("pässword");
    }

    @ParameterizedTest
    @CsvSource({
        "windows-1252,pässword",
        "windows-1252,ÿes",
        "UTF-16LE,password",
        "UTF-16BE,password",
        "X-UTF-32LE-BOM,password"
    })
    void anyOtherEncodingIsRefusedByName(String charset, String text) throws IOException {
        byte[] saved = text.getBytes(charset);
        Path file = Files.write(folder.resolve("password"), saved);

        assertThatThrownBy(() -> TextFile.read(file)).hasMessage(file + " is not UTF-8 text: save it as UTF-8");
        assertThatThrownBy(() -> TextFile.firstLine("input", new ByteArrayInputStream(saved)))
                .hasMessage("input is not UTF-8 text: save it as UTF-8");
    }

    @Test
    void anEmptyStreamHasNoFirstLine() throws IOException {
        assertThat(TextFile.firstLine("input", new ByteArrayInputStream(new byte[0])))
                .isEmpty();
    }
}
