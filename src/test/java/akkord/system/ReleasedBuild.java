package akkord.system;

import static org.assertj.core.api.Assertions.assertThat;

import akkord.system.kafka.Ran;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/** The releases whose data this build must open. It serves only beside the {@link #LAST} one. */
enum ReleasedBuild {
    FIRST("0.1.0", "42dde58df55f3710a178606c8b7d07fc51b133b1", 1),
    SECOND("0.2.0", "55d5d40ddd603620fc8b4c02ebcf8df9cfcc0f61", 3),
    THIRD("0.3.0", "c13962c25cc112542bb2ad2df193fc79f49b8628", 4),
    FOURTH("0.4.0", "24cb198f042575cec5bd76024a4bff4400a29a0f", 5);

    static final ReleasedBuild LAST = FOURTH;

    private static final int BUILD_MINUTES_MAX = 15;

    final String version;
    final int featureLevel;
    private final String commit;

    ReleasedBuild(String version, String commit, int featureLevel) {
        this.version = version;
        this.commit = commit;
        this.featureLevel = featureLevel;
    }

    /** A built checkout: the one in {@code -Dakkord.released.VERSION}, or else the last release, built once in the user's cache. */
    synchronized Path home() throws IOException {
        String given = System.getProperty("akkord.released." + version);
        if (given != null) return Path.of(given).toAbsolutePath();
        assertThat(this)
                .as("only the last release is built: name a build of %s in -Dakkord.released.%s", commit, version)
                .isEqualTo(LAST);
        String caches = System.getenv().getOrDefault("XDG_CACHE_HOME", System.getProperty("user.home") + "/.cache");
        Path home = Files.createDirectories(Path.of(caches, "akkord", "released-" + commit));
        try (FileChannel otherBuilds =
                FileChannel.open(home.resolve(".lock"), StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
            otherBuilds.lock();
            if (!Files.exists(home.resolve(".built"))) build(home);
            // The release starts often enough to earn its archive of classes. The command keeps one that exists.
            succeed(home, home.resolve("bin/akkord").toString(), "archive");
        }
        return home;
    }

    private void build(Path home) throws IOException {
        Path sources = home.resolve("sources.tar");
        Ran exported = run(Akkord.home(), "git", "archive", "--output=" + sources, commit);
        assertThat(exported.exitCode())
                .as(
                        "needs the whole git history, or a build of %s in -Dakkord.released.%s: %s",
                        commit, version, exported.err())
                .isZero();
        succeed(home, "tar", "-xf", sources.toString());
        Files.delete(sources);
        succeed(
                home,
                "env AKKORD_ARCHIVE=off mvn -q -B package -Punchecked -Dmaven.test.skip -pl sharding -am".split(" "));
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
