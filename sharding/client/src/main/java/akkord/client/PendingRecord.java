package akkord.client;

import java.util.concurrent.CompletableFuture;

/** A record that a producer has accepted, and the future of its acknowledgement. */
record PendingRecord(ProducerRecord record, CompletableFuture<RecordMetadata> acknowledgement) {

    /** The approximate heap overhead per record, so that empty records also fill the buffer. */
    private static final int OVERHEAD_BYTES = 160;

    int bytes() {
        return record.content().getSerializedSize() + OVERHEAD_BYTES;
    }
}
