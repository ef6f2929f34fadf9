package akkord.system;

import static java.nio.file.StandardCopyOption.REPLACE_EXISTING;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import akkord.system.kafka.Ran;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/** The release that this build must serve beside, and whose data it must open. */
final class ReleasedBuild {

    private static final String COMMIT = "42dde58df55f3710a178606c8b7d07fc51b133b1";

    private static final int BUILD_MINUTES_MAX = 15;

    private ReleasedBuild() {}

    /** A built checkout: the one in {@code -Dakkord.released} or {@code AKKORD_RELEASED}, else one made once in the user's cache. */
    static synchronized Path home() throws IOException {
        String given = System.getProperty("akkord.released", System.getenv("AKKORD_RELEASED"));
        if (given != null) return Path.of(given).toAbsolutePath();
        String caches = System.getenv().getOrDefault("XDG_CACHE_HOME", System.getProperty("user.home") + "/.cache");
        Path home = Files.createDirectories(Path.of(caches, "akkord", "released-" + COMMIT));
        try (FileChannel otherBuilds =
                FileChannel.open(home.resolve(".lock"), StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
            otherBuilds.lock();
            if (!Files.exists(home.resolve(".built"))) build(home);
        }
        return home;
    }

    private static void build(Path home) throws IOException {
        Path sources = home.resolve("sources.tar");
        Ran exported = run(Akkord.home(), "git", "archive", "--output=" + sources, COMMIT);
        assumeTrue(
                exported.exitCode() == 0,
                () -> "needs the whole git history, or a build of " + COMMIT + " in AKKORD_RELEASED: "
                        + exported.err());
        succeed(home, "tar", "-xf", sources.toString());
        Files.delete(sources);
        // Error Prone changes no class, and takes longer than the compiler
        Path pom = home.resolve("pom.xml");
        Files.writeString(pom, Files.readString(pom).replaceAll("<arg>-Xplugin:ErrorProne.*</arg>", ""));
        Path mavensOptions = Path.of(".mvn", "jvm.config");
        Files.copy(Akkord.home().resolve(mavensOptions), home.resolve(mavensOptions), REPLACE_EXISTING);
        succeed(home, "mvn -q -B package -Dmaven.test.skip -Dspotless.check.skip -pl sharding -am".split(" "));
        Files.createFile(home.resolve(".built"));
    }

    private static void succeed(Path folder, String... command) {
        Ran ran = run(folder, command);
        assertThat(ran.exitCode()).as(ran::toString).isZero();
    }

    private static Ran run(Path folder, String... command) {
        return Ran.of(new ProcessBuilder(command).directory(folder.toFile()), new byte[0], BUILD_MINUTES_MAX);
    }
}
