package akkord.layering;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** What no compiler checks and every reader feels. */
@Execution(ExecutionMode.CONCURRENT)
@Tag("quick")
class TidyTest {

    private static final Pattern TYPE_NAME_TO_AVOID =
            Pattern.compile("(.*(Manager|Util|Utils|Helper|Impl)|Abstract.*)\\.java");

    private static final Pattern LEFT_FOR_LATER = Pattern.compile("\\b(TO" + "DO|FIX" + "ME|XX" + "X)\\b");

    private static final Pattern SLEEP = Pattern.compile("\\b[A-Z]\\w*(\\.|::)sleep|\\bpark(Nanos|Until)\\b");

    private static final Pattern DISABLED = Pattern.compile("@Dis" + "abled");

    /** The files that may sleep, and why. */
    private static final Map<String, String> MAY_SLEEP = Map.ofEntries(
            Map.entry("NodeStart.java", "waits for the ports of its own previous attempt, before there is a scheduler"),
            Map.entry("RehearseCommand.java", "polls while the build makes the archive of classes"),
            Map.entry("HandOverRehearsal.java", "polls while the build makes the archive of classes"),
            Map.entry("ReplicatedJournal.java", "waits between attempts to reopen, on a thread of its own"),
            Map.entry("MovedLogs.java", "waits for leaders after a start, on a thread of its own"),
            Map.entry("DiskRate.java", "limits the rate of background threads"),
            Map.entry("StoreRequests.java", "waits for the object store, on the threads of a restore"),
            Map.entry("SpareTime.java", "limits the CPU share of background threads"),
            Map.entry("Failover.java", "is part of the blocking client"),
            Map.entry("IdempotentWriter.java", "is part of the blocking client"),
            Map.entry("QueueDrain.java", "is part of a blocking command"),
            Map.entry("QueueDrainCommand.java", "is part of a blocking command"),
            Map.entry("LoginCommand.java", "is part of a blocking command"),
            Map.entry("Retries.java", "is part of a blocking command"),
            Map.entry("ConsistentCut.java", "is part of a blocking command"),
            Map.entry("MirrorPromoteCommand.java", "is part of a blocking command"),
            Map.entry("MirrorVerifyCommand.java", "is part of a blocking command"),
            Map.entry(
                    "LiveStore.java",
                    "waits between attempts at a change, on the threads for statements about live queries"),
            Map.entry("Promotion.java", "polls on a mirror's own thread"),
            Map.entry("TargetCluster.java", "polls on a mirror's own thread"),
            Map.entry("Eventually.java", "polls a test's condition"),
            Map.entry("JournalCluster.java", "polls a test's condition"),
            Map.entry("RunningCluster.java", "polls a test's condition"),
            Map.entry("MockBucket.java", "plays a service that copies slowly"),
            Map.entry("Pause.java", "is the length of a fault or the pace of a load"),
            Map.entry("CountingTask.java", "paces a connector that runs in Kafka Connect's JVM"));

    private static final String ERROR_TEXT =
            "\\.(getMessage|getDescription|message|problem)\\(\\)|reason\\.text\\(\\)(?=\\.)|\"exception_message\"";
    private static final Pattern NAMED_ERROR_TEXT = Pattern.compile("String (\\w+) =[^;]*(" + ERROR_TEXT + ")");
    private static final String COMPARISON =
            "(contains|startsWith|endsWith|matches|matcher|equals|equalsIgnoreCase|indexOf)";

