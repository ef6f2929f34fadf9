package akkord.sharding.cli.consume;

import akkord.protocol.grpc.v1.Delivered;
import akkord.protocol.grpc.v1.DeliveryCount;
import akkord.protocol.grpc.v1.FetchRequest;
import akkord.protocol.grpc.v1.FetchResponse;
import akkord.protocol.grpc.v1.FetchedRecord;
import akkord.protocol.grpc.v1.PartitionRecords;
import akkord.sharding.cli.output.ProgressLine;
import akkord.sharding.client.AnswerStream;
import io.grpc.Status;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.io.PrintWriter;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Prints what a fetch stream brings, and remembers which partitions could not be read. */
final class RecordPrinter {

    private static final int BUFFER_BYTES = 256 << 10;

    /** For so long the others are read on. */
    private static final long OTHERS_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    private final PrintStream console;
    private final PrintWriter err;
    private final OutputStream out;
    private final RecordFormat format;
    private final ProgressLine progress;
    private final boolean follow;
    private final long max;
    private final Map<Integer, String> unreadable = new TreeMap<>();
    private final Map<Integer, Long> printed = new TreeMap<>();
    private final Map<Integer, Long> next = new TreeMap<>();
    private final Map<Integer, WaitingRecords.Backlog> backlogs = new TreeMap<>();
    private final UnconfirmedOffsets unconfirmed = new UnconfirmedOffsets();

    /** @param follow let nothing wait in a buffer once there is no more to print */
    RecordPrinter(
            PrintStream console,
            PrintWriter err,
            RecordFormat format,
            long max,
            ProgressLine progress,
            boolean follow) {
        this.console = console;
        this.err = err;
        this.out = new BufferedOutputStream(console, BUFFER_BYTES);
        this.format = format;
        this.max = max;
        this.progress = progress;
        this.follow = follow;
    }

    /**
     * Until the stream ends, enough was printed, or nobody reads any more (a closed pipe, as by {@code head}). A follower reads on
     * for a moment when one of its partitions cannot be read: the others may have much to give.
     *
     * @return null when nothing more is to be printed; else why a follower must begin another stream
     */
    @Nullable
    RestartReason printAll(AnswerStream<FetchRequest, FetchResponse> answers) throws InterruptedException {
        RestartReason interruption = null;
        long end = 0;
        try {
            while (interruption == null || answers.awaitNext(end - System.nanoTime())) {
                FetchResponse answer = answers.next();
                if (answer == null) break;
                boolean more = print(answer, List.of(), false);
                if (follow && !answers.hasNext()) out.flush();
                if (!more || console.checkError()) return null;
                if (!follow || interruption != null) continue;
                interruption = interruption(answer);
                end = System.nanoTime() + OTHERS_NANOS;
            }
            if (!follow) return null;
            return interruption == null ? RestartReason.ENDED : interruption;
        } catch (IOException unexpected) {
            throw new UncheckedIOException(unexpected);
        } finally {
            // also what came before the stream broke
            flush();
        }
    }

    /** What cannot be mended is told at once: a follower may go on for days. */
    private @Nullable RestartReason interruption(FetchResponse answer) {
        RestartReason interruption = null;
        for (PartitionRecords part : answer.getPartitionsList()) {
            if (!part.hasError()) continue;
            RestartReason mended = RestartReason.of(part, next.containsKey(part.getPartition()));
            if (mended == null) tell(part.getPartition(), part.getError().getMessage());
            else if (interruption == null || mended.code() == Status.Code.OUT_OF_RANGE) interruption = mended;
        }
        return interruption;
    }

    private void flush() {
        try {
            out.flush();
        } catch (IOException unexpected) {
            throw new UncheckedIOException(unexpected);
        }
    }

    /** By partition the offset after what was printed last, or where reading begins. */
    Map<Integer, Long> positions() {
        return next;
    }

