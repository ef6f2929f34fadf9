package akkord.protocol.services.client;

import akkord.protocol.grpc.v1.FetchedRecord;
import akkord.protocol.grpc.v1.PartitionRecords;
import akkord.protocol.memory.MemoryAccount;
import akkord.protocol.memory.MemoryBudget;
import akkord.protocol.memory.core.Pool;
import com.google.protobuf.InvalidProtocolBufferException;
import com.typesafe.config.Config;
import java.util.ArrayList;
import java.util.List;

/**
 * Bounds the memory of records that were read for clients and are not sent yet. Records that do not fit are dropped and read again later.
 *
 * <p>Every reader has a minimum share, so small records keep flowing when other clients stall. Half of the limit is for reading
 * beyond that share, and the rest is for single large records. Any thread.
 */
public final class HeldRecords {

    /** A record is held as bytes, as JSON, and for a WebSocket as a string. */
    private static final int COPIES = 3;

    private static final int OBJECTS_BYTES = 256;

    /** A record above this size is most of its buffer, and a copy would need twice its size again. */
    private static final int COPIED_RECORD_BYTES_MAX = 4 << 20;

    private final long bytesMax;
    private final long leastBytes;
    private final MemoryAccount account;

    /** Bytes held beyond the minimum shares. */
    private long heldBytes;

    /**
     * The part of a fetch response that fits. Each partition's next offset follows the last record that was kept.
     *
     * @param bytes to release with {@link Share#giveBack} once the records are sent
     */
    public record Taken(List<PartitionRecords> partitions, long bytes, boolean isAll) {}

    public HeldRecords(long bytesMax, long leastBytes, MemoryBudget memory) {
        this.bytesMax = Math.min(bytesMax, memory.limits().max(Pool.HTTP_RECORDS));
        this.account = memory.open(Pool.HTTP_RECORDS);
        this.leastBytes = leastBytes;
    }

    static HeldRecords from(Config http, MemoryBudget memory) {
        return new HeldRecords(http.getBytes("answers-size-max"), http.getBytes("answer-size-least"), memory);
    }

    public Share share() {
        return new Share();
    }

    static long weight(FetchedRecord record) {
        return COPIES * (long) record.getSerializedSize() + OBJECTS_BYTES * (1L + record.getHeadersCount());
    }

    /** Keys and values are views that would keep the whole buffer of the fetch alive. */
    private static PartitionRecords copy(PartitionRecords records) {
        if (records.getRecordsCount() == 1 && records.getSerializedSize() > COPIED_RECORD_BYTES_MAX) return records;
        try {
            return PartitionRecords.parseFrom(records.toByteArray());
        } catch (InvalidProtocolBufferException impossible) {
            throw new IllegalStateException("protobuf reads what it writes", impossible);
        }
    }

    /** The memory of one stream or consumer. */
    public final class Share {
        private long bytes;
        private long reservedBytes;

        /** The weight of the record that did not fit last time. */
        private long wantedBytes;

        private boolean isClosed;

        /** False while the next record would not fit. Room for a large record is kept until the next {@link #take}. */
        public boolean mayRead() {
            synchronized (HeldRecords.this) {
                if (wantedBytes == 0) return true;
                if (heldBytes >= bytesMax) return false;
                add(wantedBytes);
                reservedBytes += wantedBytes;
                wantedBytes = 0;
                return true;
            }
        }

        /** How many bytes of the log are worth reading now. */
        public int readable(int askedBytes) {
            synchronized (HeldRecords.this) {
                return (int) Math.max(1, Math.min(askedBytes, room() / COPIES));
            }
        }

        public long bytes() {
            synchronized (HeldRecords.this) {
                return bytes;
            }
        }

        public Taken take(List<PartitionRecords> fetched) {
            long all = OBJECTS_BYTES * (long) fetched.size();
            long first = 0;
            for (PartitionRecords answer : fetched)
                for (FetchedRecord record : answer.getRecordsList()) {
                    all += weight(record);
                    if (first == 0) first = weight(record);
                }
            long granted = grant(first, all);
            List<PartitionRecords> taken = new ArrayList<>();
            long left = granted;
            for (PartitionRecords answer : fetched) {
                List<FetchedRecord> records = answer.getRecordsList();
                int count = 0;
                while (count < records.size() && (left -= weight(records.get(count))) >= 0) count++;
                taken.add(copy(before(answer, count)));
            }
            return new Taken(taken, granted, left >= 0);
        }

        public void giveBack(long less) {
            synchronized (HeldRecords.this) {
                add(-less);
            }
        }

        /** Releases everything. Later calls count nothing. */
        public void close() {
            synchronized (HeldRecords.this) {
                add(-bytes);
                isClosed = true;
            }
        }

        private long grant(long first, long all) {
            synchronized (HeldRecords.this) {
                boolean isReserved = first <= reservedBytes;
                add(-reservedBytes);
                reservedBytes = 0;
                long granted = Math.min(all, room());
                if (first > granted) granted = isReserved || (bytes == 0 && heldBytes < bytesMax) ? first : 0;
                wantedBytes = first > granted ? first : 0;
                add(granted);
                return granted;
            }
        }

        private long room() {
            return Math.max(0, leastBytes - bytes) + Math.max(0, bytesMax / 2 - heldBytes) / 2;
        }

        private void add(long more) {
            if (isClosed) return;
            heldBytes += Math.max(leastBytes, bytes + more) - Math.max(leastBytes, bytes);
            account.add(more);
            bytes += more;
        }
    }

    /** The first {@code count} records, with the offset of the next one. */
    public static PartitionRecords before(PartitionRecords answer, int count) {
        if (count == answer.getRecordsCount()) return answer;
        return answer.toBuilder()
                .clearRecords()
                .addAllRecords(answer.getRecordsList().subList(0, count))
                .setNextOffset(answer.getRecords(count).getOffset())
                .build();
    }
}
