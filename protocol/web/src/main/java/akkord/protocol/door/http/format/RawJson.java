package akkord.protocol.door.http.format;

import static java.nio.charset.StandardCharsets.UTF_8;

import akkord.protocol.config.TextFile;
import akkord.protocol.door.http.HttpError;
import akkord.protocol.door.http.Json;
import com.fasterxml.jackson.core.JsonParser;
import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import java.io.IOException;
import java.util.Optional;

/** JSON as its author wrote it but for white space: no number is rounded, no field moved, no character escaped anew. */
final class RawJson {

    private RawJson() {}

    /** The body in UTF-8 without a byte-order mark. JSON begins with ASCII, so only a body that does not is decoded. */
    static byte[] withoutMark(byte[] body) {
        if (body.length == 0 || body[0] >= 0) return body;
        try {
            return TextFile.decode("the body", body).getBytes(UTF_8);
        } catch (IOException notText) {
            throw new HttpError(400, "the body is not UTF-8");
        }
    }

    /** The value at whose first token the parser of {@code text} stands; afterwards it stands at the last one. */
    static ByteString value(JsonParser in, byte[] text) throws IOException {
        int from = (int) in.currentTokenLocation().getByteOffset();
        in.skipChildren().finishToken();
        return compact(text, from, (int) in.currentLocation().getByteOffset());
    }

    /** In one line; empty if the bytes are not JSON. */
    static Optional<String> of(ByteString bytes) {
        byte[] text = bytes.toByteArray();
        try {
            Json.read(text, JsonParser::skipChildren);
            return Optional.of(compact(text, 0, text.length).toStringUtf8());
        } catch (HttpError notJson) {
            return Optional.empty();
        }
    }

    private static ByteString compact(byte[] text, int from, int to) {
        byte[] kept = new byte[to - from];
        int length = 0;
        boolean isInString = false;
        boolean isEscaped = false;
        for (int i = from; i < to; i++) {
            byte next = text[i];
            if (next == '"' && !isEscaped) isInString = !isInString;
            isEscaped = next == '\\' && !isEscaped;
            if (isInString || next > ' ') kept[length++] = next;
        }
        ByteString compact = UnsafeByteOperations.unsafeWrap(kept, 0, length);
        if (!compact.isValidUtf8()) throw new HttpError(400, "the body is not UTF-8");
        return compact;
    }
}
