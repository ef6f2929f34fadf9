package akkord.protocol.search;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/**
 * Maps each UTF-8 letter to one case, as {@link String#equalsIgnoreCase} compares them. Bytes that are not UTF-8 stay as they are, so
 * that text inside Avro or Protobuf is found, too.
 */
final class CaseFolding {

    private CaseFolding() {}

    static ByteString fold(ByteString bytes) {
        int size = bytes.size();
        byte[] folded = new byte[size];
        int length = 0;
        int at = 0;
        while (at < size) {
            byte lead = bytes.byteAt(at);
            int codePoint = lead < 0 ? codePointAt(bytes, at) : -1;
            if (codePoint < 0) {
                folded[length++] = lead >= 'A' && lead <= 'Z' ? (byte) (lead + ('a' - 'A')) : lead;
                at++;
                continue;
            }
            at += sequenceBytes(lead);
            byte[] utf8 = Character.toString(Character.toLowerCase(Character.toUpperCase(codePoint)))
                    .getBytes(StandardCharsets.UTF_8);
            // A few letters take one byte more in lower case.
            if (length + utf8.length + (size - at) > folded.length) folded = Arrays.copyOf(folded, size + size / 2 + 1);
            System.arraycopy(utf8, 0, folded, length, utf8.length);
            length += utf8.length;
        }
        return UnsafeByteOperations.unsafeWrap(folded, 0, length);
    }

    /** The length of the UTF-8 sequence that begins with {@code lead}: the number of its leading one bits. */
    private static int sequenceBytes(byte lead) {
        return Integer.numberOfLeadingZeros(~lead << 24);
    }

    /** The code point of the UTF-8 sequence of two to four bytes at {@code at}; -1 if there is none. */
    private static int codePointAt(ByteString bytes, int at) {
        int length = sequenceBytes(bytes.byteAt(at));
        if (length < 2 || length > 4 || at + length > bytes.size()) return -1;
        if (!bytes.substring(at, at + length).isValidUtf8()) return -1;
        int codePoint = bytes.byteAt(at) & (0x7f >> length);
        for (int i = 1; i < length; i++) codePoint = (codePoint << 6) | (bytes.byteAt(at + i) & 0x3f);
        return codePoint;
    }
}
