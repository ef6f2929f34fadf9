package akkord.sharding.cli.consume;

import akkord.protocol.grpc.v1.DecodeRecordsRequest;
import akkord.protocol.grpc.v1.DecodedPayload;
import akkord.protocol.grpc.v1.DecodedRecord;
import akkord.protocol.grpc.v1.FetchedRecord;
import akkord.protocol.grpc.v1.Header;
import akkord.protocol.grpc.v1.PayloadsMethods;
import akkord.protocol.schemas.wire.Envelope;
import akkord.sharding.client.AkkordClient;
import akkord.sharding.client.ServerRefusedException;
import com.google.protobuf.ByteString;
import io.grpc.Status;
import java.io.PrintWriter;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Has the node decode the keys and values that name a schema. Other records cost no request. If the node refuses, records are printed
 * as they are stored.
 */
public final class RecordDecoder {

    private static final int REQUEST_BYTES = 256 << 10;
    private static final int REQUEST_RECORDS_MAX = 4096;

    /** A node takes no larger request, unless its {@code akkord.grpc.max-message-size} is raised. */
    private static final int RECORD_BYTES_MAX = 7 << 20;

    /** How long no request is sent after a refusal that may pass, such as an unavailable registry. */
    private static final long PAUSE_NANOS = TimeUnit.SECONDS.toNanos(10);

    private final PrintWriter err;
    private final boolean decodesKeys;
    private final boolean decodesValues;
    private @Nullable AkkordClient client;
    private boolean isOff;
    private long pausedUntilNanos = System.nanoTime();
    private boolean hasWarned;

    /** @param format only the parts that it prints are decoded */
    public RecordDecoder(RecordFormat format, boolean isRaw, PrintWriter err) {
        this.decodesKeys = format.printsKeys();
        this.decodesValues = format.printsValues();
        this.isOff = isRaw;
        this.err = err;
    }

    /** Call it for each new connection. */
    public void use(AkkordClient connected) {
        client = connected;
        pausedUntilNanos = System.nanoTime();
    }

    public Cursor over(String topic, List<FetchedRecord> records) {
        return new Cursor(topic, records);
    }

    /** Decodes the records of one response, many in a request, as they are asked for in ascending order. */
    public final class Cursor {

        private final String topic;
        private final List<FetchedRecord> records;
        private List<DecodedRecord> decoded = List.of();
        private int first;

        private Cursor(String topic, List<FetchedRecord> records) {
            this.topic = topic;
            this.records = records;
        }

        public DecodedRecord at(int index) {
            if (isOff) return DecodedRecord.getDefaultInstance();
            if (index >= first + decoded.size()) {
                if (!mayHaveSchema(records.get(index)) || System.nanoTime() - pausedUntilNanos < 0)
                    return DecodedRecord.getDefaultInstance();
                first = index;
                decoded = decode(topic, records.subList(index, records.size()));
            }
            DecodedRecord record = decoded.get(index - first);
            warnOfError("key", record.getKey(), records.get(index));
            warnOfError("value", record.getValue(), records.get(index));
            return record;
        }
    }

    private boolean mayHaveSchema(FetchedRecord record) {
        boolean isNamed =
                (decodesKeys && beginsLikeId(record.getKey())) || (decodesValues && beginsLikeId(record.getValue()));
        for (int i = 0; i < record.getHeadersCount() && !isNamed; i++) isNamed = namesSchema(record.getHeaders(i));
        return isNamed && record.getSerializedSize() <= RECORD_BYTES_MAX;
    }

    private static boolean beginsLikeId(ByteString bytes) {
        return bytes.size() > Integer.BYTES && (bytes.byteAt(0) == 0 || bytes.byteAt(0) == 1);
    }

    private static boolean namesSchema(Header header) {
        return header.getName().equals(Envelope.KEY_HEADER) || header.getName().equals(Envelope.VALUE_HEADER);
    }

    /** The first of the records, at least one. */
    private List<DecodedRecord> decode(String topic, List<FetchedRecord> records) {
        DecodeRecordsRequest.Builder request = DecodeRecordsRequest.newBuilder().setTopic(topic);
        long bytes = 0;
        for (FetchedRecord record : records.subList(0, Math.min(records.size(), REQUEST_RECORDS_MAX))) {
            FetchedRecord wanted = mayHaveSchema(record) ? wantedParts(record) : FetchedRecord.getDefaultInstance();
            bytes += wanted.getSerializedSize();
            if (bytes > REQUEST_BYTES && request.getRecordsCount() > 0) break;
            request.addRecords(wanted);
        }
        try {
            if (client == null) throw new IllegalStateException("the decoder has no connection");
            return client.call(PayloadsMethods.DECODE, request.build()).getRecordsList();
        } catch (ServerRefusedException refused) {
            // The caller reconnects, and reads these records again.
            if (refused.isConnectionFailure()) throw refused;
            warn("records that may have a schema are printed as they are stored: " + refused.getMessage());
            isOff = refused.code() == Status.Code.PERMISSION_DENIED;
            pausedUntilNanos = System.nanoTime() + PAUSE_NANOS;
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted while records were decoded", interrupted);
        }
        return List.of(DecodedRecord.getDefaultInstance());
    }

    private FetchedRecord wantedParts(FetchedRecord record) {
        FetchedRecord.Builder wanted = FetchedRecord.newBuilder();
        if (decodesKeys && record.hasKey()) wanted.setKey(record.getKey());
        if (decodesValues && record.hasValue()) wanted.setValue(record.getValue());
        for (Header header : record.getHeadersList()) if (namesSchema(header)) wanted.addHeaders(header);
        return wanted.build();
    }

    private void warnOfError(String part, DecodedPayload payload, FetchedRecord record) {
        if (payload.hasError())
            warn("the " + part + " at offset " + record.getOffset() + " cannot be decoded with schema "
                    + payload.getSchemaId() + ", so it and others like it are printed as they are stored: "
                    + payload.getError());
    }

    private void warn(String message) {
        if (hasWarned) return;
        hasWarned = true;
        err.println("akkord: " + message);
        err.flush();
    }
}
