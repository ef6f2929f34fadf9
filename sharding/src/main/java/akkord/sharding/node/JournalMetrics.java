package akkord.sharding.node;

import akkord.protocol.door.kafka.handler.JournalQuorum;
import akkord.protocol.metrics.Family;
import akkord.protocol.metrics.Metric;
import akkord.protocol.metrics.Metric.Kind;
import akkord.protocol.metrics.Reporter;
import java.io.File;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.function.Supplier;

/** The metrics of the journal, as seen by this node. */
final class JournalMetrics implements Reporter {

    private final Supplier<JournalQuorum> quorum;
    private final Path folder;

    JournalMetrics(Supplier<JournalQuorum> quorum, Path folder) {
        this.quorum = quorum;
        this.folder = folder;
    }

    @Override
    public List<Family> report() {
        JournalQuorum now = quorum.get();
        return List.of(
                Metric.named(Kind.GAUGE, "akkord_journal_term", "Grows with each election in the journal.")
                        .is((double) now.term()),
                Metric.named(Kind.GAUGE, "akkord_journal_voters", "Nodes that vote in the journal.")
                        .is(now.voters().size()),
                Metric.named(Kind.GAUGE, "akkord_journal_committed_entries", "Entries that were ever committed.")
                        .is((double) Math.max(0, now.committedBelow())),
                Metric.named(Kind.GAUGE, "akkord_journal_lag_entries", "Committed entries that a voter lacks.", "voter")
                        .over(
                                List.copyOf(now.logEnds().entrySet()),
                                voter -> List.of(voter.getKey().toString()),
                                voter -> Math.max(0, now.committedBelow() - voter.getValue())),
                Metric.named(Kind.GAUGE, "akkord_journal_size_bytes", "The journal's files on this node.")
                        .is((double) bytes(folder.toFile())));
    }

    /** Uses {@link File}, which reports a concurrently deleted file as empty instead of throwing. */
    private static long bytes(File file) {
        File[] inside = file.listFiles();
        return inside == null
                ? file.length()
                : Arrays.stream(inside).mapToLong(JournalMetrics::bytes).sum();
    }
}