    /** What comes from now on is of another topic than what was printed. */
    void forgetPositions() {
        next.clear();
        unconfirmed.clear();
    }

    boolean isFull() {
        return progress.records() >= max;
    }

    /** What was printed and is not on record in the group: given again, it is only committed. */
    UnconfirmedOffsets unconfirmed() {
        return unconfirmed;
    }

    /** @return whether more is to be printed, and somebody reads it */
    boolean printAtOnce(FetchResponse answer) {
        return printAtOnce(answer, List.of());
    }

    /** As above, of a queue. */
    boolean printAtOnce(Delivered delivered) {
        return printAtOnce(delivered.getRecords(), delivered.getCountsList());
    }

    private boolean printAtOnce(FetchResponse answer, List<DeliveryCount> counts) {
        try {
            boolean more = print(answer, counts, true);
            out.flush();
            if (!console.checkError()) return more;
            // nobody has seen it
            printed.clear();
            return false;
        } catch (IOException unexpected) {
            throw new UncheckedIOException(unexpected);
        }
    }

    /** By partition the offset after what was printed since this was asked last. */
    Map<Integer, Long> takePrinted() {
        Map<Integer, Long> taken = new TreeMap<>(printed);
        printed.clear();
        return taken;
    }

    /** @param isMember of a group, which may be given again what was printed */
    private boolean print(FetchResponse answer, List<DeliveryCount> counts, boolean isMember) throws IOException {
        for (PartitionRecords part : answer.getPartitionsList()) {
            if (part.hasError())
                unreadable.put(part.getPartition(), part.getError().getMessage());
            else unreadable.remove(part.getPartition());
            noteBacklog(part);
            for (FetchedRecord record : part.getRecordsList()) {
                if (isMember && unconfirmed.contains(part.getPartition(), record.getOffset())) {
                    printed.put(part.getPartition(), record.getOffset() + 1);
                    continue;
                }
                if (isFull()) return false;
                format.print(part.getPartition(), record, deliveries(counts, part.getPartition(), record), out);
                long bytes = record.getKey().size() + (long) record.getValue().size();
                progress.add(1, bytes);
                printed.put(part.getPartition(), record.getOffset() + 1);
                if (isMember) unconfirmed.add(part.getPartition(), record.getOffset());
                else next.put(part.getPartition(), record.getOffset() + 1);
            }
            // offsets without a record for anybody, such as ends of transactions, are done with
            if (!part.hasError() && counts.isEmpty() && part.getNextOffset() > 0)
                (isMember ? printed : next).merge(part.getPartition(), part.getNextOffset(), Math::max);
        }
        return !isFull();
    }

    private void noteBacklog(PartitionRecords part) {
        long waiting = part.getHighWatermark() - Math.max(part.getLastStableOffset(), part.getNextOffset());
        if (part.hasLastStableOffset() && waiting > 0)
            backlogs.put(
                    part.getPartition(),
                    new WaitingRecords.Backlog(part.getPartition(), part.getLastStableOffset(), waiting));
        else backlogs.remove(part.getPartition());
    }

    /** The partitions with records behind an open transaction, as of their last responses. */
    List<WaitingRecords.Backlog> backlogs() {
        return List.copyOf(backlogs.values());
    }

    private static int deliveries(List<DeliveryCount> counts, int partition, FetchedRecord record) {
        for (DeliveryCount count : counts) {
            boolean within =
                    count.getFirstOffset() <= record.getOffset() && record.getOffset() <= count.getLastOffset();
            if (within && count.getPartition() == partition) return count.getCount();
        }
        return 1;
    }

    /** Tells of partitions that could not be read; false when there were none. */
    boolean unreadable() {
        unreadable.forEach(this::tell);
        return !unreadable.isEmpty();
    }

    /** On standard error. */
    void tell(int partition, String what) {
        err.println("akkord: partition " + partition + ": " + what);
        err.flush();
    }
}
