package akkord.sharding.settings;

import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.ConfigUtil;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Configuration as people have it: a Kafka broker's own file, its names in other places, files of all kinds of programs. */
class KafkaNamesTest {

    @TempDir
    Path folder;

    @Test
    void aBrokersServerPropertiesIsUnderstoodAsItIs() throws IOException {
        ConfigLayers layers = file("server.properties", """
                process.roles=broker,controller
                node.id=7
                controller.quorum.bootstrap.servers=localhost:9093
                listeners=PLAINTEXT://:9095,CONTROLLER://:9093
                advertised.listeners=PLAINTEXT://broker-7.example:9095,CONTROLLER://localhost:9093
                controller.listener.names=CONTROLLER
                listener.security.protocol.map=CONTROLLER:PLAINTEXT,PLAINTEXT:PLAINTEXT,SSL:SSL
                log.dirs=/var/lib/kafka
                num.partitions=6
                max.connections=10
                max.connections.per.ip=5
                log.retention.hours=24
                offsets.topic.replication.factor=1
                log.message.format.version=2.8
                listener.name.internal.ssl.key.password=secret
                num.partitons=3
                """);
        NodeSettings settings = SettingsReader.read(layers);

        assertThat(settings.nodeId()).isEqualTo(7);
        assertThat(settings.host()).isEqualTo("0.0.0.0");
        assertThat(settings.kafkaPort()).isEqualTo(9095);
        assertThat(settings.advertisedHost()).isEqualTo("broker-7.example");
        assertThat(settings.dataFolder()).isEqualTo(Path.of("/var/lib/kafka"));
        assertThat(layers.folderWithoutLogDirs()).isEqualTo("data");
        assertThat(SettingsReader.broker(layers).numPartitions()).isEqualTo(6);
        assertThat(SettingsReader.broker(layers).integer("max.connections")).isEqualTo(10);
        assertThat(SettingsReader.broker(layers).integer("max.connections.per.ip"))
                .isEqualTo(5);
        assertThat(layers.remarks())
                .anyMatch(remark -> remark.contains("num.partitons") && remark.contains("did you mean num.partitions?"))
                .anyMatch(remark -> remark.endsWith("no meaning here and are left out: "
                        + "controller.quorum.bootstrap.servers, log.message.format.version, process.roles"))
                .hasSize(2);
    }

    @Test
    void kafkasNamesCountWhereverTheyStand() throws IOException {
        ConfigLayers layers = file("application.conf", "num.partitions = 6\nbroker { node.id = 4 }");
        assertThat(SettingsReader.broker(layers).numPartitions()).isEqualTo(6);
        assertThat(SettingsReader.read(layers).nodeId()).isEqualTo(4);
        assertThat(layers.remarks()).isEmpty();

        ConfigLayers flags = ConfigLayers.load(
                folder.resolve("application.conf"),
                List.of(
                        SettingOverride.property("num.partitions", "9"),
                        SettingOverride.property("akkord.node-id", "5")),
                new Properties());
        assertThat(SettingsReader.broker(flags).numPartitions()).isEqualTo(9);
        assertThat(SettingsReader.read(flags).nodeId()).isEqualTo(5);
    }

    @Test
    void aMisspelledBlockAndAListenerWithoutProtocolAreRefused() {
        assertThatThrownBy(() -> file("application.conf", "Akkord { node-id = 3 }"))
                .isInstanceOf(SettingsException.class)
                .hasMessageContaining("did you mean akkord?");
        assertThatThrownBy(() -> file("server.properties", "listeners=OUTSIDE://:9093"))
                .isInstanceOf(SettingsException.class)
                .hasMessageContaining("must give the listener OUTSIDE one of");
    }

    @Test
    void aFileIsReadAsUtf8OrAsItsByteOrderMarkSays() throws IOException {
        String text = "# \u201Cthis\u201D node\rakkord { node-id = 3\r\nrack = \"München\" }\n";
        for (byte[] bytes : List.of(
                text.getBytes(UTF_8), ("\uFEFF" + text).getBytes(UTF_8), ("\uFEFF" + text).getBytes(UTF_16LE))) {
            Path file = Files.write(folder.resolve("application.conf"), bytes);
            NodeSettings settings = SettingsReader.read(ConfigLayers.load(file, List.of(), new Properties()));
            assertThat(settings.nodeId()).isEqualTo(3);
            assertThat(settings.rack()).isEqualTo("München");
        }
    }

    @Test
    void typographicQuotesAreRefusedWithoutShowingTheValue() {
        assertThatThrownBy(() -> file("application.conf", "\nakkord.cluster.secret = \u201Cabc\u201D"))
                .isInstanceOf(SettingsException.class)
                .hasMessageContainingAll("akkord.cluster.secret", "application.conf: 2", "typographic quotes")
                .hasMessageNotContaining("abc");
    }

