package akkord.client;

import java.util.concurrent.CompletableFuture;

/** A record that a producer has taken, and its acknowledgement. */
record PendingRecord(ProducerRecord record, CompletableFuture<RecordMetadata> acknowledgement) {

    /** About what the objects of one take, so that empty records fill a buffer too. */
    private static final int OVERHEAD_BYTES = 160;

    int bytes() {
        return record.content().getSerializedSize() + OVERHEAD_BYTES;
    }
}
