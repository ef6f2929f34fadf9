package akkord.sharding.cli.mirror;

import akkord.protocol.grpc.v1.MirrorPartition;
import akkord.protocol.grpc.v1.MirrorSummary;
import akkord.sharding.cli.output.Quantities;
import java.io.PrintWriter;
import java.util.List;
import java.util.Locale;

/** Mirrors as people read them. */
final class MirrorText {

    private MirrorText() {}

    static String seconds(long millis) {
        return String.format(Locale.ROOT, "%.1f s", millis / 1e3);
    }

    static String size(MirrorSummary mirror) {
        return Quantities.count(mirror.getTopics(), "topic") + " with "
                + Quantities.count(mirror.getPartitions(), "partition");
    }

    static String state(MirrorPartition.State state) {
        return state.name().substring("STATE_".length()).toLowerCase(Locale.ROOT);
    }

    /** Notes and problems quote the source, which may send anything. */
    static String printable(String text) {
        return text.replaceAll("\\p{Cc}", "?");
    }

    static void printNotes(List<String> notes, PrintWriter out) {
        notes.forEach(note -> out.println("Note: " + printable(note)));
    }
}
