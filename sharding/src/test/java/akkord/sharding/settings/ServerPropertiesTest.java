package akkord.sharding.settings;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import akkord.sharding.data.DataFolder;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Properties;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The files of Kafka's brokers as they are found on people's machines. */
class ServerPropertiesTest {

    @TempDir
    Path folder;

    @Test
    void namesThatBeginWithBrokerAreKafkasOwn() throws IOException {
        ConfigLayers layers = load("""
                broker.id=4
                broker.id.generation.enable=false
                broker.rack=zone-b
                broker.num.partitions=5
                zookeeper.connect=zk1:2181,zk2:2181/kafka
                """);

        assertThat(SettingsReader.read(layers).nodeId()).isEqualTo(4);
        assertThat(SettingsReader.read(layers).rack()).isEqualTo("zone-b");
        assertThat(SettingsReader.broker(layers).numPartitions()).isEqualTo(5);
        assertThat(String.join("\n", layers.remarks()))
                .contains("left out: broker.id.generation.enable, zookeeper.connect", "without --join");
    }

    @Test
    void aNodeAmongTheVotersJoinsTheirHosts() throws IOException {
        ConfigLayers layers = load("""
                advertised.listeners=PLAINTEXT://b.example:9092
                controller.quorum.voters=1@a.example:9093, \\
                    2@b.example:9093
                """);

        assertThat(SettingsReader.read(layers).join())
                .containsExactly(new HostPort("a.example", 25520), new HostPort("b.example", 25520));
        assertThat(layers.remarks()).singleElement().asString().contains("is taken as --join");

        List<SettingOverride> flags = List.of(SettingOverride.property("akkord.cluster.port", "25600"));
        assertThat(SettingsReader.read(ConfigLayers.load(folder.resolve("server.properties"), flags, new Properties()))
                        .join())
                .containsExactly(new HostPort("a.example", 25600), new HostPort("b.example", 25600));
    }

    @Test
    void votersThatAreNotNodesCauseAWarning() throws IOException {
        for (String voters : List.of("1@c1:9093,2@c2:9093", "1@127.0.0.1:19093,2@127.0.0.1:29093")) {
            ConfigLayers layers = load("controller.quorum.voters=" + voters);
            assertThat(SettingsReader.read(layers).join()).isEmpty();
            assertThat(layers.remarks()).anyMatch(remark -> remark.contains("without --join"));
        }
    }

    @Test
    void aFileFromWindowsIsRead() throws IOException {
        String text =
                "\uFEFF# in C:\\users\\\r\nlog.dirs=C:\\\\users\\\\tmp\\\\\r\n node.id = 7 \r\nnum.partitions=3\r\n";
        Path file = Files.writeString(folder.resolve("Server.Properties.txt"), text, StandardCharsets.UTF_16LE);

        ConfigLayers layers = ConfigLayers.load(file, List.of(), new Properties());

        assertThat(layers.effective().getString("akkord.data-folder")).isEqualTo("C:\\users\\tmp\\");
        assertThat(SettingsReader.read(layers).nodeId()).isEqualTo(7);
        assertThat(SettingsReader.broker(layers).numPartitions()).isEqualTo(3);
        assertThat(layers.remarks()).isEmpty();
    }

    @Test
    void aLineThatWouldBeMisreadIsRefusedWithItsNumber() {
        assertThatThrownBy(() -> load("\nlog.dirs=C:\\kafka\\data"))
                .isInstanceOf(SettingsException.class)
                .hasMessageContaining("server.properties: 2: write a backslash twice");
        for (String line : List.of("\u00A0node.id=7", "ssl.key.password=secret\u200B"))
            assertThatThrownBy(() -> load(line))
                    .isInstanceOf(SettingsException.class)
                    .hasMessageEndingWith("server.properties: 1: remove the no-break or zero-width space");
    }

    @Test
    void aWrongValueIsReportedWithItsFile() throws IOException {
        assertThatThrownBy(() -> SettingsReader.read(load("# one\n\nnum.partitions=many")))
                .hasMessageContainingAll("num.partitions", "server.properties");
        assertThatThrownBy(() -> load("\nlog.dirs=data\\users"))
                .isInstanceOf(SettingsException.class)
                .hasMessageContaining("server.properties: write a backslash twice");
        assertThat(load("log.dirs=/data # the large disk").remarks())
                .singleElement()
                .asString()
                .contains("part of the value of log.dirs");
    }

    @Test
    void aFolderWithKafkasDataIsLeftAsItIs() throws IOException {
        Files.writeString(folder.resolve("meta.properties"), "version=1\nnode.id=1\n");

        assertThatThrownBy(() -> DataFolder.open(folder, 1)).hasMessageContaining("Apache Kafka");

        assertThat(folder.toFile().list()).containsExactly("meta.properties");
    }

    private ConfigLayers load(String text) throws IOException {
        return ConfigLayers.load(
                Files.writeString(folder.resolve("server.properties"), text), List.of(), new Properties());
    }
}
