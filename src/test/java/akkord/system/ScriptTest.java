package akkord.system;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** How the script calls the JVM. It is the real one; its JVM is a script too, which only tells how it was called. */
class ScriptTest {

    private static final Instant BUILT = Instant.parse("2026-01-01T00:00:00Z");

    @TempDir
    private Path home;

    private Path target;

    @BeforeEach
    void makeAHome() throws IOException {
        target = Files.createDirectories(home.resolve("sharding/target"));
        Files.createDirectories(target.resolve("lib"));
        touch(target.resolve("akkord-sharding-1.jar"), BUILT);
        Files.createDirectories(home.resolve("bin/akkord.d"));
        for (String file : List.of(
                "akkord", "jvm.options", "akkord.d/checkout.sh", "akkord.d/package.sh", "akkord.d/node-options.sh"))
            Files.copy(
                    Akkord.home().resolve("bin").resolve(file),
                    home.resolve("bin").resolve(file));
        Path java = Files.createDirectories(home.resolve("jdk/bin")).resolve("java");
        Files.writeString(java, """
                #!/bin/sh
                for option in "$@"; do
                  echo "$option"
                  case "$option" in -XX:ArchiveClassesAtExit=*) echo classes >"${option#*=}" ;; esac
                  case "$option" in -XX:SharedArchiveFile=*.jsa.*) echo classes >"${option#*=}" ;; esac
                done
                for last in "$@"; do :; done
                case "$last" in */conf) echo defaults >"$last" ;; esac
                """);
        assertThat(java.toFile().setExecutable(true)).isTrue();
    }

    @Test
    void eachVersionOfJavaGetsTheOptionsItKnows() throws Exception {
        String trim = "-XX:TrimNativeHeapInterval=10000";
        String sweeper = "-XX:SweeperThreshold=10";
        String unsafe = "--sun-misc-unsafe-memory-access=allow";

        assertThat(startWith("17.0.8.1")).contains(sweeper).doesNotContain(trim, unsafe);
        assertThat(startWith("17.0.15")).contains(sweeper, trim).doesNotContain(unsafe);
        assertThat(startWith("21")).doesNotContain(sweeper, trim, unsafe);
        assertThat(startWith("21.0.1")).contains(trim).doesNotContain(sweeper, unsafe);
        assertThat(startWith("25-ea")).contains(trim, unsafe).doesNotContain(sweeper);
        assertThat(startWith("11.0.2"))
                .containsExactly("akkord: needs Java 17 or newer; " + home.resolve("jdk/bin/java") + " is 11.0.2");
    }

    @Test
    void theCollectorSuitsTheHeapUnlessOneIsChosen() throws Exception {
        assertThat(startWith("17.0.15")).contains("-XX:+UseParallelGC", "-Xms160m", "-Xmx320m");
        assertThat(startWith("17.0.15", "-Xmx98304k")).contains("-XX:+UseParallelGC", "-Xms98304k", "-Xmx98304k");
        assertThat(startWith("17.0.15", "-XX:MaxHeapSize=1024m"))
                .contains("-XX:+UseG1GC", "-Xms160m")
                .doesNotContain("-Xmn32m");
        assertThat(startWith("17.0.15", "-XX:+UseZGC -Xlog:gc*"))
                .contains("-XX:+UseZGC", "-Xlog:gc*")
                .doesNotContain("-XX:+UseParallelGC", "-Xmn32m", "-XX:+UseG1GC");
    }

    @Test
    void theArchiveOfClassesIsUsedWithTheBuildAndTheJavaItWasMadeFor() throws Exception {
        Path archive = target.resolve("akkord-java-17.0.15.jsa");
        String use = "-XX:SharedArchiveFile=" + archive;
        assertThat(startWith("17.0.15")).doesNotContain(use);

        run("17.0.15", "", "archive");

        assertThat(archive).hasContent("classes");
        assertThat(startWith("17.0.15"))
                .contains(use, "-Dprogram.defaults=" + target.resolve("akkord-java-17.0.15.conf"));
        assertThat(startWith("21.0.1")).noneMatch(option -> option.contains("SharedArchiveFile"));

        touch(target.resolve("lib/akkord-actors-1.jar"), Instant.now().plusSeconds(60));
        assertThat(startWith("17.0.15")).doesNotContain(use);
    }

