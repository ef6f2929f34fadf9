package akkord.protocol.search;

import com.google.protobuf.ByteString;
import org.jspecify.annotations.Nullable;

/** A record's key or value, in the forms in which texts are sought. Each form is made at most once, when it is first needed. */
final class SearchedField {

    private final @Nullable ByteString bytes;
    private final boolean ignoresCase;
    private @Nullable ByteString asWritten;
    private @Nullable ByteString asDecodedJson;
    private boolean isDecoded;

    /** @param bytes null for an absent key or value, which contains nothing */
    SearchedField(@Nullable ByteString bytes, boolean ignoresCase) {
        this.bytes = bytes;
        this.ignoresCase = ignoresCase;
    }

    /** @param text already folded, if case is ignored */
    boolean contains(SoughtText text) {
        if (bytes == null) return false;
        if (asWritten == null) asWritten = inSoughtCase(bytes);
        if (text.isIn(asWritten)) return true;
        if (!isDecoded) {
            ByteString decoded = JsonEscapes.decoded(bytes);
            asDecodedJson = decoded == null ? null : inSoughtCase(decoded);
            isDecoded = true;
        }
        return asDecodedJson != null && text.isIn(asDecodedJson);
    }

    private ByteString inSoughtCase(ByteString text) {
        return ignoresCase ? CaseFolding.fold(text) : text;
    }
}
