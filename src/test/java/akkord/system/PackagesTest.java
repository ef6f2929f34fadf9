package akkord.system;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import akkord.sharding.node.Version;
import akkord.system.kafka.Debian;
import akkord.system.kafka.Ran;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.jar.JarFile;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** The packages that the build has made, unpacked and used as by somebody without the checkout. */
@Execution(ExecutionMode.CONCURRENT)
class PackagesTest {

    private static final Path PACKAGES = Akkord.home().resolve("sharding/packages");
    private static final String NAME = "akkord-" + Version.TEXT;
    private static final Path UNPACKED =
            PACKAGES.resolve("target").resolve(NAME).resolve(NAME);
    private static final Duration AT_MOST = Duration.ofMinutes(4);

    @TempDir
    Path folder;

    @Test
    @Tag("faults")
    void theTarRunsReadOnlyAsAnyUserThroughLinksInAPathWithSpaces() throws Exception {
        unpack("my programs", "akkord.node-id = 5");
        Process node = start();
        try {
            String ready = awaitReady(node);
            Matcher grpc = Pattern.compile("(?i)grpc\\D*127.0.0.1:(\\d+)").matcher(ready);
            assertThat(ready).contains("node 5 ready");
            assertThat(grpc.find()).as(ready).isTrue();
            String server = "--server=127.0.0.1:" + grpc.group(1);
            Akkord.run("hello\n".getBytes(UTF_8), akkord("produce", "greetings", server))
                    .succeeded();
            assertThat(folder.resolve("my work/data/log/greetings-0")).isDirectory();
            assertThat(Akkord.run(new byte[0], akkord("sql", "SELECT upper(_value) FROM greetings", server))
                            .succeeded()
                            .out())
                    .contains("HELLO");

            ProcessBuilder healthCheck = new ProcessBuilder(
                    PACKAGES.resolve("container/akkord-ready").toString());
            healthCheck.environment().put("AKKORD_GRPC_PORT", grpc.group(1));
            Debian.needs("curl", "/usr/bin/curl");
            assertThat(Ran.of(healthCheck).exitCode()).isZero();
            node.destroy();
            assertThat(node.waitFor()).isZero();
            assertThat(Ran.of(healthCheck).exitCode()).isOne();
        } finally {
            node.destroyForcibly().waitFor();
        }
    }

    @Test
    void aNodeOfTheTarLoadsItsClassesFromAnArchiveInTheUsersCache() throws Exception {
        unpack("programs", "");
        Path list = folder.resolve("programs/" + NAME + "/lib/classes.list");
        List<String> classes = Files.readAllLines(list);
        assertThat(classes).contains("akka/cluster/Cluster");
        // all of them would take most of a minute
        run("chmod", "u+w", list.toString());
        Files.write(list, classes.subList(0, classes.indexOf("akkord/sharding/StartCommand")));
        ProcessBuilder archive = akkord("archive");
        archive.environment().remove("AKKORD_ARCHIVE");
        Akkord.run(new byte[0], archive).succeeded();

        ProcessBuilder start = akkord("start", "--help");
        start.environment().remove("AKKORD_ARCHIVE");
        start.environment().put("AKKORD_JVM_OPTS", "-Xlog:class+load");

        assertThat(Akkord.run(new byte[0], start)
                        .succeeded()
                        .out()
                        .lines()
                        .filter(line -> line.contains(" akkord.sharding.Main ")))
                .singleElement()
                .asString()
                .contains("shared objects file");
        assertThat(folder.resolve("my work/.cache/akkord")).isDirectoryContaining("glob:**.jsa");
    }

    @Test
    @Tag("faults")
    void theDebianPackageHasTheCommandTheServiceAndSettingsThatOutliveAnUpgrade() throws IOException {
        String deb =
                PACKAGES.resolve("target/akkord_" + Version.TEXT + "_all.deb").toString();
        Debian.needs("dpkg", "/usr/bin/dpkg-deb");
        run("dpkg-deb", "--raw-extract", deb, folder.toString());

        assertThat(run(folder.resolve("usr/bin/akkord").toString(), "--version"))
                .contains(Version.TEXT);
        assertThat(folder.resolve("usr/lib/systemd/system/akkord.service"))
                .content()
                .contains("ExecStart=/usr/bin/akkord start", "\nOOMPolicy=continue\n");
        assertThat(Files.readAllLines(folder.resolve("DEBIAN/conffiles")))
                .containsExactlyInAnyOrder(
                        "/etc/akkord/application.conf", "/etc/akkord/jvm.options", "/etc/default/akkord");
        assertThat(Files.readSymbolicLink(folder.resolve("usr/share/akkord/conf")))
                .hasToString("/etc/akkord");
        assertThat(folder.resolve("DEBIAN/postinst"))
                .isExecutable()
                .hasSameTextualContentAs(PACKAGES.resolve("debian/control/postinst"));
        assertThat(run("dpkg-deb", "--contents", deb).lines())
                .allMatch(line -> line.matches("(l.{9}|.rw.r-.r-.) root/root .*"));
    }

