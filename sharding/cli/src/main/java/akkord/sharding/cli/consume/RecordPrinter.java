package akkord.sharding.cli.consume;

import akkord.protocol.grpc.v1.Delivered;
import akkord.protocol.grpc.v1.DeliveryCount;
import akkord.protocol.grpc.v1.FetchRequest;
import akkord.protocol.grpc.v1.FetchResponse;
import akkord.protocol.grpc.v1.FetchedRecord;
import akkord.protocol.grpc.v1.NewRecord;
import akkord.protocol.grpc.v1.PartitionRecords;
import akkord.protocol.grpc.v1.QueuedMessage;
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

/** Prints the records of a fetch stream, and remembers which partitions could not be read. */
final class RecordPrinter {

    private static final int BUFFER_BYTES = 256 << 10;

    /** How long the other partitions are still read after one has failed. */
    private static final long OTHERS_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    private final PrintStream console;
    private final PrintWriter err;
    private final OutputStream out;
    private final RecordFormat format;
    private final RecordDecoder decoder;
    private final ProgressLine progress;
    private final boolean follow;
    private final long max;
    private final Map<Integer, String> unreadable = new TreeMap<>();
    private final Map<Integer, Long> printed = new TreeMap<>();
    private final Map<Integer, Long> next = new TreeMap<>();
    private final Map<Integer, Integer> leaderEpochs = new TreeMap<>();
    private final Map<Integer, WaitingRecords.Backlog> backlogs = new TreeMap<>();
    private final UnconfirmedOffsets unconfirmed = new UnconfirmedOffsets();

    /** @param follow whether to keep following the topic; the output is then flushed whenever no response is pending */
    RecordPrinter(
            PrintStream console,
            PrintWriter err,
            RecordFormat format,
            RecordDecoder decoder,
            long max,
            ProgressLine progress,
            boolean follow) {
        this.console = console;
        this.err = err;
        this.out = new BufferedOutputStream(console, BUFFER_BYTES);
        this.format = format;
        this.decoder = decoder;
        this.max = max;
        this.progress = progress;
        this.follow = follow;
    }

    /**
     * Prints until the stream ends, the maximum is reached, or the output is closed (as by {@code head}). With {@code
     * --follow}, reading continues briefly after a partition error, because the other partitions may have many records.
     *
     * @return null when done; otherwise the reason to open a new stream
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
            // also flush the records received before the stream broke
            flush();
        }
    }

    /**
     * Finds a reason to reopen the stream. Permanent errors are printed immediately, because the command may run for
     * days.
     */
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

    /** By partition, the offset after the last printed record, or the start offset. */
    Map<Integer, Long> positions() {
        return next;
    }

    /** The leader epoch of a partition's position, or -1. */
    int leaderEpoch(int partition) {
        return leaderEpochs.getOrDefault(partition, -1);
    }

    /** Clears the positions, because the topic was recreated. */
    void forgetPositions() {
        next.clear();
        leaderEpochs.clear();
        unconfirmed.clear();
    }

    boolean isFull() {
        return progress.records() >= max;
    }

    /**
     * The offsets printed but not yet committed. If they are redelivered, they are committed without being printed
     * again.
     */
    UnconfirmedOffsets unconfirmed() {
        return unconfirmed;
    }

    /** @return whether more records are wanted and the output is still open */
    boolean printAtOnce(FetchResponse answer) {
        return printAtOnce(answer, List.of());
    }

    /** Like {@link #printAtOnce(FetchResponse)}, for records from a share group. */
    boolean printAtOnce(Delivered delivered) {
        return printAtOnce(delivered.getRecords(), delivered.getCountsList());
    }

    private boolean printAtOnce(FetchResponse answer, List<DeliveryCount> counts) {
        try {
            boolean more = print(answer, counts, true);
            out.flush();
            if (!console.checkError()) return more;
            // the output is closed, so these records must not be committed
            printed.clear();
            return false;
        } catch (IOException unexpected) {
            throw new UncheckedIOException(unexpected);
        }
    }

