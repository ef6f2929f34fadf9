package akkord.sharding.cli.produce;

import akkord.protocol.grpc.v1.Failure;
import akkord.protocol.grpc.v1.NewRecord;
import akkord.protocol.grpc.v1.ProduceRequest;
import akkord.sharding.cli.CommandFailedException;
import akkord.sharding.cli.output.ProgressLine;
import akkord.sharding.cli.output.Quantities;
import akkord.sharding.client.RequestStream;
import akkord.sharding.client.ServerRefusedException;
import java.io.IOException;
import java.time.Duration;
import java.util.function.LongFunction;

/**
 * Batches records into requests and sends them. It ends with all records acknowledged, or with an error that says how
 * many were. Thread-safe, because an interrupt ends it from another thread.
 */
final class ProduceRun {

    /** Longer than the acknowledgement timeout of a request. */
    private static final Duration FINISH_WITHIN = Duration.ofSeconds(60);

    /** The overhead per record in a request, so that records without key and value also fill a batch. */
    private static final int RECORD_BYTES = 2;

    private final RequestStream stream;
    private final Acknowledgements acknowledgements;
    private final ProduceRequest template;
    private final int batchBytes;
    private final ProgressLine progress;
    private final LongFunction<String> lineOf;
    private ProduceRequest.Builder batch;
    private int gatheredBytes;
    private boolean finished;

    /**
     * @param template a request without records
     * @param batchBytes the approximate size of a request
     * @param lineOf formats a record's origin, given its number (from 1)
     */
    ProduceRun(
            RequestStream stream,
            Acknowledgements acknowledgements,
            ProduceRequest template,
            int batchBytes,
            ProgressLine progress,
            LongFunction<String> lineOf) {
        this.stream = stream;
        this.acknowledgements = acknowledgements;
        this.template = template;
        this.batchBytes = batchBytes;
        this.progress = progress;
        this.lineOf = lineOf;
        this.batch = template.toBuilder();
    }

    /** Returns false if the run has ended or failed; the caller should then stop reading. */
    synchronized boolean add(NewRecord record) throws InterruptedException {
        if (finished || acknowledgements.failed()) return false;
        int size = record.getSerializedSize() + RECORD_BYTES;
        if (gatheredBytes > 0 && gatheredBytes + size > batchBytes) send();
        batch.addRecords(record);
        gatheredBytes += size;
        progress.add(1, record.getKey().size() + (long) record.getValue().size());
        return true;
    }

    /** Sends the current batch. */
    synchronized void flush() {
        if (finished || acknowledgements.failed()) return;
        try {
            send();
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        }
    }

    private void send() throws InterruptedException {
        if (gatheredBytes == 0) return;
        try {
            stream.send(batch.build());
        } catch (ServerRefusedException broken) {
            throw brokenOff(broken);
        }
        batch = template.toBuilder();
        gatheredBytes = 0;
    }

    /**
     * Sends the rest and waits for every answer.
     *
     * @throws CommandFailedException if not everything was acknowledged
     */
    synchronized void finish() throws InterruptedException {
        if (finished) return;
        if (!acknowledgements.failed()) send();
        finished = true;
        try {
            stream.finish(FINISH_WITHIN);
        } catch (ServerRefusedException broken) {
            throw brokenOff(broken);
        }
        Failure failure = acknowledgements.failure();
        if (failure != null)
            throw new CommandFailedException(placeOfFirstRefused() + failure.getMessage() + " (" + failure.getReason()
                    + "). " + acknowledged() + ", " + Quantities.grouped(acknowledgements.refused()) + " refused.");
        IOException unreported = acknowledgements.endReport();
        if (unreported != null)
            throw new CommandFailedException(
                    "Cannot write the report: " + unreported.getMessage() + ". " + acknowledged() + ".");
    }

    /**
     * The file and line of the first refused record. Empty if it is the very first record: the cause is then not
     * specific to a line.
     */
    private String placeOfFirstRefused() {
        long first = acknowledgements.firstRefused();
        return first > 1 ? lineOf.apply(first) + ": " : "";
    }

    /**
     * Finishes the run after an input error.
     *
     * @param why the error message
     * @return an exception with that message and the number of acknowledged records
     * @throws CommandFailedException if an earlier record was refused
     */
    CommandFailedException endedBy(String why) throws InterruptedException {
        finish();
        return new CommandFailedException(why + " " + acknowledged() + ".");
    }

    /** Ends a run that failed before anything was sent. */
    CommandFailedException notBegun(ServerRefusedException why) {
        finished = true;
        return new CommandFailedException(why.getMessage() + " " + acknowledged() + ".");
    }

    private String acknowledged() {
        return Quantities.count(acknowledgements.acknowledged(), "record") + " acknowledged";
    }

    private CommandFailedException brokenOff(ServerRefusedException why) {
        finished = true;
        return new CommandFailedException(
                why.getMessage() + " " + acknowledged() + "; " + Quantities.grouped(stream.unansweredRecords())
                        + " more sent, which may or may not have been written.");
    }
}