    /** The files that may look into the text of an error, and why. None decides by a text of Akkord's own. */
    private static final Map<String, String> MAY_READ_ERRORS = Map.ofEntries(
            Map.entry("SystemError.java", "the JDK hides the numbers of the operating system's errors"),
            Map.entry("ServerRefusedException.java", "gRPC's transport has no types for a lost connection"),
            Map.entry("KerberosAcceptor.java", "the JDK shows the error codes of Kerberos only as text"),
            Map.entry("DuckSession.java", "DuckDB's driver reports errors only as text"),
            Map.entry("ErrorDialect.java", "translates DuckDB's errors"),
            Map.entry("Planner.java", "translates one of DuckDB's errors"),
            Map.entry("ProtoCheck.java", "rewords an error of protobuf"),
            Map.entry("ChannelTls.java", "leaves repeated causes out of a message"),
            Map.entry("LiveRunner.java", "logs a repeated message once"),
            Map.entry("LetterLog.java", "logs a repeated message once"),
            Map.entry("CertificateRenewal.java", "logs a repeated message once"),
            Map.entry("RetainedTable.java", "compares MQTT's messages, which are no errors"));

    private static final Path ROOT = root();

    @Test
    void theSourcesAreFound() throws IOException {
        assertThat(sources()).hasSizeGreaterThan(20);
    }

    @Test
    void noNameIsAPlaceForEverything() throws IOException {
        assertThat(sources()).noneMatch(file -> TYPE_NAME_TO_AVOID
                .matcher(file.getFileName().toString())
                .matches());
    }

    @Test
    void nothingIsLeftForLater() throws IOException {
        List<String> found = new ArrayList<>();
        for (Path file : sources()) {
            String text = Files.readString(file);
            if (LEFT_FOR_LATER.matcher(text).find() || DISABLED.matcher(text).find())
                found.add(ROOT.relativize(file).toString());
        }
        assertThat(found).isEmpty();
    }

    @Test
    void onlyTheListedFilesSleep() throws IOException {
        List<String> sleeping = new ArrayList<>();
        for (Path file : sources())
            if (SLEEP.matcher(Files.readString(file)).find())
                sleeping.add(file.getFileName().toString());
        assertThat(sleeping).containsExactlyInAnyOrderElementsOf(MAY_SLEEP.keySet());
    }

    @Test
    void noDecisionDependsOnTheTextOfAnError() throws IOException {
        List<String> reading = new ArrayList<>();
        for (Path file : sources())
            if (file.toString().contains("/src/main/") && readsAnError(Files.readString(file)))
                reading.add(file.getFileName().toString());
        assertThat(reading)
                .as("use an ErrorCode, a Condition or a type")
                .isSubsetOf(MAY_READ_ERRORS.keySet())
                .contains("SystemError.java");
    }

    /** Follows an error's text into a variable, but not into another method. A check for a final full stop is no decision. */
    private static boolean readsAnError(String source) {
        if (Stream.of("essage", "getDescription", "problem()", "reason.text").noneMatch(source::contains)) return false;
        String text = NAMED_ERROR_TEXT
                .matcher(source)
                .results()
                .map(named -> "|(?<![\\w.])" + named.group(1) + "\\b")
                .collect(Collectors.joining("", "(" + ERROR_TEXT, ")"));
        String asReceiver =
                text + "\\)*(\\s*\\.toLowerCase\\([\\w.]*\\))?\\s*(\\.|::)" + COMPARISON + "\\b(?!\\(\"\\.\"\\))";
        String asArgument = "(\\." + COMPARISON + "|switch )\\([\\w.()]*" + text + "\\)";
        return Pattern.compile(asReceiver + "|" + asArgument).matcher(source).find();
    }

    private static List<Path> sources() throws IOException {
        List<Path> found = new ArrayList<>();
        for (String folder : List.of("protocol", "persistence", "actors", "sharding", "src/test")) {
            try (Stream<Path> files = Files.walk(ROOT.resolve(folder))) {
                files.filter(file -> file.toString().endsWith(".java"))
                        .filter(file -> !file.toString().contains("/target/"))
                        .forEach(found::add);
            }
        }
        return found;
    }

    /** Tests run in the folder of their module. */
    private static Path root() {
        Path folder = Path.of("").toAbsolutePath();
        while (!Files.isRegularFile(folder.resolve("application.conf"))) {
            Path parent = folder.getParent();
            if (parent == null) throw new IllegalStateException("not started inside the repository");
            folder = parent;
        }
        return folder;
    }
}
