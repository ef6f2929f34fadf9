package akkord.protocol.door.kafka.produce;

import akkord.protocol.batch.RecordBatch;
import akkord.protocol.codec.DamagedBatchException;
import akkord.protocol.codec.RecordNumbers;
import akkord.protocol.door.kafka.connection.Call;
import io.netty.util.AttributeKey;
import java.nio.ByteBuffer;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Checks that a client numbers the records in a batch from 0. Otherwise several records would share an offset and
 * consumers would see only the first. This depends on the client library, so only a connection's first batch of several
 * records is unpacked and checked. Event loop only.
 */
final class OffsetDeltaCheck {

    private static final AttributeKey<Boolean> IS_RIGHT = AttributeKey.valueOf("numbers its records rightly");

    private static final AttributeKey<Integer> FAILURES = AttributeKey.valueOf("batches with unreadable records");

    /** Each check may decompress a megabyte on the event loop, and one request can have thousands of batches. */
    private static final int FAILURES_MAX = 64;

    private static final int CODEC_MAX = 4;

    private OffsetDeltaCheck() {}

    /** The message for INVALID_RECORD, or null if the check passes. */
    static @Nullable String problem(Call call, ByteBuffer batch) {
        if (call.ofConnection().hasAttr(IS_RIGHT)) return null;
        int at = batch.position();
        // The partition reports other defects more precisely.
        boolean isOne = RecordBatch.compressionCodec(batch, at) <= CODEC_MAX && RecordBatch.isCrcValid(batch, at);
        if (RecordBatch.recordCount(batch, at) < 2 || !isOne) return null;
        int failures =
                Objects.requireNonNullElse(call.ofConnection().attr(FAILURES).get(), 0);
        if (failures >= FAILURES_MAX && RecordBatch.compressionCodec(batch, at) != 0)
            return "this connection has sent " + failures + " malformed batches and no valid one; connect again";
        String problem = problem(batch);
        if (problem == null) call.ofConnection().attr(IS_RIGHT).set(true);
        else call.ofConnection().attr(FAILURES).set(Math.min(FAILURES_MAX, failures + 1));
        return problem;
    }

    private static @Nullable String problem(ByteBuffer batch) {
        try {
            return RecordNumbers.areCounted(batch) ? null : "the second record of the batch has not the offset delta 1";
        } catch (DamagedBatchException unreadable) {
            return unreadable.getMessage();
        }
    }
}
