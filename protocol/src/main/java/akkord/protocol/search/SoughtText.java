package akkord.protocol.search;

import com.google.protobuf.ByteString;
import java.util.Arrays;

/**
 * A byte string that is searched for in other bytes, without decoding, by Horspool's algorithm. A mismatch at its last
 * byte allows a skip, so long texts are found without reading every byte.
 */
final class SoughtText {

    private final ByteString text;
    private final int[] moves = new int[256];

    SoughtText(ByteString text) {
        this.text = text;
        int last = text.size() - 1;
        Arrays.fill(moves, text.size());
        for (int i = 0; i < last; i++) moves[text.byteAt(i) & 0xff] = last - i;
    }

    boolean isIn(ByteString bytes) {
        int last = text.size() - 1;
        if (last < 0) return true;
        byte lastByte = text.byteAt(last);
        int end = bytes.size();
        for (int at = last; at < end; ) {
            byte here = bytes.byteAt(at);
            if (here == lastByte && fits(bytes, at - last, last)) return true;
            at += moves[here & 0xff];
        }
        return false;
    }

    private boolean fits(ByteString bytes, int from, int length) {
        for (int i = 0; i < length; i++) if (bytes.byteAt(from + i) != text.byteAt(i)) return false;
        return true;
    }
}
