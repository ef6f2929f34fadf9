package akkord.system;

import static org.assertj.core.api.Assertions.assertThat;

import akkord.sharding.node.Version;
import akkord.system.kafka.Debian;
import akkord.system.kafka.Ran;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Each package runs its own copy of the tour outside the checkout. Unlike {@link PackagesTest}, this starts clusters. */
@Tag("faults")
@Order(Order.DEFAULT + 10)
class PackagesTourTest {

    private static final Path TARGET = Akkord.home().resolve("sharding/packages/target");

    @TempDir
    Path root;

    @TempDir
    Path work;

    @Test
    void theTarRunsTheTour() throws IOException {
        String name = "akkord-" + Version.TEXT;
        run("tar", "-xzf", TARGET.resolve(name + ".tar.gz"), "-C", root);
        Path home = root.resolve(name);
        try (Stream<Path> jars = Files.list(home.resolve("clients/java"))) {
            assertThat(jars.filter(jar -> jar.getFileName().toString().startsWith("grpc-netty")))
                    .singleElement()
                    .satisfies(jar ->
                            assertThat(Files.getAttribute(jar, "unix:nlink")).isEqualTo(2));
        }

        // Otherwise the first start would leave a process behind that makes the archive.
        followTour(home.resolve("bin/akkord"), home.resolve("docs"), Map.of("AKKORD_ARCHIVE", "off"));
    }

    @Test
    void theDebianPackageRunsTheTour() throws IOException {
        Debian.needs("dpkg", "/usr/bin/dpkg-deb");
        run("dpkg-deb", "--extract", TARGET.resolve("akkord_" + Version.TEXT + "_all.deb"), root);
        moveLinkBelowRoot(root.resolve("usr/share/akkord/conf"));
        moveLinkBelowRoot(root.resolve("usr/share/akkord/cache"));
        // as the package's postinst does
        run(root.resolve("usr/bin/akkord"), "archive");
        assertThat(root.resolve("var/cache/akkord")).isDirectoryContaining("glob:**.jsa");

        followTour(root.resolve("usr/bin/akkord"), root.resolve("usr/share/doc/akkord/docs"), Map.of());
    }

    private void followTour(Path akkord, Path docs, Map<String, String> environment) throws IOException {
        run(
                "diff",
                "--recursive",
                "--brief",
                "--exclude=target",
                "--exclude=.*",
                Akkord.home().resolve("docs"),
                docs);
        try (Terminal terminal = new Terminal(akkord, work, environment)) {
            terminal.follow(docs.resolve("tour.md"));
        }
    }

    private void moveLinkBelowRoot(Path link) throws IOException {
        Path target = Path.of(root.toString(), Files.readSymbolicLink(link).toString());
        Files.delete(link);
        Files.createSymbolicLink(link, target);
    }

    private static void run(Object... command) {
        Ran.of(new ProcessBuilder(Stream.of(command).map(Object::toString).toList()))
                .succeeded();
    }
}
