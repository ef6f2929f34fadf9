package akkord.protocol.queue.keeper;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What the leader of a queue's partition has found in its log. The keeper takes it only if it is based on the keeper's present
 * position, so a report may be lost, repeated or late.
 *
 * @param basisEnd {@link KeeperReply.Position#end} as the leader knows it; -1 to ask for the position
 * @param basisEpoch {@link KeeperReply.Position#leaderEpoch} as the leader knows it
 * @param from where the report begins. Below {@code basisEnd} if the log has lost records that were reported earlier
 * @param to the offset after the report. Offsets without an arrival hold no message: they are markers, aborted, or deleted
 * @param copies the arrivals that the node has copied from other queues
 * @param keys of the arrivals that have an ordering key; at most {@link #ARRIVALS_MAX}
 * @param basisEpochEnd below this offset the log has the records of the leader of {@code basisEpoch}. Null if that is not known
 */
public record LogReport(
        int leaderEpoch,
        long logStart,
        long basisEnd,
        int basisEpoch,
        long from,
        long to,
        List<Arrival> arrivals,
        List<CopyRun> copies,
        List<MessageKey> keys,
        @Nullable Long basisEpochEnd) {

    public LogReport(
            int leaderEpoch, long logStart, long basisEnd, int basisEpoch, long from, long to, List<Arrival> arrivals) {
        this(leaderEpoch, logStart, basisEnd, basisEpoch, from, to, arrivals, List.of(), List.of(), null);
    }

    /** Keeps a report well below the size of a message between nodes. */
    public static final int ARRIVALS_MAX = 2_000;

    /** A report that only asks for the keeper's position. */
    public static LogReport probe(int leaderEpoch) {
        return new LogReport(leaderEpoch, 0, -1, -1, 0, 0, List.of());
    }

    /** Whether each offset of the report holds a message, about which the keeper needs to know nothing else. */
    public boolean hasOnlyPlainMessages() {
        return copies.isEmpty()
                && keys.isEmpty()
                && arrivals.size() == 1
                && arrivals.get(0).equals(Arrival.plain(from, to));
    }
}
