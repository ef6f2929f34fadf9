package akkord.protocol.door.stomp.frame;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.base.CharMatcher;
import com.google.common.base.Utf8;
import com.google.common.collect.Maps;
import com.google.protobuf.ByteString;
import io.netty.buffer.ByteBuf;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Cuts a connection's bytes into frames. It decodes a frame only when asked, so the version that CONNECT has chosen applies to the
 * frames right behind it. Each byte is scanned once, however the input is split.
 */
public final class FrameDecoder {

    private static final byte[] EMPTY = new byte[0];
    private static final Map<String, Command> COMMANDS = Maps.uniqueIndex(List.of(Command.values()), Command::name);
    private static final CharMatcher DIGITS = CharMatcher.inRange('0', '9');
    private static final int COMMAND_BYTES_MAX = 16;

    /** A frame of unknown size counts as its bytes so far up to this size, and as the largest possible frame beyond it. */
    private static final int SMALL_FRAME_BYTES = 4 << 10;

    private final FrameLimits limits;
    private @Nullable Version version;
    private byte[] buffer = EMPTY;
    private int start;
    private int end;

    // The frame at `start`. Positions count from there.
    private int scanned;
    private int lineStart;
    private @Nullable Command command;
    private boolean hasCarriageReturns;
    private Map<String, String> headers = Map.of();
    private int headerLines;
    private int bodyStart = -1;
    private int contentLength = -1;

    public FrameDecoder(FrameLimits limits) {
        this.limits = limits;
    }

    /** Call it after CONNECT. Until then, headers have no escapes and bodies must be small. */
    public void useVersion(Version negotiated) {
        version = negotiated;
    }

    /** Copies the readable bytes. */
    public void append(ByteBuf bytes) {
        int length = bytes.readableBytes();
        if (end + length > buffer.length) {
            int needed = bufferedBytes() + length;
            int capacity = Math.max(
                    needed, (int) Math.min(2L * bufferedBytes(), Math.max(expectedBytes(), SMALL_FRAME_BYTES)));
            byte[] larger = capacity <= buffer.length ? buffer : new byte[capacity];
            System.arraycopy(buffer, start, larger, 0, bufferedBytes());
            buffer = larger;
            end -= start;
            start = 0;
        }
        bytes.readBytes(buffer, end, length);
        end += length;
    }

    /** The bytes that are not decoded yet. */
    public int bufferedBytes() {
        return end - start;
    }

    /** After {@link #next} has returned null: the memory to reserve for the incomplete frame, or 0 if there is none. */
    public long expectedBytes() {
        if (contentLength >= 0) return bodyStart + contentLength + 1L;
        if (bufferedBytes() <= SMALL_FRAME_BYTES) return bufferedBytes();
        return bodyStart < 0 ? limits.headBytesMax() : bodyStart + bodyBytesMax() + 1L;
    }

    /** The header {@code receipt} of the frame at which {@link #next} has failed, if it was read. */
    public @Nullable String receipt() {
        return headers.get("receipt");
    }

    /**
     * The next frame, or null if it is incomplete. Skips heart-beats.
     *
     * @throws StompException if the frame is malformed or too large; the decoder is of no use afterwards
     */
    public @Nullable Frame next() {
        if (scanned == 0) while (start < end && isBetweenFrames(buffer[start])) start++;
        int bodyEnd = bodyStart >= 0 || readHead() ? findBodyEnd() : -1;
        if (bodyEnd < 0 || command == null) {
            releaseSpareBytes();
            return null;
        }
        Frame frame = new Frame(
                command, headers, ByteString.copyFrom(buffer, start + bodyStart, bodyEnd - bodyStart), bodyEnd + 1);
        start += bodyEnd + 1;
        scanned = 0;
        lineStart = 0;
        command = null;
        headers = Map.of();
        headerLines = 0;
        bodyStart = -1;
        contentLength = -1;
        return frame;
    }

    private static boolean isBetweenFrames(byte next) {
        return next == '\n' || next == '\r' || next == 0;
    }

    /** An idle connection must not keep the buffer of an earlier, larger frame. */
    private void releaseSpareBytes() {
        if (start == 0 && end > 0) return;
        byte[] rest = start == end ? EMPTY : new byte[bufferedBytes()];
        System.arraycopy(buffer, start, rest, 0, rest.length);
        buffer = rest;
        start = 0;
        end = rest.length;
    }

