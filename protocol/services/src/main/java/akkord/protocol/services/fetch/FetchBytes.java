package akkord.protocol.services.fetch;

import akkord.protocol.grpc.v1.FetchResponse;
import akkord.protocol.grpc.v1.FetchedRecord;
import akkord.protocol.grpc.v1.PartitionRecords;
import akkord.protocol.memory.MemoryAccount;
import akkord.protocol.memory.MemoryBudget;
import akkord.protocol.memory.core.Pool;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/**
 * Limits the response bytes that all fetches hold between reading and sending. No fetch waits for this limit, since a
 * client that never reads would never free its share. A fetch gets at most half of what is left, but at least a
 * minimum, so stalled streams get ever smaller responses. Thread-safe.
 *
 * <p>Each read also reserves its memory in the node's budget, and waits if that is used up; the budget evicts stalled
 * clients.
 */
public final class FetchBytes {

    /** A read of one byte may return a whole batch, by default up to this size. */
    private static final int BATCH_BYTES = 1 << 20;

    /** A record's or header's objects, beside its bytes. */
    public static final int RECORD_BYTES = 128;

    /** The bytes from the log, their serialized form, and twice as much for objects: see {@link #recordsMax}. */
    private static final int COPIES = 4;

    private final MemoryBudget memory;
    private final Pool pool;
    private final long bytesMax;
    private final int leastBytes;
    private long held;

    FetchBytes(long bytesMax, int leastBytes, MemoryBudget memory, Pool pool) {
        this.memory = memory;
        this.pool = pool;
        this.bytesMax = bytesMax;
        this.leastBytes = leastBytes;
    }

    /** The records that a read of so many bytes may decode: a small record's objects are many times its size in the log. */
    static int recordsMax(int bytes) {
        return Math.max(BATCH_BYTES, bytes) / (RECORD_BYTES / 2);
    }

    /** What to reserve before a large batch is decompressed: also the copies that its records get on their way to the client. */
    static int ofLargeBatch(int storedBytes, int decompressedBytes) {
        return (int) Math.min(Integer.MAX_VALUE, storedBytes + (long) COPIES * decompressedBytes);
    }

    /** The memory that a decoded response takes. */
    public static long weight(FetchResponse response) {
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
    static int affordable(MemoryBudget memory, Pool pool, int asked, int leastBytes) {
        return (int) Math.min(asked, Math.max(leastBytes, memory.available(pool) / 2 / COPIES));
    }

    /** A share for one call, which holds at most one response. */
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

    /** Abandons a read, which is repeated when the budget has the memory that it needs. */
    static final class NoRoomException extends RuntimeException {
        private static final long serialVersionUID = 1;

        final long neededBytes;

        NoRoomException(long neededBytes) {
            super(null, null, false, false);
            this.neededBytes = neededBytes;
        }
    }

    /** One call's share, released when the call ends. */
    final class Share {

        private final MemoryAccount account = memory.open(pool);
        private int mine;
        private boolean ended;
        private boolean isReading;
        private volatile long reservedBytes;

        /**
         * As {@link #take}, once the node's budget has room for the read. Fails if the call ends first.
         *
         * @param knownBytes the memory that an earlier attempt of this read needed, or 0
         */
        CompletionStage<Integer> reserve(int asked, long knownBytes) {
            int granted = take(affordable(memory, pool, asked, leastBytes));
            reservedBytes = Math.max(knownBytes, (long) COPIES * Math.max(granted, BATCH_BYTES / 2));
            return account.reserve(reservedBytes).thenApply(reserved -> granted);
        }

        /**
         * Extends the reservation to so many bytes. Called by the one thread that reads.
         *
         * @throws NoRoomException if the budget has no room for that now
         */
        void extend(long bytes) {
            long reserved = reservedBytes;
            if (bytes <= reserved) return;
            if (!account.tryReserve(bytes - reserved)) throw new NoRoomException(bytes);
            reservedBytes = bytes;
        }

        /** Runs a read. If the call ends meanwhile, the reservation stays until the read is over, and the result is dropped. */
        <T> T read(Supplier<T> read) {
            setReading(true);
            try {
                return read.get();
            } finally {
                setReading(false);
            }
        }

        private synchronized void setReading(boolean reading) {
            isReading = reading && !ended;
            if (!ended) return;
            account.close();
            throw MemoryAccount.refusal();
        }

        void keep(FetchResponse response) {
            keep(response.getSerializedSize());
            account.set(weight(response));
        }

        /** Releases the previous grant and returns how many of the {@code asked} bytes may be read now. */
        synchronized int take(int asked) {
            giveBack();
            if (ended) return Math.min(asked, leastBytes);
            mine = grant(asked);
            return mine;
        }

        /** Replaces the grant by the response's actual size. */
        synchronized void keep(int bytes) {
            if (ended) return;
            add(bytes - (long) mine);
            mine = bytes;
        }

        synchronized void giveBack() {
            if (!isReading) account.set(0);
            add(-(long) mine);
            mine = 0;
        }

        synchronized void end() {
            giveBack();
            ended = true;
            if (!isReading) account.close();
        }
    }
}
