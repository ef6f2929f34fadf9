package akkord.sharding.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import akkord.protocol.security.authentication.ClusterSecret;
import akkord.sharding.settings.SettingsException;
import com.typesafe.config.ConfigFactory;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A file with the cluster's secret gives the secret that 0.4.0 read from it, or is refused. */
class SecretFileTest {

    private static final String MARK = "\uFEFF";
    private static final String FIRST = "ü".repeat(32);
    private static final String SECOND = "b".repeat(32);

    @TempDir
    Path folder;

    @ParameterizedTest
    @CsvSource({"UTF-8,\\n", "UTF-8,\\r\\n", "UTF-8,\\r", "UTF-16,\\r\\n", "x-UTF-16LE-BOM,\\r\\n"})
    void lineEndsAndTheMarkOfUtf16AreNoPartOfTheSecrets(String charset, String lineEnd) throws IOException {
        String text = (FIRST + "\n" + SECOND + "\n").replace("\n", lineEnd.translateEscapes());

        assertThat(keysOfFile(text, charset)).hasSize(2).isEqualTo(keys(FIRST + "\n" + SECOND));
    }

    @Test
    void theMarkOfUtf8IsRefusedWithAWayToKeepTheSecret() throws IOException {
        assertThatThrownBy(() -> keysOfFile(MARK + FIRST, "UTF-8"))
                .isInstanceOf(SettingsException.class)
                .hasMessageContainingAll("cluster.secret begins with a byte-order mark", "(echo; cat OLD) > NEW");

        assertThat(keysOfFile("\n" + MARK + FIRST, "UTF-8")).isEqualTo(keys(MARK + FIRST));
    }

    @Test
    void anotherEncodingIsRefusedByName() {
        assertThatThrownBy(() -> keysOfFile(FIRST, "windows-1252"))
                .isInstanceOf(SettingsException.class)
                .hasMessageContaining("cluster.secret is not UTF-8 text: save it as UTF-8");
    }

    private List<String> keysOfFile(String text, String charset) throws IOException {
        Path file = Files.write(folder.resolve("cluster.secret"), text.getBytes(Charset.forName(charset)));
        return keys(PortSecurity.givenSecret(ConfigFactory.parseMap(
                        Map.of("akkord.cluster.secret", "", "akkord.cluster.secret-file", file.toString())))
                .orElseThrow());
    }

    private static List<String> keys(String secrets) {
        return ClusterSecret.of(secrets, Clock.systemUTC()).seeds().stream()
                .map(HexFormat.of()::formatHex)
                .toList();
    }
}
