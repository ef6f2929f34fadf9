package akkord.system.kafka;

import com.google.common.io.MoreFiles;
import com.google.common.io.RecursiveDeleteOption;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** Programs from conda-forge, which micromamba installs into {@code ~/.cache/akkord}. Without micromamba the test fails. */
public final class CondaForge {

    private static final int INSTALL_MINUTES_MAX = 15;

    private CondaForge() {}

    /**
     * Returns the folder of the environment's programs. Installations take turns, since they share micromamba's cache of packages.
     *
     * @param name of the environment's folder
     */
    public static synchronized Path installed(String name, String... packages) {
        Path environment = Path.of(System.getProperty("user.home"), ".cache", "akkord", name);
        // Written last, so an interrupted installation is repeated, as is one of other packages.
        Path receipt = environment.resolve(".installed");
        try {
            if (!Files.exists(receipt) || !Files.readAllLines(receipt).equals(List.of(packages))) {
                create(environment, packages);
                Files.write(receipt, List.of(packages));
            }
        } catch (IOException unexpected) {
            throw new UncheckedIOException(unexpected);
        }
        return environment.resolve("bin");
    }

    private static void create(Path environment, String... packages) throws IOException {
        if (Ran.of(new ProcessBuilder("sh", "-c", "command -v micromamba")).exitCode() != 0)
            throw new AssertionError("needs micromamba, to install " + List.of(packages) + " from conda-forge");
        if (Files.exists(environment)) MoreFiles.deleteRecursively(environment, RecursiveDeleteOption.ALLOW_INSECURE);
        ProcessBuilder create =
                new ProcessBuilder("micromamba", "create", "-y", "-p", environment.toString(), "-c", "conda-forge");
        create.command().addAll(List.of(packages));
        Ran.of(create, new byte[0], INSTALL_MINUTES_MAX).succeeded();
    }
}
