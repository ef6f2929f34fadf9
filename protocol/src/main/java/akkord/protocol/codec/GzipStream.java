package akkord.protocol.codec;

import java.io.IOException;
import java.io.InputStream;
import java.util.zip.GZIPInputStream;

/**
 * Decompresses gzip with any number of members. The JDK's stream calls {@code read} again for each member, so a few thousand empty
 * members overflow the stack, which ends a node. This class turns that recursion into a loop.
 */
public final class GzipStream extends GZIPInputStream {

    private static final int BUFFER_BYTES = 8 << 10;

    private boolean isReading;

    public GzipStream(InputStream compressed) throws IOException {
        super(compressed, BUFFER_BYTES);
    }

    @Override
    public int read(byte[] target, int at, int length) throws IOException {
        if (isReading || length == 0) return 0;
        isReading = true;
        try {
            int read = 0;
            while (read == 0) read = super.read(target, at, length);
            return read;
        } finally {
            isReading = false;
        }
    }
}