    @Test
    void aUnitThatHoconDoesNotKnowIsRefused() {
        assertThatThrownBy(() -> SettingsReader.read(file("application.conf", "akkord.stop.close-timeout = 2 min")))
                .hasMessageContaining("must be a time with its unit, such as 500 ms or 10 s, not \"2 min\"");
    }

    @Test
    void aTildeMeansTheHomeFolder() throws IOException {
        assertThat(SettingsReader.read(file("application.conf", "akkord.data-folder = \"~/akkord\""))
                        .dataFolder())
                .isEqualTo(Path.of(System.getProperty("user.home"), "akkord"));
    }

    @ParameterizedTest
    @CsvSource({
        "application.conf,windows-1252",
        "application.conf,UTF-16LE",
        "rack.conf,windows-1252",
        "rack.conf,UTF-16"
    })
    void aFileInAnotherEncodingIsRefusedByName(String name, String charset) throws IOException {
        Path main = Files.writeString(folder.resolve("application.conf"), "include \"rack\"");
        Files.writeString(folder.resolve(name), "akkord.rack = \"Zürich\"\n", Charset.forName(charset));

        assertThatThrownBy(() -> ConfigLayers.load(main, List.of(), new Properties()))
                .isInstanceOf(SettingsException.class)
                .hasMessageContainingAll(name, "as UTF-8");
    }

    @Test
    void aFolderThatIsReallyCalledTildeStaysInUse() throws IOException {
        Path literal = Files.createDirectories(Path.of("~", "made by the release"));
        try {
            ConfigLayers layers = file("application.conf", "akkord.data-folder = \"~/made by the release\"");
            assertThat(SettingsReader.read(layers).dataFolder()).isEqualTo(literal.toAbsolutePath());
        } finally {
            Files.delete(literal);
            Files.delete(literal.getParent());
        }
    }

    @Test
    void aBlockOfTheOperatorsOwnReachesAkka() throws IOException {
        ConfigLayers layers = file("application.conf", "my-dispatcher.type = PinnedDispatcher");
        assertThat(layers.effective().getString("my-dispatcher.type")).isEqualTo("PinnedDispatcher");
    }

    @Test
    void anIncludeIsRelativeToTheIncludingFile() throws IOException {
        Files.writeString(folder.resolve("common.conf"), "akkord.node-id = 8");
        assertThat(SettingsReader.read(file("application.conf", "include \"common\""))
                        .nodeId())
                .isEqualTo(8);
    }

    @Test
    void nestedIncludesMayHaveAByteOrderMarkAndCrlf() throws IOException {
        Path byPath = folder.resolve("sub/rack.conf");
        Map<String, String> files = Map.of(
                "application.conf",
                        "# this node\nakkord.node-id = 7\ninclude required(\"sub/ports\")\ninclude file("
                                + ConfigUtil.quoteString(byPath.toString()) + ")\n",
                "sub/ports.conf", "// ports\nakkord.kafka.port = 19092\ninclude \"grpc.properties\"\n",
                "sub/grpc.properties", "# gRPC\nakkord.grpc.port=18080\n",
                "sub/rack.conf", "include required(\"zone\")\n",
                "sub/zone.conf", "# rack\nakkord.rack = \"Zürich\"\n");
        Files.createDirectory(folder.resolve("sub"));
        for (Map.Entry<String, String> file : files.entrySet())
            Files.writeString(
                    folder.resolve(file.getKey()), "\uFEFF" + file.getValue().replace("\n", "\r\n"));

        ConfigLayers layers = ConfigLayers.load(folder.resolve("application.conf"), List.of(), new Properties());

        assertThat(SettingsReader.read(layers))
                .extracting(NodeSettings::nodeId, NodeSettings::kafkaPort, NodeSettings::grpcPort, NodeSettings::rack)
                .containsExactly(7, 19092, 18080, "Zürich");
        assertThat(SettingsReader.broker(layers).rack()).contains("Zürich");
    }

    @Test
    void aMissingIncludeIsRefusedOnlyIfItIsRequired() throws IOException {
        assertThat(file("application.conf", "include \"absent\"").remarks()).isEmpty();
        assertThatThrownBy(() -> file("application.conf", "include required(\"absent.conf\")"))
                .isInstanceOf(SettingsException.class)
                .hasMessageContaining("absent.conf");
        assertThatThrownBy(() -> file("application.conf", "include \"application.conf\""))
                .isInstanceOf(SettingsException.class);
    }

    private ConfigLayers file(String name, String text) throws IOException {
        return ConfigLayers.load(Files.writeString(folder.resolve(name), text), List.of(), new Properties());
    }
}
