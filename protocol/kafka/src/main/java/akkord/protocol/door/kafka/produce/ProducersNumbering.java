package akkord.protocol.door.kafka.produce;

import akkord.protocol.batch.RecordBatch;
import akkord.protocol.codec.DamagedBatchException;
import akkord.protocol.codec.RecordNumbers;
import akkord.protocol.door.kafka.connection.Call;
import io.netty.util.AttributeKey;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Whether a client numbers the records of its batches from 0 on. Those that do not would have several records at one
 * offset, of which consumers see the first. It is a habit of the program at the other end: so the first batch of several
 * records tells for all of its connection, and no other is unpacked. Event loop only.
 */
final class ProducersNumbering {

    private static final AttributeKey<Boolean> IS_RIGHT = AttributeKey.valueOf("numbers its records rightly");

    private static final int CODEC_MAX = 4;

    private ProducersNumbering() {}

    /** Why {@code batch} cannot be taken, INVALID_RECORD; null if nothing speaks against it. */
    static @Nullable String problem(Call call, ByteBuffer batch) {
        if (call.ofConnection().hasAttr(IS_RIGHT)) return null;
        int at = batch.position();
        // what is wrong otherwise, its partition says better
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
