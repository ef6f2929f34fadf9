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
 * Gathers records into requests, sends them, and ends in one of two ways: everything acknowledged, or a
 * sentence that says how much was. Thread-safe, because an interrupt ends it from another thread.
 */
final class ProduceRun {

    /** Above the time a node may take to acknowledge, which each request carries. */
    private static final Duration FINISH_WITHIN = Duration.ofSeconds(60);

    /** What a record takes in a request besides itself: also one without a key and a value is something to send. */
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
     * @param template everything of a request but its records
     * @param batchBytes about what a request carries
     * @param lineOf where a record came from, by its number from 1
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

    /** False when the run has ended or failed, so that reading on makes no sense. */
    synchronized boolean add(NewRecord record) throws InterruptedException {
        if (finished || acknowledgements.failed()) return false;
        int size = record.getSerializedSize() + RECORD_BYTES;
        if (gatheredBytes > 0 && gatheredBytes + size > batchBytes) send();
        batch.addRecords(record);
        gatheredBytes += size;
        progress.add(1, record.getKey().size() + (long) record.getValue().size());
        return true;
    }

    /** Sends what has gathered. */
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
     * @throws CommandFailedException not everything was acknowledged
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

    /** Where nothing was acknowledged before, it was not for its place that a record was refused. */
    private String placeOfFirstRefused() {
        long first = acknowledgements.firstRefused();
        return first > 1 ? lineOf.apply(first) + ": " : "";
    }

    /**
     * Ends the run in order, because the input cannot be read on.
     *
     * @param why a sentence
     * @return what to tell: that sentence, and how much was acknowledged
     * @throws CommandFailedException something that came before was refused
     */
    CommandFailedException endedBy(String why) throws InterruptedException {
        finish();
        return new CommandFailedException(why + " " + acknowledged() + ".");
    }

    /** Nothing has been sent. */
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
