package akkord.sharding.cli.produce;

import akkord.protocol.grpc.v1.Acks;
import akkord.protocol.grpc.v1.Failure;
import akkord.protocol.grpc.v1.ProduceRequest;
import akkord.protocol.grpc.v1.ProduceResponse;
import akkord.protocol.grpc.v1.RecordPosition;
import akkord.sharding.cli.output.Quantities;
import akkord.sharding.client.ProduceStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Tracks which sent records were acknowledged or refused. Updated by the connection's thread, read by the command's.
 */
final class Acknowledgements implements ProduceStream.Listener {

    private final @Nullable OutputStream report;
    private final Map<Integer, Long> byPartition = new TreeMap<>();
    private long answered;
    private long acknowledged;
    private long firstRefused;
    private @Nullable Failure failure;
    private @Nullable IOException reportFailure;

    /** @param report gets a line {@code NUMBER PARTITION OFFSET} for every acknowledged record; null for no report */
    Acknowledgements(@Nullable OutputStream report) {
        this.report = report;
    }

    @Override
    public synchronized void answered(ProduceRequest request, ProduceResponse response) {
        boolean promised = request.getAcks() != Acks.ACKS_NONE;
        StringBuilder lines = new StringBuilder();
        for (RecordPosition position : response.getPositionsList()) {
            answered++;
            // without an error the record was written, even if its offset is unknown
            if (promised && position.getOffset() < 0 && response.hasError()) {
                refused(answered);
                continue;
            }
            acknowledged++;
            byPartition.merge(position.getPartition(), 1L, Long::sum);
            if (report != null && promised)
                lines.append(answered)
                        .append(' ')
                        .append(position.getPartition())
                        .append(' ')
                        .append(position.getOffset())
                        .append('\n');
        }
        // A request that was refused as a whole may come without positions.
        int without = request.getRecordsCount() - response.getPositionsCount();
        if (without > 0) refused(answered + 1);
        answered += without;
        if (response.hasError() && failure == null) failure = response.getError();
        write(lines);
    }

    private void refused(long number) {
        if (firstRefused == 0) firstRefused = number;
    }

    private void write(StringBuilder lines) {
        if (report == null || lines.isEmpty() || reportFailure != null) return;
        try {
            report.write(lines.toString().getBytes(StandardCharsets.US_ASCII));
        } catch (IOException e) {
            reportFailure = e;
        }
    }

    /**
     * Flushes the report.
     *
     * @return the write error, or null if there was none
     */
    synchronized @Nullable IOException endReport() {
        try {
            if (report != null && reportFailure == null) report.flush();
        } catch (IOException e) {
            reportFailure = e;
        }
        return reportFailure;
    }

    /** True once a request was refused or the report failed. The caller should then stop sending. */
    synchronized boolean failed() {
        return failure != null || reportFailure != null;
    }

    /** Why the first refused request was refused; null when none was. */
    synchronized @Nullable Failure failure() {
        return failure;
    }

    /** The number of the first record that was refused, from 1; 0 when none was. */
    synchronized long firstRefused() {
        return firstRefused;
    }

    synchronized long acknowledged() {
        return acknowledged;
    }

    synchronized long refused() {
        return answered - acknowledged;
    }

    /** {@code partition 0: 12, 1: 13}. */
    synchronized String counts() {
        if (byPartition.isEmpty()) return "";
        return byPartition.entrySet().stream()
                .map(entry -> entry.getKey() + ": " + Quantities.grouped(entry.getValue()))
                .collect(Collectors.joining(", ", "; partition ", ""));
    }
}
