package akkord.protocol.door.grpc.port;

import akka.util.ByteIterator;
import akka.util.ByteString;
import com.google.common.primitives.Longs;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Follows the requests of one HTTP/1.1 connection, and has those refused whose length is not a plain number. Akka HTTP 10.5.3 reads
 * 2^64 + 5 as 5 and "2 5" as 25, so it would run the rest of such a body as a request that a proxy has never seen.
 *
 * <p>It also cuts a read with many requests into pieces. Akka HTTP parses all requests of a piece at once, by recursion, and a few
 * hundred of them overflow the stack.
 */
final class ContentLengths {

    private static final String LENGTH = "content-length:";
    private static final String ENCODING = "transfer-encoding:";
    private static final Pattern CHUNK_SIZE = Pattern.compile("[0-9a-f]{1,15}");
    /** Only the start of a line is kept. */
    private static final int LINE_CHARS_MAX = 64;
    /** Akka HTTP answers this line with 400, in the order of its responses, and closes the connection. */
    private static final ByteString REFUSED_LINE = ByteString.fromString("Content-Length: invalid\r\n");

    /** A request has two lines or more. */
    private static final int PIECE_LINES_MAX = 64;

    private enum Part {
        HEAD,
        CHUNKS,
        TRAILER,
        REFUSED
    }

    private final StringBuilder line = new StringBuilder();
    private Part part = Part.HEAD;
    private long bodyBytes;
    private boolean isChunked;
    private long bytesToSkip;
    private volatile boolean isUpgraded;

    /** The connection goes on in another protocol. Any thread. */
    void upgraded() {
        isUpgraded = true;
    }

    /** Returns the pieces for Akka HTTP's parser, which have all bytes unless a request is refused. */
    List<ByteString> checked(ByteString received) {
        if (isUpgraded) return List.of(received);
        if (part == Part.REFUSED) return List.of(REFUSED_LINE);
        List<ByteString> pieces = new ArrayList<>(1);
        ByteIterator bytes = received.iterator();
        int left = received.size();
        int pieceStart = 0;
        int lines = 0;
        while (left > bytesToSkip) {
            if (bytesToSkip > 0) bytes = bytes.drop((int) bytesToSkip);
            left -= (int) bytesToSkip + 1;
            bytesToSkip = 0;
            char next = (char) (bytes.getByte() & 0xff);
            take(next);
            int end = received.size() - left;
            if (part == Part.REFUSED) {
                pieces.add(received.slice(pieceStart, end).concat(REFUSED_LINE));
                return pieces;
            }
            if (next == '\n' && ++lines % PIECE_LINES_MAX == 0 && left > 0) {
                pieces.add(received.slice(pieceStart, end).compact());
                pieceStart = end;
            }
        }
        bytesToSkip -= left;
        pieces.add(pieceStart == 0 ? received : received.drop(pieceStart).compact());
        return pieces;
    }

    private void take(char next) {
        if (next == '\n') {
            String text = line.toString();
            line.setLength(0);
            if (part == Part.HEAD) headLine(text);
            else if (part == Part.CHUNKS) chunkLine(text);
            else if (text.isEmpty()) part = Part.HEAD;
        } else if (next != '\r' && line.length() < LINE_CHARS_MAX) {
            boolean isLeadingZero = part == Part.CHUNKS && next == '0' && "0".contentEquals(line);
            if (!isLeadingZero) line.append(Character.toLowerCase(next));
        }
    }

    private void headLine(String text) {
        boolean isWhole = text.length() < LINE_CHARS_MAX;
        if (text.isEmpty()) {
            if (isChunked) part = Part.CHUNKS;
            else bytesToSkip = bodyBytes;
            bodyBytes = 0;
            isChunked = false;
        } else if (text.startsWith(LENGTH)) {
            Long length = Longs.tryParse(text.substring(LENGTH.length()).strip());
            if (length == null || length < 0 || !isWhole) part = Part.REFUSED;
            else bodyBytes = length;
        } else if (text.startsWith(ENCODING)) {
            isChunked = isWhole && text.substring(ENCODING.length()).strip().equals("chunked");
            if (!isChunked) part = Part.REFUSED;
        } else if (isChunked && Character.isWhitespace(text.charAt(0))) {
            // a folded line could continue the encoding's name
            part = Part.REFUSED;
        }
    }

    /** A line without a size ends a chunk, or is one that Akka HTTP refuses. */
    private void chunkLine(String text) {
        Matcher size = CHUNK_SIZE.matcher(text);
        if (!size.lookingAt()) return;
        bytesToSkip = Long.parseLong(size.group(), 16);
        if (bytesToSkip == 0) part = Part.TRAILER;
    }
}
