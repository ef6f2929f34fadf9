package akkord.system;

import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The script {@code bin/akkord} as a child process. */
public final class Akkord {

    private static final int MINUTES_MAX = 5;

    /** No node of a test lives long enough to earn what the optimising compiler takes: a third of its CPU time. In a soak it does. */
    private static final String SHORT_LIVED = "-XX:TieredStopAtLevel=1";

    private static final boolean IN_A_SOAK = Long.getLong("akkord.faults.seconds", 0) > 0;

    /** Such as that a node looks for its cluster: on a slow day it may say so before it is refused. */
    private static final Predicate<String> LOGGED =
            Pattern.compile("^\\d{4}-\\d\\d-\\d\\d [\\d:.]+ INFO ").asPredicate();

    /** What a command did. {@code out} holds bytes as ISO-8859-1 characters, so that none is lost. */
    public record Outcome(List<String> command, int exitCode, String out, String err) {

        public Outcome succeeded() {
            if (exitCode != 0) throw new AssertionError(this + " should have succeeded");
            return this;
        }

        /** It failed the way every command fails: its exit code, one sentence, no stack trace. */
        Outcome refused(String... sentenceParts) {
            boolean oneLine =
                    err.strip().lines().filter(line -> !LOGGED.test(line)).count() == 1;
            boolean says = Arrays.stream(sentenceParts).allMatch(err::contains);
            if (exitCode != 1 || !oneLine || !says)
                throw new AssertionError(
                        this + " should have been refused in one sentence with " + Arrays.toString(sentenceParts));
            return this;
        }

        Outcome misused(String... sentenceParts) {
            boolean says = Arrays.stream(sentenceParts).allMatch(err::contains);
            if (exitCode != 2 || !says || err.contains("\tat "))
                throw new AssertionError(
                        this + " should have been called a wrong command line with " + Arrays.toString(sentenceParts));
            return this;
        }

        @Override
        public String toString() {
            return String.join(" ", command) + " -> exit code " + exitCode + "\n--- out\n" + head(out) + "\n--- err\n"
                    + head(err) + "\n---\n";
        }

        private static String head(String text) {
            return text.length() <= 2_000 ? text : text.substring(0, 2_000) + "...";
        }
    }

    private Akkord() {}

    /** Where the checkout is. */
    public static Path home() {
        Path folder = Path.of("").toAbsolutePath();
        while (!Files.exists(folder.resolve("application.conf"))) folder = folder.getParent();
        return folder;
    }

    /**
     * Of the program, for a JVM that is to find other classes too: those come after these. It begins as the script's own does,
     * for the archive of loaded classes fits no other.
     */
    static String classPath() throws IOException {
        Path program = home().resolve("sharding").resolve("target");
        return String.join(":", jars(program)) + ":" + String.join(":", jars(program.resolve("lib")));
    }

    private static List<String> jars(Path folder) throws IOException {
        try (Stream<Path> files = Files.list(folder)) {
            return files.map(Path::toString)
                    .filter(file -> file.endsWith(".jar"))
                    .sorted()
                    .toList();
        }
    }

    /** A command that is not started yet. */
    public static ProcessBuilder command(List<String> arguments) {
        List<String> command = new ArrayList<>();
        command.add(home().resolve("bin").resolve("akkord").toString());
        command.addAll(arguments);
        ProcessBuilder builder = new ProcessBuilder(command);
        builder.environment().remove("AKKORD_SERVER");
        // The AWS SDK must never ask the machine's metadata address for keys or a region.
        builder.environment().put("AWS_EC2_METADATA_DISABLED", "true");
        // The build's own JVM options are not the command's.
        builder.environment().remove("JAVA_TOOL_OPTIONS");
        if (!IN_A_SOAK) addJvmOptions(builder, SHORT_LIVED);
        addJvmOptions(builder, LoopTaskLimit.jvmOption());
        return builder;
    }

    /** For the nodes that the command starts. Options that it has already come later, and win. */
    static void addJvmOptions(ProcessBuilder command, String options) {
        command.environment().merge("AKKORD_JVM_OPTS", options, (given, ours) -> ours + " " + given);
    }

    public static Outcome run(String... arguments) {
        return run(new byte[0], arguments);
    }

    /** Runs a command to its end with {@code input} on its standard input. */
    static Outcome run(byte[] input, String... arguments) {
        return run(input, command(List.of(arguments)));
    }

    /** The same for one that is not started yet. */
    static Outcome run(byte[] input, ProcessBuilder command) {
        try {
            Process process = command.start();
            CompletableFuture<String> out = drained(process.getInputStream());
            CompletableFuture<String> err = drained(process.getErrorStream());
            try (OutputStream stdin = process.getOutputStream()) {
                stdin.write(input);
            } catch (IOException closedEarly) {
                // A command may end without having read everything: then its exit code tells.
                assert !closedEarly.getMessage().isEmpty();
            }
            if (!process.waitFor(MINUTES_MAX, TimeUnit.MINUTES)) {
                process.destroyForcibly();
                throw new AssertionError(String.join(" ", command.command()) + " did not end");
            }
            return new Outcome(command.command(), process.exitValue(), out.join(), err.join());
        } catch (IOException | InterruptedException unexpected) {
            throw new AssertionError(unexpected);
        }
    }

    /** Everything a stream gives, read on another thread. */
    public static CompletableFuture<String> drained(InputStream stream) {
        return CompletableFuture.supplyAsync(
                () -> {
                    try (stream) {
                        return new String(stream.readAllBytes(), StandardCharsets.ISO_8859_1);
                    } catch (IOException unexpected) {
                        throw new AssertionError(unexpected);
                    }
                },
                task -> {
                    Thread thread = new Thread(task, "drain");
                    thread.setDaemon(true);
                    thread.start();
                });
    }

    static File nothing() {
        return new File("/dev/null");
    }
}
