package akkord.sharding;

import static org.assertj.core.api.Assertions.assertThat;

import akkord.protocol.security.ScramCredential;
import akkord.sharding.settings.ConfigLayers;
import akkord.sharding.settings.SettingsReader;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Properties;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/** The files that {@code akkord secure} writes. */
class SecureFolderTest {

    @TempDir
    Path temp;

    private Path folder;

    @BeforeEach
    void generate() {
        folder = temp.resolve("secure");
        assertThat(new CommandLine(new SecureCommand())
                        .setOut(new PrintWriter(new StringWriter()))
                        .execute(folder.toString(), "--hosts=a,2001:db8::7", "--grpc-port=8443"))
                .isZero();
    }

    @Test
    void theNodesFilesHaveNeitherTheAuthoritysKeyNorThePassword() throws IOException {
        try (Stream<Path> files = Files.list(folder.resolve("node"))) {
            for (Path file : files.toList())
                assertThat(file).content().doesNotContain(text("ca.key"), text("admin.password"));
        }
    }

    @Test
    void theNodesFilesWorkAtAnotherPathAndOverTheUsualSettings() throws IOException {
        Path copy = Files.move(folder.resolve("node"), temp.resolve("on another machine"));
        Path usual = Files.writeString(temp.resolve("application.conf"), "akkord { node-id = 7, grpc.port = 1 }");

        ConfigLayers layers =
                ConfigLayers.loadFiles(List.of(new SecureFolder(copy).config(), usual), List.of(), new Properties());

        assertThat(SettingsReader.read(layers).nodeId()).isEqualTo(7);
        assertThat(SettingsReader.read(layers).grpcPort()).isEqualTo(8443);
        assertThat(Path.of(layers.effective().getString("akkord.cluster.secret-file")))
                .hasParent(copy)
                .exists();
        String password = text("admin.password");
        assertThat(layers.effective().getStringList("akkord.security.first-user.password-hashes"))
                .hasSize(2)
                .allMatch(hash -> ScramCredential.decode(hash).matches(password));
    }

    @Test
    @EnabledOnOs({OS.LINUX, OS.MAC})
    void theFilesArePrivateAndIgnoredByGit() throws IOException {
        new ClientFiles(folder).setPorts("a", 1, 2);

        assertThat(text(".gitignore")).isEqualTo("*");
        try (Stream<Path> files = Files.walk(folder)) {
            for (Path file : files.filter(file -> !file.endsWith(".gitignore")).toList())
                assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file)))
                        .as("%s", file)
                        .endsWith("------");
        }
    }

    @Test
    void aNodeChangesOnlyItsOwnPortsInTheClientsSettings() throws IOException {
        assertThat(text("client.env")).contains("'a:8443,[2001:db8::7]:8443'");

        new ClientFiles(folder).setPorts("2001:db8::7", 9192, 8180);

        assertThat(text("client.env")).contains("'a:8443,[2001:db8::7]:8180'");
        for (String name : List.of("kcat.conf", "client.properties"))
            assertThat(text(name)).startsWith("bootstrap.servers=a:9092,[2001:db8::7]:9192\n");
    }

    private String text(String name) throws IOException {
        return Files.readString(folder.resolve(name)).strip();
    }
}
