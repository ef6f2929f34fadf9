package akkord.protocol.codec;

import akkord.protocol.batch.RecordBatch;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.CompressionType;
import org.apache.kafka.common.utils.internals.BufferSupplier;
import org.apache.kafka.common.utils.internals.ByteBufferInputStream;
import org.apache.kafka.common.utils.internals.ByteBufferOutputStream;

/** How the records of a batch are compressed. The ordinal is the number in the batch's attributes. */
public enum BatchCompression {
    NONE,
    GZIP,
    SNAPPY,
    LZ4,
    ZSTD;

    private static final byte MAGIC = 2;
    private static final int CHUNK_BYTES = 16 << 10;

    /** @throws DamagedBatchException no codec has this number */
    static BatchCompression of(int number) throws DamagedBatchException {
        if (number < 0 || number >= values().length)
            throw new DamagedBatchException("a batch names the compression codec " + number + ", which does not exist");
        return values()[number];
    }

    /**
     * Compresses one batch, from position to limit, and gives it a new checksum. Returns {@code batch} itself if that is compressed
     * already, or if this codec would not make it smaller.
     */
    public ByteBuffer ifSmaller(ByteBuffer batch) {
        int at = batch.position();
        if (this == NONE || RecordBatch.compressionCodec(batch, at) != NONE.ordinal()) return batch;
        byte[] records = new byte[batch.remaining() - RecordBatch.HEADER_BYTES];
        batch.get(at + RecordBatch.HEADER_BYTES, records);
        ByteBuffer compressed = compress(records, records.length, RecordBatch.HEADER_BYTES);
        if (compressed.limit() >= batch.remaining()) return batch;
        compressed.put(0, batch, at, RecordBatch.HEADER_BYTES);
        RecordBatch.setCodecAndSize(compressed, 0, ordinal(), compressed.limit());
        return compressed;
    }

    /** The first {@code length} of {@code bytes}, compressed, after {@code headroom} bytes left free. */
    ByteBuffer compress(byte[] bytes, int length, int headroom) {
        return compress(codec(), bytes, length, headroom);
    }

    /** The same at a level of the codec's own scale; codecs without levels ignore it. */
    ByteBuffer compress(byte[] bytes, int length, int headroom, int level) {
        return compress(codec(level), bytes, length, headroom);
    }

    private static ByteBuffer compress(Compression compression, byte[] bytes, int length, int headroom) {
        ByteBufferOutputStream target = new ByteBufferOutputStream(
                headroom + Math.max(512, Math.min(length / 2, DecodingPermit.SMALL_BYTES_MAX)));
        target.position(headroom);
        try (OutputStream codec = compression.wrapForOutput(target, MAGIC)) {
            codec.write(bytes, 0, length);
        } catch (IOException impossible) {
            throw new IllegalStateException("writing to memory failed", impossible);
        }
        return target.buffer().flip();
    }

    /**
     * Decompresses the whole buffer.
     *
     * @throws BatchTooLargeException the result exceeds {@code bytesMax}; no more than that is ever held
     * @throws DamagedBatchException the data is not valid for this codec
     */
    byte[] decompress(ByteBuffer compressed, int bytesMax, DecodingPermit permit) throws IOException {
        if (this == SNAPPY) return decompressBlocks(compressed, permit.batchBytesMax(bytesMax), permit);
        ByteArrayOutputStream small = new ByteArrayOutputStream(
                (int) Math.max(CHUNK_BYTES, Math.min(3L * compressed.remaining(), DecodingPermit.SMALL_BYTES_MAX)));
        int size = measure(compressed.duplicate(), permit.batchBytesMax(bytesMax), small);
        if (size == small.size()) return small.toByteArray();
        // A second pass, because a growing buffer would take three times the batch's size.
        permit.acquire(size);
        byte[] plain = new byte[size];
        try (InputStream codec = unpack(compressed, bytesMax, permit)) {
            codec.readNBytes(plain, 0, size);
        } catch (IOException | RuntimeException unreadable) {
            throw damaged(unreadable);
        }
        return plain;
    }

    /** Snappy's blocks declare their sizes, so they are added up first and then decompressed in place. */
    private byte[] decompressBlocks(ByteBuffer compressed, int bytesMax, DecodingPermit permit) throws IOException {
        long size = 0;
        try {
            for (SnappyBlocks blocks = new SnappyBlocks(compressed); blocks.next(); ) size += blocks.size();
        } catch (IOException unreadable) {
            throw damaged(unreadable);
        }
        if (size > bytesMax) throw new BatchTooLargeException(bytesMax);
        if (size > DecodingPermit.SMALL_BYTES_MAX) permit.acquire((int) size);
        byte[] plain = new byte[(int) size];
        try {
            SnappyBlocks blocks = new SnappyBlocks(compressed);
            for (int at = 0; blocks.next(); at += blocks.size()) blocks.decompressTo(plain, at);
        } catch (IOException | RuntimeException unreadable) {
            throw damaged(unreadable);
        }
        return plain;
    }

    /** Returns the decompressed size. {@code small} gets all the bytes only if the batch needs no permit. */
    private int measure(ByteBuffer compressed, int bytesMax, OutputStream small) throws IOException {
        int size = 0;
        try (InputStream codec = unpack(compressed, bytesMax, DecodingPermit.UNLIMITED)) {
            byte[] chunk = new byte[CHUNK_BYTES];
            for (int read = codec.read(chunk); read >= 0; read = codec.read(chunk)) {
                if (read > bytesMax - size) throw new BatchTooLargeException(bytesMax);
                size += read;
                if (size <= DecodingPermit.SMALL_BYTES_MAX) small.write(chunk, 0, read);
            }
        } catch (BatchTooLargeException tooLarge) {
            throw tooLarge;
        } catch (IOException | RuntimeException unreadable) {
            throw damaged(unreadable);
        }
        return size;
    }

    private DamagedBatchException damaged(Exception cause) {
        return new DamagedBatchException("a batch cannot be decompressed as " + name(), cause);
    }

    /**
     * Decompresses as a stream. On invalid input, the exception depends on the codec. LZ4 holds a block of at most 4 MiB, and zstd a
     * window outside the heap that grows with what is read.
     *
     * @param blockBytesMax limits a snappy block, which {@code permit} covers
     */
    InputStream unpack(ByteBuffer compressed, int blockBytesMax, DecodingPermit permit) throws IOException {
        return switch (this) {
            case GZIP -> new GzipStream(new ByteBufferInputStream(compressed));
            case SNAPPY -> new SnappyBlocks(compressed).stream(permit.batchBytesMax(blockBytesMax), permit);
            case NONE, LZ4, ZSTD -> codec().wrapForInput(compressed, MAGIC, BufferSupplier.NO_CACHING);
        };
    }

    private Compression codec() {
        return Compression.of(CompressionType.forId(ordinal())).build();
    }

    private Compression codec(int level) {
        return switch (this) {
            case GZIP -> Compression.gzip().level(level).build();
            case LZ4 -> Compression.lz4().level(level).build();
            case ZSTD -> Compression.zstd().level(level).build();
            case NONE, SNAPPY -> codec();
        };
    }
}
