package akkord.protocol.services.payload;

import akkord.protocol.codec.RecordHeader;
import akkord.protocol.schemas.wire.Envelope;
import com.google.protobuf.ByteString;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A record's key or its value. */
enum RecordPart {
    KEY("key", Envelope.KEY_HEADER),
    VALUE("value", Envelope.VALUE_HEADER);

    private final String word;
    private final ByteString header;

    RecordPart(String word, String header) {
        this.word = word;
        this.header = ByteString.copyFromUtf8(header);
    }

    String word() {
        return word;
    }

    /** Null if neither the bytes nor the record's headers name a schema. */
    @Nullable
    Envelope envelope(ByteString bytes, List<RecordHeader> headers) {
        ByteString named = null;
        for (int i = 0; i < headers.size(); i++)
            if (headers.get(i).name().equals(header)) named = headers.get(i).value();
        return Envelope.of(bytes.asReadOnlyByteBuffer(), named == null ? null : named.asReadOnlyByteBuffer());
    }
}
