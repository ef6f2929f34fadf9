package akkord.persistence.tier;

import akkord.protocol.partition.DamagedLogException;
import akkord.protocol.partition.LogSlice;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.util.function.BiFunction;

/** A slice of a chunk in the cache. Damage in it is not the replica's. */
record CachedSlice(LogSlice slice, boolean isCutShort, BiFunction<Integer, String, DamagedLogException> onDamage)
        implements LogSlice {

    @Override
    public FileChannel channel() {
        return slice.channel();
    }

    @Override
    public long position() {
        return slice.position();
    }

    @Override
    public int length() {
        return slice.length();
    }

    @Override
    public long firstBatchOffset() {
        return slice.firstBatchOffset();
    }

    @Override
    public long endOffset() {
        return slice.endOffset();
    }

    @Override
    public void copyTo(ByteBuffer target) throws IOException {
        slice.copyTo(target);
    }

    @Override
    public DamagedLogException damaged(int at, String what) {
        return onDamage.apply(at, what);
    }

    @Override
    public void close() {
        slice.close();
    }
}
