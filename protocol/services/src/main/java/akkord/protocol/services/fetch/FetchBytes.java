package akkord.protocol.services.fetch;

import akkord.protocol.grpc.v1.FetchResponse;
import akkord.protocol.grpc.v1.FetchedRecord;
import akkord.protocol.grpc.v1.PartitionRecords;
import akkord.protocol.memory.MemoryAccount;
import akkord.protocol.memory.MemoryBudget;
import akkord.protocol.memory.core.Pool;
import java.util.concurrent.CompletionStage;

/**
 * How many bytes of answers all fetches together may hold between the reading and the client's taking them. Nobody
 * waits for room, since a client that never reads would never give it: who asks gets at most half of what is left,
 * and a least share when there is less. Streams that stall so take ever smaller answers. Any thread.
 *
 * <p>Each read also reserves its memory in the node's budget, and waits if that is used up; the budget evicts stalled clients.
 */
final class FetchBytes {

    /** A read of one byte may return a whole batch, by default up to this size. */
    private static final int BATCH_BYTES = 1 << 20;

    /** A record's or header's objects, beside its bytes. */
    private static final int RECORD_BYTES = 128;

    /** The bytes from the log, their serialized form, and twice as much for objects: see {@link #recordsMax}. */
    private static final int COPIES = 4;

    private final MemoryBudget memory;
    private final long bytesMax;
    private final int leastBytes;
    private long held;

    FetchBytes(long bytesMax, int leastBytes, MemoryBudget memory) {
        this.memory = memory;
        this.bytesMax = bytesMax;
        this.leastBytes = leastBytes;
    }

    /** The records that a read of so many bytes may decode: a small record's objects are many times its size in the log. */
    static int recordsMax(int bytes) {
        return Math.max(BATCH_BYTES, bytes) / (RECORD_BYTES / 2);
    }

    static long weight(FetchResponse response) {
        long weight = response.getSerializedSize();
        for (PartitionRecords partition : response.getPartitionsList())
            weight += RECORD_BYTES * (1L + recordsAndHeaders(partition));
        return weight;
    }

    static int recordsAndHeaders(PartitionRecords partition) {
        int count = partition.getRecordsCount();
        for (FetchedRecord record : partition.getRecordsList()) count += record.getHeadersCount();
        return count;
    }

    /** At most {@code asked}, and so few that the read takes half of what the budget has left. */
    static int affordable(MemoryBudget memory, int asked, int leastBytes) {
        return (int) Math.min(asked, Math.max(leastBytes, memory.available(Pool.IN_FLIGHT) / 2 / COPIES));
    }

    /** What one call holds: one answer at most. */
    Share share() {
        return new Share();
    }

    /** Bytes held now. */
    synchronized long held() {
        return held;
    }

    private synchronized int grant(int asked) {
        long half = Math.max(leastBytes, (bytesMax - held) / 2);
        int granted = (int) Math.min(asked, half);
        held += granted;
        return granted;
    }

    private synchronized void add(long bytes) {
        held += bytes;
    }

    /** Of one call; what it holds when it has ended is given back by itself. */
    final class Share {

        private final MemoryAccount account = memory.open(Pool.IN_FLIGHT);
        private int mine;
        private boolean ended;
        private volatile long reservedBytes;

        /**
         * As {@link #take}, once the node's budget has room for the read. Fails if the call ends first.
         *
         * @param knownBytes the memory that an earlier attempt of this read needed, or 0
         */
        CompletionStage<Integer> reserve(int asked, long knownBytes) {
            int granted = take(affordable(memory, asked, leastBytes));
            reservedBytes = Math.max(knownBytes, (long) COPIES * Math.max(granted, BATCH_BYTES / 2));
            return account.reserve(reservedBytes).thenApply(reserved -> granted);
        }

        /** Extends the reservation to so many bytes. False if the budget has no room for that now. */
        boolean tryExtend(long bytes) {
            return bytes <= reservedBytes || account.tryReserve(bytes - reservedBytes);
        }

        void keep(FetchResponse response) {
            keep(response.getSerializedSize());
            account.set(weight(response));
        }

        /** How many of {@code asked} bytes may be read now; what was held before is given back. */
        synchronized int take(int asked) {
            giveBack();
            if (ended) return Math.min(asked, leastBytes);
            mine = grant(asked);
            return mine;
        }

        /** The answer that was read weighs so much. */
        synchronized void keep(int bytes) {
            if (ended) return;
            add(bytes - (long) mine);
            mine = bytes;
        }

        synchronized void giveBack() {
            account.set(0);
            add(-(long) mine);
            mine = 0;
        }

        synchronized void end() {
            giveBack();
            ended = true;
            account.close();
        }
    }
}