    /** Prints messages of a work queue. Returns their ids, or none if the output is closed. */
    List<Long> printMessages(String queue, List<QueuedMessage> messages) {
        List<FetchedRecord> records =
                messages.stream().map(RecordPrinter::asRecord).toList();
        RecordDecoder.Cursor decoded = decoder.over(queue, records);
        try {
            for (int index = 0; index < records.size(); index++) {
                FetchedRecord record = records.get(index);
                format.print(0, record, decoded.at(index), messages.get(index).getFailures() + 1, out);
                progress.add(
                        1, record.getKey().size() + (long) record.getValue().size());
            }
            out.flush();
        } catch (IOException unexpected) {
            throw new UncheckedIOException(unexpected);
        }
        return console.checkError()
                ? List.of()
                : messages.stream().map(QueuedMessage::getId).toList();
    }

    private static FetchedRecord asRecord(QueuedMessage message) {
        NewRecord stored = message.getRecord();
        FetchedRecord.Builder record = FetchedRecord.newBuilder()
                .setOffset(message.getId())
                .setTimestampMs(stored.getTimestampMs())
                .setValue(stored.getValue())
                .addAllHeaders(stored.getHeadersList());
        return (stored.hasKey() ? record.setKey(stored.getKey()) : record).build();
    }

    /** By partition, the offset after the records printed since the last call. */
    Map<Integer, Long> takePrinted() {
        Map<Integer, Long> taken = new TreeMap<>(printed);
        printed.clear();
        return taken;
    }

    /** @param isMember whether the reader is a group member, to which printed records may be redelivered */
    private boolean print(FetchResponse answer, List<DeliveryCount> counts, boolean isMember) throws IOException {
        for (PartitionRecords part : answer.getPartitionsList()) {
            if (part.hasError())
                unreadable.put(part.getPartition(), part.getError().getMessage());
            else unreadable.remove(part.getPartition());
            noteBacklog(part);
            if (!part.hasError() && !part.hasLeaderEpoch()) forgetEpoch(part.getPartition());
            else if (!isMember && !part.hasError()) noteEpoch(part);
            RecordDecoder.Cursor decoded = decoder.over(part.getTopic(), part.getRecordsList());
            for (int index = 0; index < part.getRecordsCount(); index++) {
                FetchedRecord record = part.getRecords(index);
                if (isMember && part.hasLeaderEpoch())
                    unconfirmed.noteEpoch(part.getPartition(), record.getOffset(), record.getLeaderEpoch());
                if (isMember && unconfirmed.contains(part.getPartition(), record.getOffset())) {
                    printed.put(part.getPartition(), record.getOffset() + 1);
                    continue;
                }
                if (isFull()) return false;
                format.print(
                        part.getPartition(),
                        record,
                        decoded.at(index),
                        deliveries(counts, part.getPartition(), record),
                        out);
                long bytes = record.getKey().size() + (long) record.getValue().size();
                progress.add(1, bytes);
                printed.put(part.getPartition(), record.getOffset() + 1);
                if (isMember) unconfirmed.add(part.getPartition(), record.getOffset());
                else next.put(part.getPartition(), record.getOffset() + 1);
            }
            // advance past offsets without a visible record, such as transaction markers
            if (!part.hasError() && counts.isEmpty() && part.getNextOffset() > 0)
                (isMember ? printed : next).merge(part.getPartition(), part.getNextOffset(), Math::max);
        }
        return !isFull();
    }

    /** A position that moves on without an epoch must not keep its old one, which would take the reader back. */
    private void forgetEpoch(int partition) {
        leaderEpochs.remove(partition);
        unconfirmed.forgetEpoch(partition);
    }

    /** Takes the response's epoch, and moves the position back if the response begins below it. */
    private void noteEpoch(PartitionRecords part) {
        int partition = part.getPartition();
        leaderEpochs.put(partition, part.getLeaderEpoch());
        long first = part.getRecordsCount() > 0 ? part.getRecords(0).getOffset() : part.getNextOffset();
        long before = next.getOrDefault(partition, first);
        if (first >= before) return;
        next.put(partition, first);
        tell(
                partition,
                "it was read up to offset " + before + ", but records were lost. Going on at offset " + first + ".");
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

    /** Prints the errors of unreadable partitions. Returns false if there are none. */
    boolean unreadable() {
        unreadable.forEach(this::tell);
        return !unreadable.isEmpty();
    }

    /** Prints a message about a partition on standard error. */
    void tell(int partition, String what) {
        err.println("akkord: partition " + partition + ": " + what);
        err.flush();
    }

    /** How many more records are to be printed. */
    long recordsLeft() {
        return max - progress.records();
    }
}
