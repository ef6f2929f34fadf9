package akkord.protocol.config;

import static java.nio.charset.StandardCharsets.UTF_16BE;
import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.PushbackInputStream;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/**
 * Reads a text file that a person has saved, with whatever program: UTF-8 with or without a byte-order mark, UTF-16 with one, or
 * Windows-1252; and with LF, CRLF or CR as line ends. The JVM client's jar has this class too, so it uses the JDK only.
 */
public final class TextFile {

    private static final String BYTE_ORDER_MARK = "\uFEFF";

    private TextFile() {}

    /** Without the byte-order mark, and with LF as line end. */
    public static String read(Path file) throws IOException {
        return decode(Files.readAllBytes(file));
    }

    /** As {@link #read}. */
    public static String decode(byte[] bytes) {
        return withoutMark(characters(bytes)).replace("\r\n", "\n").replace('\r', '\n');
    }

    /** Of UTF-8 or UTF-16. Does not wait for the end of the stream, which may be a pipe that stays open. */
    public static Optional<String> firstLine(InputStream stream) throws IOException {
        PushbackInputStream in = new PushbackInputStream(stream);
        int first = in.read();
        if (first < 0) return Optional.empty();
        in.unread(first);
        Charset charset = first == 0xFF ? UTF_16LE : first == 0xFE ? UTF_16BE : UTF_8;
        return Optional.ofNullable(new BufferedReader(new InputStreamReader(in, charset)).readLine())
                .map(TextFile::withoutMark);
    }

    private static String characters(byte[] bytes) {
        if (startsWith(bytes, 0xFF, 0xFE)) return new String(bytes, UTF_16LE);
        if (startsWith(bytes, 0xFE, 0xFF)) return new String(bytes, UTF_16BE);
        try {
            return UTF_8.newDecoder().decode(ByteBuffer.wrap(bytes)).toString();
        } catch (CharacterCodingException notUtf8) {
            return new String(bytes, Charset.forName("windows-1252"));
        }
    }

    private static boolean startsWith(byte[] bytes, int first, int second) {
        return bytes.length >= 2 && (bytes[0] & 0xFF) == first && (bytes[1] & 0xFF) == second;
    }

    private static String withoutMark(String text) {
        return text.startsWith(BYTE_ORDER_MARK) ? text.substring(1) : text;
    }
}
