package akkord.protocol.services.fetch;

import akkord.protocol.domain.Refusal;
import akkord.protocol.grpc.v1.FetchResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/** One read of all partitions of a fetch, in order. */
record FetchRound(List<PartitionRead> reads) {

    long bytes() {
        return reads.stream().mapToLong(PartitionRead::bytes).sum();
    }

    /**
     * Whether a read stopped at a limit with more available, so that waiting adds nothing: the response size, or the
     * bytes skipped without finding a record.
     */
    boolean isFull() {
        return reads.stream().anyMatch(PartitionRead::isFull);
    }

    /** Completes when one of the partitions whose records were missing has got them from the object store; null if none was. */
    @Nullable
    CompletionStage<?> remoteRead() {
        List<CompletableFuture<?>> pending = new ArrayList<>(0);
        for (PartitionRead read : reads) {
            CompletionStage<?> ready =
                    read.waitOn() == null ? null : read.waitOn().remoteRead();
            if (ready != null) pending.add(ready.toCompletableFuture());
        }
        return pending.isEmpty() ? null : CompletableFuture.anyOf(pending.toArray(CompletableFuture<?>[]::new));
    }

    /** Whether the response would advance the client's position, even without records. */
    boolean hasMoved() {
        return reads.stream().anyMatch(read -> read.records() != null);
    }

    /** Whether a partition was refused or has reached its end. */
    boolean isNews() {
        return reads.stream()
                .anyMatch(read -> read.refusal() != null || read.next().isAtEnd());
    }

    /** Why nothing at all can be read, null when something can. */
    @Nullable
    Refusal refusalOfAll() {
        if (reads.isEmpty() || reads.stream().anyMatch(read -> read.refusal() == null)) return null;
        return reads.get(0).refusal();
    }

    FetchResponse response() {
        FetchResponse.Builder response = FetchResponse.newBuilder();
        for (PartitionRead read : reads) if (read.records() != null) response.addPartitions(read.records());
        return response.build();
    }

    /** The positions at which a stream continues, without refused partitions and those at their end. */
    List<FetchPosition> nextPositions() {
        return reads.stream()
                .filter(read -> read.refusal() == null && !read.next().isAtEnd())
                .map(read -> read.next().answered())
                .toList();
    }

    /** The positions to read again if this round is not sent. */
    List<FetchPosition> again() {
        return reads.stream().map(PartitionRead::again).toList();
    }

    /** Adds the bytes to the traffic metrics. Call only once this round is certain to be sent. */
    void countAsSent() {
        for (PartitionRead read : reads) {
            PartitionRead.WaitOn from = read.waitOn();
            if (from != null) from.partition().traffic().fetched(read.bytes());
        }
    }
}
