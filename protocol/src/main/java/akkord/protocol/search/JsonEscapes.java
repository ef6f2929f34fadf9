package akkord.protocol.search;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/** Decodes the escapes in JSON strings, so that a search finds the text that a reader of the JSON sees. Validates nothing. */
final class JsonEscapes {

    private static final String ESCAPE_LETTERS = "\"\\/bfnrt";
    private static final String ESCAPED = "\"\\/\b\f\n\r\t";

    /** A backslash, the letter u and four hex digits. */
    private static final int UNICODE_ESCAPE_BYTES = 6;

    private JsonEscapes() {}

    /** Null unless the bytes begin like a JSON object, array or string and contain a backslash. Invalid escapes stay as they are. */
    static @Nullable ByteString decoded(ByteString bytes) {
        if (!beginsLikeJson(bytes) || !hasBackslash(bytes)) return null;
        // An escape is longer than the UTF-8 that it stands for, so the array is rewritten in place.
        byte[] json = bytes.toByteArray();
        int length = 0;
        int at = 0;
        while (at < json.length) {
            int letter = json[at] == '\\' && at + 1 < json.length ? ESCAPE_LETTERS.indexOf(json[at + 1]) : -1;
            int codePoint = letter < 0 ? codePointAt(json, at) : -1;
            if (letter >= 0) {
                json[length++] = (byte) ESCAPED.charAt(letter);
                at += 2;
            } else if (codePoint >= 0) {
                for (byte utf8 : Character.toString(codePoint).getBytes(StandardCharsets.UTF_8)) json[length++] = utf8;
                at += UNICODE_ESCAPE_BYTES * Character.charCount(codePoint);
            } else json[length++] = json[at++];
        }
        return UnsafeByteOperations.unsafeWrap(json, 0, length);
    }

    private static boolean beginsLikeJson(ByteString bytes) {
        for (int at = 0; at < bytes.size(); at++) {
            byte first = bytes.byteAt(at);
            if (first != ' ' && first != '\t' && first != '\n' && first != '\r')
                return first == '{' || first == '[' || first == '"';
        }
        return false;
    }

    private static boolean hasBackslash(ByteString bytes) {
        int size = bytes.size();
        for (int at = 0; at < size; at++) if (bytes.byteAt(at) == '\\') return true;
        return false;
    }

    /** The code point of a Unicode escape or of a surrogate pair of them; -1 for anything else, also for a lone surrogate. */
    private static int codePointAt(byte[] json, int at) {
        int first = codeUnitAt(json, at);
        if (first < 0 || !Character.isSurrogate((char) first)) return first;
        int second = codeUnitAt(json, at + UNICODE_ESCAPE_BYTES);
        return second >= 0 && Character.isSurrogatePair((char) first, (char) second)
                ? Character.toCodePoint((char) first, (char) second)
                : -1;
    }

    private static int codeUnitAt(byte[] json, int at) {
        if (at + UNICODE_ESCAPE_BYTES > json.length || json[at] != '\\' || json[at + 1] != 'u') return -1;
        int unit = 0;
        for (int i = 2; i < UNICODE_ESCAPE_BYTES; i++) {
            int digit = Character.digit(json[at + i] & 0xff, 16);
            if (digit < 0) return -1;
            unit = unit * 16 + digit;
        }
        return unit;
    }
}
