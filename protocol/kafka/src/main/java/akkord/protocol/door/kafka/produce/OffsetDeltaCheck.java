package akkord.protocol.door.kafka.produce;

import akkord.protocol.batch.RecordBatch;
import akkord.protocol.codec.DamagedBatchException;
import akkord.protocol.codec.RecordNumbers;
import akkord.protocol.door.kafka.connection.Call;
import io.netty.util.AttributeKey;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Checks that a client numbers the records in a batch from 0. Otherwise several records would share an offset and
 * consumers would see only the first. This depends on the client library, so only a connection's first batch of several
 * records is unpacked and checked. Event loop only.
 */
final class OffsetDeltaCheck {

    private static final AttributeKey<Boolean> IS_RIGHT = AttributeKey.valueOf("numbers its records rightly");

    private static final int CODEC_MAX = 4;

    private OffsetDeltaCheck() {}

    /** The message for INVALID_RECORD, or null if the check passes. */
    static @Nullable String problem(Call call, ByteBuffer batch) {
        if (call.ofConnection().hasAttr(IS_RIGHT)) return null;
        int at = batch.position();
        // The partition reports other defects more precisely.
        boolean isOne = RecordBatch.compressionCodec(batch, at) <= CODEC_MAX && RecordBatch.isCrcValid(batch, at);
        if (RecordBatch.recordCount(batch, at) < 2 || !isOne) return null;
        try {
            if (!RecordNumbers.areCounted(batch)) return "the second record of the batch has not the offset delta 1";
            call.ofConnection().attr(IS_RIGHT).set(true);
            return null;
        } catch (DamagedBatchException unreadable) {
            return unreadable.getMessage();
        }
    }
}
