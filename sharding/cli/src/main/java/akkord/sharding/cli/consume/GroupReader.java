package akkord.sharding.cli.consume;

import akkord.protocol.grpc.v1.Assigned;
import akkord.protocol.grpc.v1.CommitPositions;
import akkord.protocol.grpc.v1.ConsumeRequest;
import akkord.protocol.grpc.v1.ConsumeResponse;
import akkord.protocol.grpc.v1.FetchResponse;
import akkord.protocol.grpc.v1.PartitionRecords;
import akkord.protocol.grpc.v1.Position;
import akkord.protocol.grpc.v1.Released;
import akkord.sharding.client.AnswerStream;
import java.io.PrintWriter;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/**
 * Reads as a member of a consumer group and commits the printed records, so they are printed again only after a
 * failure.
 */
final class GroupReader implements TopicReader.Member {

    private static final long AGAIN_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final String topic;
    private final AnswerStream<ConsumeRequest, ConsumeResponse> stream;
    private final RecordPrinter printer;
    private final PrintWriter err;
    private final boolean shown;
    private Assigned assigned = Assigned.getDefaultInstance();
    private int generation;
    private boolean isRefused;
    private final Deque<CommitPositions> unanswered = new ArrayDeque<>();

    /** @param shown whether to print assignments */
    GroupReader(
            String topic,
            AnswerStream<ConsumeRequest, ConsumeResponse> stream,
            RecordPrinter printer,
            PrintWriter err,
            boolean shown) {
        this.topic = topic;
        this.stream = stream;
        this.printer = printer;
        this.err = err;
        this.shown = shown;
    }

    /** Reads until the stream is closed, or until enough records are printed and committed. */
    @Override
    public boolean readAll() throws InterruptedException {
        boolean more = true;
        while (more || !unanswered.isEmpty()) {
            if (isRefused && !stream.awaitNext(AGAIN_NANOS)) commitAgain();
            ConsumeResponse answer = stream.next();
            if (answer == null) return false;
            switch (answer.getSayCase()) {
                case ASSIGNED -> {
                    assigned = answer.getAssigned();
                    tell(assigned);
                    // uncommitted records are delivered again after a new assignment
                    isRefused = false;
                    more = !printer.isFull();
                    if (!more) commitAgain();
                }
                case RECORDS -> {
                    if (more) more = print(answer.getRecords());
                }
                case REVOKED ->
                    stream.say(ConsumeRequest.newBuilder()
                            .setReleased(Released.getDefaultInstance())
                            .build());
                case COMMITTED ->
                    committed(unanswered.remove(), answer.getCommitted().getRefusal());
                case DELIVERED, SAY_NOT_SET -> err.flush();
            }
        }
        // all commits are answered; leave the group now instead of letting the session time out
        stream.sayNoMore();
        while (stream.next() != null) err.flush();
        return true;
    }

    private void committed(CommitPositions commit, String refusal) {
        if (refusal.isEmpty())
            for (Position position : commit.getPositionsList())
                printer.unconfirmed().confirm(position.getPartition(), 0, position.getOffset());
        else if (!isRefused) err.println("akkord: not committed, so others may be given it again: " + refusal);
        err.flush();
        isRefused = !refusal.isEmpty();
    }

    /** Prints partition errors immediately, because a member may keep reading for days. */
    static void tellUnreadable(FetchResponse records, PrintWriter err) {
        for (PartitionRecords part : records.getPartitionsList())
            if (part.hasError())
                err.println("akkord: partition " + part.getPartition() + ": "
                        + part.getError().getMessage());
        err.flush();
    }

    private boolean print(FetchResponse records) {
        boolean more = printer.printAtOnce(records);
        tellUnreadable(records, err);
        CommitPositions.Builder commit = CommitPositions.newBuilder().setGeneration(generation);
        printer.takePrinted().forEach((partition, end) -> commit.addPositions(position(partition, end)));
        say(commit.build());
        return more;
    }

    /** Commits the printed but uncommitted offsets when no further records arrive whose commit would cover them. */
    private void commitAgain() {
        CommitPositions.Builder commit = CommitPositions.newBuilder().setGeneration(generation);
        for (Position given : assigned.getPartitionsList()) {
            long end = printer.unconfirmed().end(given.getPartition());
            if (end > given.getOffset())
                commit.addPositions(position(given.getPartition(), end)
                        .setLeaderEpoch(printer.unconfirmed().epoch(given.getPartition())));
        }
        say(commit.build());
    }

    private Position.Builder position(int partition, long offset) {
        return Position.newBuilder().setTopic(topic).setPartition(partition).setOffset(offset);
    }

    private void say(CommitPositions commit) {
        if (commit.getPositionsCount() == 0) return;
        unanswered.add(commit);
        stream.say(ConsumeRequest.newBuilder().setCommit(commit).build());
    }

    private void tell(Assigned assigned) {
        generation = assigned.getGeneration();
        if (shown) tellAssigned("Generation", assigned, err);
    }

    /** @param generation the label to print: "Generation" or "Epoch" */
    static void tellAssigned(String generation, Assigned assigned, PrintWriter err) {
        String partitions = assigned.getPartitionsList().stream()
                .map(position -> Integer.toString(position.getPartition()))
                .collect(Collectors.joining(", "));
        err.println(generation + " " + assigned.getGeneration() + ": "
                + (partitions.isEmpty() ? "no partitions" : "partitions " + partitions));
        err.flush();
    }
}
