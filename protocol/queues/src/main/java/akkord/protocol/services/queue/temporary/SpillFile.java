package akkord.protocol.services.queue.temporary;

import akkord.protocol.grpc.v1.QueuedMessage;
import akkord.protocol.services.queue.QueueDelivery;
import akkord.protocol.services.queue.proto.QueueProtos;
import akkord.protocol.services.queue.temporary.core.Disk;
import com.google.protobuf.InvalidProtocolBufferException;
import java.io.EOFException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.LongFunction;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The one file of a node's temporary queues. It consists of blocks, and each line is a stream of bytes over some of them. The file is
 * created at the first write, is never forced, and is deleted with the process. Not thread-safe.
 */
final class SpillFile implements Disk {

    private static final int BLOCK_BYTES = 256 << 10;

    /** A message's length, id and expiry. */
    private static final int HEAD_BYTES = Integer.BYTES + 2 * Long.BYTES;

    private record Head(int length, long id, long expiresMillis) {}

    private final Supplier<Path> folder;
    private final long freeBytesMin;
    private final BitSet usedBlocks = new BitSet();

    private @Nullable FileChannel file;
    private @Nullable Path folderInUse;

    /** @param freeBytesMin the space that publishes leave free on the disk */
    SpillFile(Supplier<Path> folder, long freeBytesMin) {
        this.folder = folder;
        this.freeBytesMin = freeBytesMin;
    }

    boolean hasRoom(long bytes) {
        try {
            open();
            return Objects.requireNonNull(folderInUse).toFile().getUsableSpace() - bytes >= freeBytesMin;
        } catch (IOException cannotCreate) {
            return false;
        }
    }

    long sizeBytes() {
        return (long) usedBlocks.length() * BLOCK_BYTES;
    }

    void close() {
        try {
            if (file != null) file.close();
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }

    @Override
    public Line newLine() {
        return new BlockLine();
    }

    private FileChannel open() throws IOException {
        if (file == null) {
            folderInUse = folder.get();
            file = FileChannel.open(
                    folderInUse.resolve("temporary-queues-" + UUID.randomUUID()),
                    StandardOpenOption.CREATE_NEW,
                    StandardOpenOption.READ,
                    StandardOpenOption.WRITE,
                    StandardOpenOption.DELETE_ON_CLOSE);
        }
        return file;
    }

    /** Writes or reads the buffer at a position of the stream that these blocks make up. */
    private void transfer(LongFunction<Block> blocks, long position, ByteBuffer bytes, boolean writes) {
        try {
            for (long at = position; bytes.hasRemaining(); ) {
                int offset = (int) (at % BLOCK_BYTES);
                ByteBuffer part = bytes.slice(bytes.position(), Math.min(bytes.remaining(), BLOCK_BYTES - offset));
                long inFile = (long) blocks.apply(at / BLOCK_BYTES).number * BLOCK_BYTES + offset;
                int count = writes ? open().write(part, inFile) : open().read(part, inFile);
                if (count < 0) throw new EOFException("the file of the temporary queues ends before " + inFile);
                bytes.position(bytes.position() + count);
                at += count;
            }
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }

    private QueueDelivery read(LongFunction<Block> blocks, long position, int length) {
        byte[] bytes = new byte[length];
        transfer(blocks, position + HEAD_BYTES, ByteBuffer.wrap(bytes), false);
        try {
            return QueueProtos.delivery(QueuedMessage.parseFrom(bytes));
        } catch (InvalidProtocolBufferException damaged) {
            throw new UncheckedIOException(damaged);
        }
    }

    /** The lowest free block, so that the file shrinks again. */
    private final class Block {
        final int number = usedBlocks.nextClearBit(0);
        int users = 1;

        Block() {
            usedBlocks.set(number);
        }

        void release() {
            if (--users > 0) return;
            usedBlocks.clear(number);
            try {
                if (number >= usedBlocks.length()) open().truncate(sizeBytes());
            } catch (IOException failure) {
                throw new UncheckedIOException(failure);
            }
        }
    }

    private final class BlockLine implements Line {

        /** By their index in the stream. */
        private final NavigableMap<Long, Block> blocks = new TreeMap<>();

        private long start;
        private long end;
        private long size;
        private @Nullable Head first;

        /** The last result of {@link #ceiling}, from which the next page goes on. */
        private long foundAt;

        private long foundId;

        @Override
        public void add(QueueDelivery message, long expiresMillis) {
            QueuedMessage queued = QueueProtos.queued(message);
            ByteBuffer bytes = ByteBuffer.allocate(HEAD_BYTES + queued.getSerializedSize())
                    .putInt(queued.getSerializedSize())
                    .putLong(message.id())
                    .putLong(expiresMillis)
                    .put(queued.toByteArray())
                    .flip();
            try {
                transfer(index -> blocks.computeIfAbsent(index, next -> new Block()), end, bytes, true);
                end += bytes.limit();
                size++;
            } finally {
                if (size == 0) clear();
            }
        }

        @Override
        public long size() {
            return size;
        }

        @Override
        public long firstId() {
            return first().id;
        }

        @Override
        public long firstExpiresMillis() {
            return first().expiresMillis;
        }

        @Override
        public Place take() {
            int length = first().length;
            int offset = (int) (start % BLOCK_BYTES);
            long next = start + HEAD_BYTES + length;
            List<Block> used = List.copyOf(blocks.subMap(start / BLOCK_BYTES, true, (next - 1) / BLOCK_BYTES, true)
                    .values());
            for (Block block : used) block.users++;
            start = next;
            first = null;
            if (--size == 0) clear();
            else release(blocks.headMap(start / BLOCK_BYTES));
            return new Place() {
                @Override
                public QueueDelivery read() {
                    return SpillFile.this.read(index -> used.get((int) index), offset, length);
                }

                @Override
                public void free() {
                    used.forEach(Block::release);
                }
            };
        }

        @Override
        public @Nullable QueueDelivery ceiling(long id) {
            for (long at = foundId <= id ? Math.max(start, foundAt) : start; at < end; ) {
                Head head = head(at);
                if (head.id >= id) {
                    foundAt = at;
                    foundId = head.id;
                    return read(this::block, at, head.length);
                }
                at += HEAD_BYTES + head.length;
            }
            return null;
        }

        @Override
        public void clear() {
            release(blocks);
            start = 0;
            end = 0;
            size = 0;
            foundAt = 0;
            first = null;
        }

        private void release(Map<Long, Block> some) {
            some.values().forEach(Block::release);
            some.clear();
        }

        private Head first() {
            if (first == null) first = head(start);
            return first;
        }

        private Head head(long position) {
            ByteBuffer bytes = ByteBuffer.allocate(HEAD_BYTES);
            transfer(this::block, position, bytes, false);
            return new Head(bytes.flip().getInt(), bytes.getLong(), bytes.getLong());
        }

        private Block block(long index) {
            return Objects.requireNonNull(blocks.get(index));
        }
    }
}
