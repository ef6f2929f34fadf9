package akkord.protocol.config;

import static java.nio.charset.StandardCharsets.UTF_16;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.PushbackInputStream;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.CharsetDecoder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Reads a text file that a person has saved: as UTF-8, or as its byte-order mark says. Anything else fails with an {@link IOException}
 * that names the file and says to save it as UTF-8. The JVM client's jar has this class too, so it uses the JDK only.
 */
public final class TextFile {

    private TextFile() {}

    /** The text without its byte-order mark. */
    public static String read(Path file) throws IOException {
        return decode(file.toString(), Files.readAllBytes(file));
    }

    /** As {@link #read}, for bytes that the caller has read from the named source. */
    public static String decode(String name, byte[] bytes) throws IOException {
        try {
            return checked(name, decoder(bytes).decode(ByteBuffer.wrap(bytes)).toString());
        } catch (CharacterCodingException malformed) {
            throw notText(name, malformed);
        }
    }

    /** The first line of the named stream. Does not wait for its end, since it may be a pipe that stays open. */
    public static Optional<String> firstLine(String name, InputStream stream) throws IOException {
        PushbackInputStream in = new PushbackInputStream(stream, 2);
        byte[] start = in.readNBytes(2);
        in.unread(start);
        try {
            String line = new BufferedReader(new InputStreamReader(in, decoder(start))).readLine();
            return line == null ? Optional.empty() : Optional.of(checked(name, line));
        } catch (CharacterCodingException malformed) {
            throw notText(name, malformed);
        }
    }

    private static CharsetDecoder decoder(byte[] bytes) {
        char mark = bytes.length < 2 ? 0 : ByteBuffer.wrap(bytes).getChar();
        return (mark == 0xFEFF || mark == 0xFFFE ? UTF_16 : UTF_8).newDecoder();
    }

    /** Refuses NUL, because UTF-16 without a mark is often valid UTF-8. */
    private static String checked(String name, String text) throws IOException {
        if (text.indexOf(0) >= 0) throw notText(name, null);
        return text.startsWith("\uFEFF") ? text.substring(1) : text;
    }

    private static IOException notText(String name, @Nullable Exception cause) {
        return new IOException(name + " is not UTF-8 text: save it as UTF-8", cause);
    }
}
