package akkord.sharding.cli.produce;

import akkord.protocol.grpc.v1.EncodePayloadsRequest;
import akkord.protocol.grpc.v1.EncodePayloadsResponse;
import akkord.protocol.grpc.v1.NewRecord;
import akkord.protocol.grpc.v1.PayloadsMethods;
import akkord.sharding.cli.CommandFailedException;
import akkord.sharding.client.AkkordClient;
import akkord.sharding.client.ServerRefusedException;
import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/** Passes records to a run. With schemas it gathers them first, and has the node encode their JSON. */
final class RecordEncoder {

    private static final int REQUEST_BYTES = 256 << 10;
    private static final int REQUEST_RECORDS_MAX = 4096;

    private final AkkordClient client;
    private final ProduceRun run;
    private final LongFunction<String> lineOf;
    private final @Nullable EncodePayloadsRequest keys;
    private final @Nullable EncodePayloadsRequest values;
    private final List<NewRecord> gathered = new ArrayList<>();
    private long gatheredBytes;
    private long passed;

    /** @param lineOf formats a record's origin, given its number (from 1) */
    RecordEncoder(AkkordClient client, ProduceRun run, SchemaOptions schemas, LongFunction<String> lineOf)
            throws InterruptedException {
        this.client = client;
        this.run = run;
        this.lineOf = lineOf;
        this.keys = withId(schemas.ofKeys());
        this.values = withId(schemas.ofValues());
    }

    /** Fixes the id, so that a version that is registered meanwhile does not change the schema of later lines. */
    private @Nullable EncodePayloadsRequest withId(@Nullable EncodePayloadsRequest request)
            throws InterruptedException {
        if (request == null) return null;
        try {
            EncodePayloadsResponse found = client.call(PayloadsMethods.ENCODE, request);
            if (!found.getError().isEmpty())
                throw run.endedBy("Schema " + found.getSchemaId() + ": " + found.getError() + ".");
            return request.toBuilder().setSchemaId(found.getSchemaId()).build();
        } catch (ServerRefusedException refused) {
            throw run.notBegun(refused);
        }
    }

    /** As {@link ProduceRun#add}. */
    boolean add(NewRecord record) throws InterruptedException {
        if (keys == null && values == null) return run.add(record);
        gathered.add(record);
        gatheredBytes += record.getSerializedSize();
        return (gatheredBytes < REQUEST_BYTES && gathered.size() < REQUEST_RECORDS_MAX) || passOn();
    }

    /** Encodes and sends what has been gathered. */
    void flush() {
        try {
            if (passOn()) run.flush();
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        }
    }

    /** As {@link ProduceRun#endedBy}, after the gathered records, which precede the error. */
    CommandFailedException endedBy(String why) throws InterruptedException {
        passOn();
        return run.endedBy(why);
    }

    /** @throws CommandFailedException after the records that precede the first one that does not match its schema */
    boolean passOn() throws InterruptedException {
        if (gathered.isEmpty()) return true;
        List<NewRecord> records = List.copyOf(gathered);
        gathered.clear();
        gatheredBytes = 0;
        Encoded encodedKeys = encode(
                "key",
                keys,
                records.stream()
                        .filter(NewRecord::hasKey)
                        .map(NewRecord::getKey)
                        .toList());
        Encoded encodedValues = encode(
                "value",
                values,
                records.stream()
                        .filter(NewRecord::hasValue)
                        .map(NewRecord::getValue)
                        .toList());
        for (NewRecord record : records) {
            NewRecord.Builder encoded = record.toBuilder();
            if (record.hasKey()) encoded.setKey(encodedKeys.next());
            if (record.hasValue()) encoded.setValue(encodedValues.next());
            if (!run.add(encoded.build())) return false;
            passed++;
        }
        return true;
    }

    private Encoded encode(String part, @Nullable EncodePayloadsRequest schema, List<ByteString> json)
            throws InterruptedException {
        if (schema == null || json.isEmpty()) return new Encoded(json, "");
        try {
            EncodePayloadsResponse response = client.call(
                    PayloadsMethods.ENCODE, schema.toBuilder().addAllJson(json).build());
            return new Encoded(
                    response.getPayloadsList(),
                    "has a " + part + " that does not match schema " + response.getSchemaId() + ": "
                            + response.getError() + ".");
        } catch (ServerRefusedException refused) {
            return new Encoded(List.of(), "cannot be encoded: " + refused.getMessage());
        }
    }

    /** The payloads up to the first that failed. */
    private final class Encoded {

        private final List<ByteString> payloads;
        private final String failure;
        private int taken;

        Encoded(List<ByteString> payloads, String failure) {
            this.payloads = payloads;
            this.failure = failure;
        }

        ByteString next() throws InterruptedException {
            if (taken == payloads.size()) throw run.endedBy(lineOf.apply(passed + 1) + " " + failure);
            return payloads.get(taken++);
        }
    }
}