    @Test
    @Tag("faults")
    void lintianFindsNoErrorInTheDebianPackage() {
        Debian.needs("lintian", "/usr/bin/lintian");
        String deb =
                PACKAGES.resolve("target/akkord_" + Version.TEXT + "_all.deb").toString();

        assertThat(run("lintian", "--fail-on=error", deb).lines()).noneMatch(line -> line.startsWith("E:"));
    }

    @Test
    void everyLinkInTheDocsOfTheTarLeadsToAFileInIt() throws IOException {
        Pattern code = Pattern.compile("```.*?```|`[^`\\n]*`", Pattern.DOTALL);
        Pattern link = Pattern.compile("]\\((?!https?:)([^)#]+)");
        List<Path> targets = new ArrayList<>();
        try (Stream<Path> files = Files.walk(UNPACKED)) {
            for (Path page :
                    files.filter(file -> file.toString().endsWith(".md")).toList())
                link.matcher(code.matcher(Files.readString(page)).replaceAll(""))
                        .results()
                        .forEach(found ->
                                targets.add(page.resolveSibling(found.group(1)).normalize()));
        }

        assertThat(targets)
                .isNotEmpty()
                .allSatisfy(target -> assertThat(target).exists().startsWithRaw(UNPACKED));
    }

    @Test
    void thePomInTheClientsJarStandsAlone() throws IOException {
        Path client = UNPACKED.resolve("clients/java/akkord-client-" + Version.TEXT + ".jar");
        try (JarFile jar = new JarFile(client.toFile())) {
            assertThat(jar.getInputStream(jar.getEntry("META-INF/maven/akkord/akkord-client/pom.xml")))
                    .asString(UTF_8)
                    .contains("grpc-netty-shaded")
                    .doesNotContain("<parent>", "${")
                    .isEqualTo(Files.readString(client.resolveSibling("pom.xml")));
        }
    }

    @Test
    void theOnlyLz4IsTheFixedOne() {
        assertThat(UNPACKED.resolve("lib").toFile().list())
                .filteredOn(name -> name.startsWith("lz4"))
                .singleElement()
                .isNotEqualTo("lz4-java-1.8.0.jar");
    }

    @Test
    void theChangelogOfTheDebianPackageIsOfThisVersion() {
        assertThat(PACKAGES.resolve("debian/changelog")).content().startsWith("akkord (" + Version.TEXT + ")");
    }

    @Test
    void theChartIsOfThisVersion() {
        assertThat(PACKAGES.resolve("helm/Chart.yaml")).content().contains("appVersion: \"" + Version.TEXT + "\"");
    }

    private void unpack(String into, String settings) throws IOException {
        Path programs = Files.createDirectory(folder.resolve(into));
        run("tar", "-xzf", PACKAGES.resolve("target/" + NAME + ".tar.gz").toString(), "-C", programs.toString());
        Files.writeString(programs.resolve(NAME + "/conf/application.conf"), settings);
        Files.createSymbolicLink(folder.resolve("linked bin"), programs.resolve(NAME + "/bin"));
        Files.createSymbolicLink(folder.resolve("akkord"), Path.of("linked bin/akkord"));
        run("chmod", "755", folder.toString(), programs.toString());
        run("chmod", "-R", "a-w", programs.toString());
        run("chmod", "777", Files.createDirectory(folder.resolve("my work")).toString());
    }

    private Process start() throws IOException {
        return akkord("start", "--kafka-port=0", "--grpc-port=0", "--cluster-port=0")
                .redirectErrorStream(true)
                .redirectOutput(folder.resolve("log").toFile())
                .start();
    }

    private String awaitReady(Process node) throws IOException {
        Path log = folder.resolve("log");
        Pattern ready = Pattern.compile("akkord: node \\d+ ready.*\n");
        Eventually.holds(
                "the node is ready",
                AT_MOST,
                () -> !node.isAlive() || ready.matcher(Files.readString(log)).find());
        Matcher line = ready.matcher(Files.readString(log));
        assertThat(line.find()).as(Files.readString(log)).isTrue();
        return line.group();
    }

    /** For root nothing is read-only, so it becomes a user that has no name. */
    private ProcessBuilder akkord(String... arguments) {
        List<String> command = new ArrayList<>();
        if (System.getProperty("user.name").equals("root"))
            command.addAll(List.of("setpriv", "--reuid=54321", "--regid=54321", "--clear-groups"));
        command.add(folder.resolve("akkord").toString());
        command.addAll(List.of(arguments));
        Path work = folder.resolve("my work");
        ProcessBuilder builder = new ProcessBuilder(command).directory(work.toFile());
        Map<String, String> environment = builder.environment();
        environment.clear();
        environment.put("PATH", "/usr/bin:/bin");
        environment.put("JAVA_HOME", System.getProperty("java.home"));
        environment.put("HOME", work.toString());
        environment.put("AKKORD_JVM_OPTS", "-XX:TieredStopAtLevel=1 " + LoopTaskLimit.jvmOption());
        // else a first start leaves a process behind that makes one
        environment.put("AKKORD_ARCHIVE", "off");
        return builder;
    }

    private static String run(String... command) {
        return Akkord.run(new byte[0], new ProcessBuilder(command)).succeeded().out();
    }
}
