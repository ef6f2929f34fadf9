package akkord.protocol.services.payload;

import akkord.protocol.codec.RecordHeader;
import akkord.protocol.domain.ErrorCode;
import akkord.protocol.grpc.v1.DecodedPayload;
import akkord.protocol.schemas.JsonStyle;
import akkord.protocol.search.DecodedForms;
import akkord.protocol.time.Stages;
import com.google.protobuf.ByteString;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletionException;
import org.jspecify.annotations.Nullable;

/**
 * Decodes for the search of one partition, on the query's thread. After a failed lookup for a key, the remaining keys are searched only
 * as they are stored; the same holds for values.
 */
public final class SearchDecoder implements DecodedForms {

    private final SchemaSession session;
    private final PartDecoder keys;
    private final PartDecoder values;
    private final Set<PartDecoder> stopped = new HashSet<>();
    private String notDecodedReason = "";

    public SearchDecoder(PayloadContext context, String topic) {
        session = SchemaSession.forDecoding(context);
        keys = new PartDecoder(session, topic, RecordPart.KEY, JsonStyle.PLAIN, context.unknownIdsMax());
        values = new PartDecoder(session, topic, RecordPart.VALUE, JsonStyle.PLAIN, context.unknownIdsMax());
    }

    /** The limit of time applies to each step of a search. */
    public void beginStep() {
        session.restartClock();
    }

    /** Why some records were not decoded; empty unless a lookup in the registry has failed. */
    public String notDecodedReason() {
        return notDecodedReason;
    }

    @Override
    public @Nullable ByteString ofKey(ByteString key, List<RecordHeader> headers) {
        return json(keys, key, headers);
    }

    @Override
    public @Nullable ByteString ofValue(ByteString value, List<RecordHeader> headers) {
        return json(values, value, headers);
    }

    private @Nullable ByteString json(PartDecoder decoder, ByteString bytes, List<RecordHeader> headers) {
        if (stopped.contains(decoder)) return null;
        try {
            DecodedPayload decoded = session.await(() -> decoder.decode(bytes, headers));
            if (decoded == null) return null;
            session.requireTime(ErrorCode.POLICY_VIOLATION, "decoding the records of one step");
            return decoded.hasJson() ? decoded.getJsonBytes() : null;
        } catch (CompletionException away) {
            stopped.add(decoder);
            notDecodedReason = String.valueOf(Stages.cause(away).getMessage());
            return null;
        }
    }
}