    @Test
    void aCheckoutRunsTheJarsOfTheVersionThatWasBuiltLast() throws Exception {
        Files.writeString(
                Files.createDirectory(target.resolve("maven-archiver")).resolve("pom.properties"),
                "groupId=akkord\nversion=2\n");
        List<Path> current = Stream.of("akkord-sharding-2.jar", "lib/akkord-actors-2.jar", "lib/library-1.jar")
                .map(target::resolve)
                .toList();
        for (Path jar : current) touch(jar, BUILT);
        for (String other : List.of("akkord-sharding-3.jar", "lib/akkord-actors-1.jar", "lib/akkord-actors-3.jar"))
            touch(target.resolve(other), BUILT.plusSeconds(60));

        assertThat(startWith("17.0.15"))
                .containsSequence("-cp", current.stream().map(Path::toString).collect(Collectors.joining(":")));
    }

    @Test
    void aCopyOfTheScriptAloneSaysWhatIsWrong() throws Exception {
        Files.move(home.resolve("bin/akkord.d"), home.resolve("elsewhere"));

        assertThat(startWith("17.0.15")).singleElement().asString().endsWith("or through a link, not a copy");
    }

    @Test
    void theFirstStartOfAPackageMakesTheArchiveForTheNextOnes() throws Exception {
        Path jar = Files.createDirectory(home.resolve("lib")).resolve("akkord-sharding-1.jar");
        touch(jar, BUILT);
        Files.writeString(home.resolve("lib/classes.list"), "java/lang/Object");
        Files.writeString(Files.createDirectory(home.resolve("conf")).resolve("jvm.options"), "-Done\r\n\r\n-Dlast");

        assertThat(startWith("17.0.15"))
                .contains("-Done", "-Dlast")
                .doesNotContain("")
                .noneMatch(option -> option.contains(".jsa"));
        Eventually.holds(
                "the archive is all that is left", Duration.ofMinutes(1), () -> cached().matches("[\\d-]+\\.jsa"));
        String first = cached();
        assertThat(startWith("17.0.15")).contains("-XX:SharedArchiveFile=" + home.resolve("cache/" + first));

        Files.setLastModifiedTime(Files.writeString(jar, "another build of the same date"), FileTime.from(BUILT));
        assertThat(run("17.0.15", "", "topic")).noneMatch(option -> option.contains(".jsa"));
        run("17.0.15", "", "archive");
        assertThat(cached()).endsWith(".jsa").doesNotContain(first);
    }

    private String cached() {
        String[] names = home.resolve("cache").toFile().list();
        return names == null ? "" : String.join(" ", names);
    }

    private List<String> startWith(String version, String... options) throws Exception {
        return run(version, String.join(" ", options), "start");
    }

    private List<String> run(String version, String options, String command) throws Exception {
        Files.writeString(home.resolve("jdk/release"), "JAVA_VERSION=\"" + version + "\"\n");
        ProcessBuilder script =
                new ProcessBuilder(home.resolve("bin/akkord").toString(), command).redirectErrorStream(true);
        script.environment().put("JAVA_HOME", home.resolve("jdk").toString());
        script.environment().put("AKKORD_JVM_OPTS", options);
        script.environment().remove("AKKORD_ARCHIVE");
        Process process = script.start();
        List<String> lines =
                new String(process.getInputStream().readAllBytes()).lines().toList();
        process.waitFor();
        return lines;
    }

    private static void touch(Path file, Instant modified) throws IOException {
        Files.writeString(file, "");
        Files.setLastModifiedTime(file, FileTime.from(modified));
    }
}
