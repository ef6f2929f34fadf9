package akkord.protocol.door.kafka.connection;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.DefaultFileRegion;
import java.io.EOFException;
import java.io.IOException;
import java.util.function.LongConsumer;

/**
 * A slice of a segment on its way to the socket by sendfile. (The native transport does that for
 * DefaultFileRegion only.) The file is shared: the end of the region closes the slice, not the file.
 */
final class SliceRegion extends DefaultFileRegion {

    private final SliceRecords records;
    private final LongConsumer onSent;

    SliceRegion(SliceRecords records, LongConsumer onSent) {
        super(records.slice().channel(), records.slice().position(), records.sizeInBytes());
        this.records = records;
        this.onSent = onSent;
    }

    /** A copy of so many of its bytes, where sendfile cannot serve. */
    ByteBuf read(ByteBufAllocator memory, int from, int bytes) throws IOException {
        ByteBuf piece = memory.directBuffer(bytes, bytes);
        try {
            while (piece.isWritable())
                if (piece.writeBytes(
                                records.slice().channel(),
                                position() + from + piece.writerIndex(),
                                piece.writableBytes())
                        < 0) throw new EOFException("the segment ends before byte " + (position() + from + bytes));
            return piece.retain();
        } finally {
            piece.release();
        }
    }

    @Override
    protected void deallocate() {
        int bytes = records.sizeInBytes();
        records.close();
        onSent.accept(bytes);
    }
}
