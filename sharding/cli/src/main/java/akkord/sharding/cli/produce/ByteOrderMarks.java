package akkord.sharding.cli.produce;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.Reader;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.function.Consumer;

/**
 * Handles the byte-order mark that some programs put at the start of a UTF-8 or UTF-16 file. The mark is dropped, and
 * UTF-16 is converted to UTF-8 so that it can be split into lines. Input without a mark is left unchanged.
 */
final class ByteOrderMarks {

    private static final byte[] UTF_8_MARK = {(byte) 0xEF, (byte) 0xBB, (byte) 0xBF};
    private static final byte[] LITTLE_ENDIAN_MARK = {(byte) 0xFF, (byte) 0xFE};
    private static final byte[] BIG_ENDIAN_MARK = {(byte) 0xFE, (byte) 0xFF};

    private ByteOrderMarks() {}

    /** @param remark receives the detected encoding, as the rest of a sentence that begins with the input's name */
    static InputStream strip(InputStream in, Consumer<String> remark) throws IOException {
        byte[] start = new byte[UTF_8_MARK.length];
        int length = 0;
        // read only while the bytes can still be a mark, so that a short interactive line does not block here
        while (length < start.length && mayBecomeAMark(start, length)) {
            int read = in.read(start, length, 1);
            if (read < 0) break;
            length += read;
        }
        byte[] begun = Arrays.copyOf(start, length);
        if (Arrays.equals(begun, UTF_8_MARK)) {
            remark.accept("begins with a byte-order mark, which is left out");
            return in;
        }
        if (startsWith(begun, LITTLE_ENDIAN_MARK)) return utf8(begun, in, StandardCharsets.UTF_16LE, remark);
        if (startsWith(begun, BIG_ENDIAN_MARK)) return utf8(begun, in, StandardCharsets.UTF_16BE, remark);
        return length == 0 ? in : new JoinedStream(new ByteArrayInputStream(begun), in);
    }

    private static boolean mayBecomeAMark(byte[] bytes, int length) {
        byte[] begun = Arrays.copyOf(bytes, length);
        return length == 0
                || startsWith(UTF_8_MARK, begun)
                || length == 1 && (startsWith(LITTLE_ENDIAN_MARK, begun) || startsWith(BIG_ENDIAN_MARK, begun));
    }

    private static boolean startsWith(byte[] bytes, byte[] start) {
        return bytes.length >= start.length && Arrays.equals(bytes, 0, start.length, start, 0, start.length);
    }

    private static InputStream utf8(byte[] begun, InputStream in, Charset charset, Consumer<String> remark) {
        remark.accept("is UTF-16 text, which is written as UTF-8");
        InputStream behindMark = new ByteArrayInputStream(begun, 2, begun.length - 2);
        return new RecodingStream(new JoinedStream(behindMark, in), charset);
    }

    /** Concatenates two streams. Unlike {@link java.io.SequenceInputStream}, it reports the available bytes of both. */
    private static final class JoinedStream extends InputStream {
        private final InputStream first;
        private final InputStream second;

        JoinedStream(InputStream first, InputStream second) {
            this.first = first;
            this.second = second;
        }

        @Override
        public int read() throws IOException {
            int next = first.read();
            return next >= 0 ? next : second.read();
        }

        @Override
        public int read(byte[] into, int offset, int length) throws IOException {
            int read = first.read(into, offset, length);
            return read >= 0 ? read : second.read(into, offset, length);
        }

        @Override
        public int available() throws IOException {
            return first.available() + second.available();
        }

        @Override
        public void close() throws IOException {
            second.close();
        }
    }

    /** Converts UTF-16 to UTF-8. */
    private static final class RecodingStream extends InputStream {
        private static final int CHARS = 64 << 10;

        private final InputStream in;
        private final Reader reader;
        private final char[] chars = new char[CHARS];
        private ByteArrayInputStream ready = new ByteArrayInputStream(new byte[0]);

        RecodingStream(InputStream in, Charset charset) {
            this.in = in;
            // an explicit decoder fails on malformed input instead of replacing it
            this.reader = new InputStreamReader(in, charset.newDecoder());
        }

        @Override
        public int read() throws IOException {
            byte[] one = new byte[1];
            return read(one, 0, 1) < 0 ? -1 : one[0] & 0xFF;
        }

        @Override
        public int read(byte[] into, int offset, int length) throws IOException {
            if (ready.available() == 0) {
                int read = readChars();
                if (read < 0) return -1;
                ready = new ByteArrayInputStream(new String(chars, 0, read).getBytes(StandardCharsets.UTF_8));
            }
            return ready.read(into, offset, length);
        }

        private int readChars() throws IOException {
            try {
                return reader.read(chars);
            } catch (CharacterCodingException broken) {
                throw new IOException(
                        "It begins as UTF-16 text, but is not: --binary takes its bytes as they are.", broken);
            }
        }

        @Override
        public int available() throws IOException {
            return ready.available() + in.available();
        }

        @Override
        public void close() throws IOException {
            reader.close();
        }
    }
}
