package akkord.sharding.cli.query;

import static java.util.Objects.requireNonNull;
import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.mapping;
import static java.util.stream.Collectors.toList;

import akkord.protocol.grpc.v1.DecodedRecord;
import akkord.protocol.grpc.v1.FoundRecord;
import akkord.protocol.grpc.v1.QueryProgress;
import akkord.protocol.grpc.v1.QueryRequest;
import akkord.protocol.grpc.v1.QueryResponse;
import akkord.sharding.cli.consume.RecordDecoder;
import akkord.sharding.cli.consume.RecordFormat;
import akkord.sharding.cli.output.Quantities;
import akkord.sharding.client.AnswerStream;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.io.PrintWriter;
import java.io.UncheckedIOException;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Function;

/** Prints a query's matches as they arrive, with a progress line in between. */
final class MatchPrinter {

    private static final int BUFFER_BYTES = 64 << 10;
    private static final long SHOW_EVERY_NANOS = 200_000_000;
    private static final String CLEAR_LINE = "\r\033[K";

    private final PrintStream console;
    private final OutputStream out;
    private final PrintWriter err;
    private final Function<String, RecordFormat> formats;
    private final RecordDecoder decoder;
    private boolean hasWarnedOfStoredBytes;
    private final boolean shown;
    private final Map<String, RecordFormat> byTopic = new HashMap<>();
    private final Map<String, Long> left = new HashMap<>();
    private long records;
    private long bytesRead;
    private long bytesSkipped;
    private boolean isWhole = true;
    private boolean dirty;
    private long shownNanos = System.nanoTime();

    /**
     * @param formats the record format by topic
     * @param shown whether to show the progress
     */
    MatchPrinter(
            PrintStream console,
            PrintWriter err,
            Function<String, RecordFormat> formats,
            RecordDecoder decoder,
            boolean shown) {
        this.console = console;
        this.out = new BufferedOutputStream(console, BUFFER_BYTES);
        this.err = err;
        this.formats = formats;
        this.decoder = decoder;
        this.shown = shown;
    }

    /**
     * Prints until the query ends or the output is closed.
     *
     * @return false if some of the data could not be searched
     */
    boolean printAll(AnswerStream<QueryRequest, QueryResponse> answers) throws InterruptedException {
        for (QueryResponse answer = answers.next(); answer != null; answer = answers.next()) {
            if (answer.getRecordsCount() > 0) print(answer);
            if (console.checkError()) return isWhole;
            for (QueryProgress progress : answer.getProgressList()) take(progress);
            if (shown) show();
        }
        if (shown) {
            end();
            err.println("Found " + Quantities.count(records, "record") + "; " + soFar());
            err.flush();
        }
        return isWhole;
    }

    private void print(QueryResponse answer) {
        end();
        try {
            Map<String, RecordDecoder.Cursor> cursors = new HashMap<>();
            answer.getRecordsList().stream()
                    .collect(groupingBy(FoundRecord::getTopic, mapping(FoundRecord::getRecord, toList())))
                    .forEach((topic, found) -> cursors.put(topic, decoder.over(topic, found)));
            Map<String, Integer> counts = new HashMap<>();
            for (FoundRecord found : answer.getRecordsList()) {
                int index = counts.merge(found.getTopic(), 1, Integer::sum) - 1;
                DecodedRecord decoded =
                        requireNonNull(cursors.get(found.getTopic())).at(index);
                byTopic.computeIfAbsent(found.getTopic(), formats)
                        .print(found.getPartition(), found.getRecord(), decoded, 1, out);
            }
            out.flush();
        } catch (IOException unexpected) {
            throw new UncheckedIOException(unexpected);
        }
        records += answer.getRecordsCount();
    }

    private void take(QueryProgress progress) {
        String partition = progress.getTopic() + "-" + progress.getPartition();
        left.put(partition, progress.getEnd() ? 0 : progress.getBytesLeft());
        bytesRead += progress.getBytesRead();
        bytesSkipped += progress.getBytesSkipped();
        if (progress.hasError())
            tell(partition + " was not looked through to its end: "
                    + progress.getError().getMessage());
        if (progress.getUnreadableBatches() > 0)
            tell(partition + " has " + Quantities.count(progress.getUnreadableBatches(), "batch", "batches")
                    + " that cannot be read and may contain matches"
                    + (progress.hasUnreadableOffset() ? ", first at offset " + progress.getUnreadableOffset() : "")
                    + ".");
        if (!progress.getNotDecodedReason().isEmpty() && !hasWarnedOfStoredBytes) {
            hasWarnedOfStoredBytes = true;
            end();
            err.println("akkord: records that may have a schema are searched as they are stored: "
                    + progress.getNotDecodedReason());
            err.flush();
        }
    }

    private void tell(String what) {
        end();
        isWhole = false;
        err.println("akkord: partition " + what);
        err.flush();
    }

    private void show() {
        long now = System.nanoTime();
        if (now - shownNanos < SHOW_EVERY_NANOS) return;
        shownNanos = now;
        err.print(CLEAR_LINE + soFar() + ", "
                + Quantities.size(
                        left.values().stream().mapToLong(Long::longValue).sum()) + " to go");
        err.flush();
        dirty = true;
    }

    private String soFar() {
        return Quantities.size(bytesRead) + " read, " + Quantities.size(bytesSkipped) + " passed over by indexes";
    }

    /** Clears the progress line, so that the next output starts on an empty one. */
    void end() {
        if (!dirty) return;
        err.print(CLEAR_LINE);
        err.flush();
        dirty = false;
    }
}