    /** True once the blank line after the headers has been read. */
    private boolean readHead() {
        while (start + scanned < end) {
            if (command != null) skipText();
            byte next = buffer[start + scanned++];
            if (scanned > limits.headBytesMax())
                throw StompException.tooLarge("a frame's headers have more than " + limits.headBytesMax()
                        + " bytes (akkord.stomp.headers-size-max)");
            if (command == null && (next == '\n' || scanned > COMMAND_BYTES_MAX)) readCommand();
            else if (next == 0) throw StompException.invalid("a frame ends before the blank line after its headers");
            else if (next == '\n' && !readHeader()) return true;
        }
        return false;
    }

    /** Stops at a line's end, at a NUL, or at the last byte. */
    private void skipText() {
        int at = start + scanned;
        while (at < end - 1 && buffer[at] != '\n' && buffer[at] != 0) at++;
        scanned = at - start;
    }

    private void readCommand() {
        int length = scanned - 1;
        hasCarriageReturns = buffer[start + length - 1] == '\r';
        String name = new String(buffer, start, hasCarriageReturns ? length - 1 : length, ISO_8859_1);
        command = COMMANDS.get(name);
        if (command == null)
            throw StompException.invalid(StompException.quoted(name) + " is no command of a STOMP client");
        headers = new LinkedHashMap<>();
        lineStart = scanned;
    }

    /** False for the blank line. */
    private boolean readHeader() {
        int from = start + lineStart;
        int length = scanned - 1 - lineStart;
        lineStart = scanned;
        if (length > 0 && buffer[from + length - 1] == '\r' && (hasCarriageReturns || version == Version.V1_2))
            length--;
        if (length == 0) {
            beginBody();
            return false;
        }
        if (++headerLines > limits.headersMax())
            throw StompException.tooLarge(
                    "a frame has more than " + limits.headersMax() + " headers (akkord.stomp.headers-max)");
        int colon = -1;
        boolean isPlain = true;
        for (int at = length - 1; at >= 0; at--) {
            byte next = buffer[from + at];
            if (next == ':') colon = at;
            isPlain &= next >= 0 && next != '\\';
        }
        if (!isPlain && !Utf8.isWellFormed(buffer, from, length))
            throw StompException.invalid("a header is not valid UTF-8");
        // The line is not quoted, because it may be a password.
        if (colon <= 0) throw StompException.invalid("header " + headerLines + " is not of the form name:value");
        headers.putIfAbsent(text(from, colon, isPlain), text(from + colon + 1, length - colon - 1, isPlain));
        return true;
    }

    /** @param isPlain ASCII without escapes */
    private String text(int from, int length, boolean isPlain) {
        if (isPlain) return new String(buffer, from, length, ISO_8859_1);
        return (version == null ? Version.V1_0 : version).unescape(new String(buffer, from, length, UTF_8));
    }

    private void beginBody() {
        bodyStart = scanned;
        String length = headers.get("content-length");
        if (length == null) return;
        String digits = length.strip();
        if (digits.isEmpty() || digits.length() > 18 || !DIGITS.matchesAllOf(digits))
            throw StompException.invalid(
                    "the header content-length must be a number of bytes, not " + StompException.quoted(length));
        if (Long.parseLong(digits) > bodyBytesMax()) throw bodyTooLarge();
        contentLength = Integer.parseInt(digits);
    }

    /** The position of the frame's NUL; -1 if it has not arrived. */
    private int findBodyEnd() {
        if (contentLength >= 0) {
            int bodyEnd = bodyStart + contentLength;
            if (bodyEnd >= bufferedBytes()) return -1;
            if (buffer[start + bodyEnd] == 0) return bodyEnd;
            throw StompException.invalid("the body is longer than its content-length of " + contentLength + " bytes");
        }
        int last = Math.min(bufferedBytes(), bodyStart + bodyBytesMax() + 1);
        for (; scanned < last; scanned++) if (buffer[start + scanned] == 0) return scanned;
        if (scanned - bodyStart > bodyBytesMax()) throw bodyTooLarge();
        return -1;
    }

    /** A client that has not logged in gets no memory for a large body. */
    private int bodyBytesMax() {
        return version == null ? Math.min(SMALL_FRAME_BYTES, limits.bodyBytesMax()) : limits.bodyBytesMax();
    }

    private StompException bodyTooLarge() {
        if (version == null) return StompException.outOfOrder("the first frame must be CONNECT, without a body");
        return StompException.tooLarge(
                "a frame's body has more than " + limits.bodyBytesMax() + " bytes (akkord.stomp.body-size-max)");
    }
}
