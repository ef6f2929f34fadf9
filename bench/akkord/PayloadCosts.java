import static java.nio.charset.StandardCharsets.UTF_8;

import akkord.protocol.codec.BatchBuilder;
import akkord.protocol.codec.BatchCompression;
import akkord.protocol.config.SchemaValidation;
import akkord.protocol.memory.MemoryBudget;
import akkord.protocol.metrics.Traffic;
import akkord.protocol.schema.ResolvedSchema;
import akkord.protocol.schema.SchemaLookup;
import akkord.protocol.schema.SchemaRegistry;
import akkord.protocol.schema.SchemaReply;
import akkord.protocol.schema.SchemaRequest;
import akkord.protocol.schema.SchemaType;
import akkord.protocol.schema.SubjectVersion;
import akkord.protocol.schemas.JsonStyle;
import akkord.protocol.schemas.PayloadType;
import akkord.protocol.schemas.SchemaSource;
import akkord.protocol.schemas.wire.Envelope;
import akkord.protocol.services.payload.PayloadContext;
import akkord.protocol.services.payload.SchemaEnforcer;
import com.google.protobuf.ByteString;
import com.typesafe.config.ConfigFactory;
import java.lang.management.ManagementFactory;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;

/** Prints a line for each format: the CPU microseconds a record for checking a batch as the Kafka port does, and for decoding. */
public final class PayloadCosts {

    private static final int BATCH_RECORDS = 500;
    private static final int BATCHES = 200;
    private static final int TURNS = 15;

    private static final String ORDER = """
            {"id":%d,"customer":"customer-%d","email":"someone@shop.example","state":"PAID","total":129.95,"gift":false,\
            "lines":[{"item":"tea-250g","quantity":2},{"item":"kettle","quantity":1}]}""";

    private static final Map<SchemaType, String> SCHEMAS = Map.of(
            SchemaType.AVRO, """
            {"type":"record","name":"Order","fields":[{"name":"id","type":"long"},{"name":"customer","type":"string"},
             {"name":"email","type":["null","string"]},{"name":"state","type":{"type":"enum","name":"State","symbols":["NEW","PAID"]}},
             {"name":"total","type":"double"},{"name":"gift","type":"boolean"},{"name":"lines","type":{"type":"array","items":
              {"type":"record","name":"Line","fields":[{"name":"item","type":"string"},{"name":"quantity","type":"int"}]}}}]}""",
            SchemaType.PROTOBUF, """
            syntax = "proto3";
            message Order {
              int64 id = 1; string customer = 2; optional string email = 3; State state = 4; double total = 5; bool gift = 6;
              repeated Line lines = 7;
              enum State { NEW = 0; PAID = 1; }
              message Line { string item = 1; int32 quantity = 2; }
            }""",
            SchemaType.JSON, """
            {"type":"object","required":["id","customer"],"additionalProperties":false,"properties":{"id":{"type":"integer"},
             "customer":{"type":"string"},"email":{"type":["string","null"]},"state":{"enum":["NEW","PAID"]},"total":{"type":"number"},
             "gift":{"type":"boolean"},"lines":{"type":"array","items":{"type":"object","properties":{"item":{"type":"string"},
              "quantity":{"type":"integer","minimum":1}}}}}}""");

    public static void main(String[] arguments) {
        for (SchemaType format : SchemaType.values()) {
            ResolvedSchema schema = new ResolvedSchema(1, UUID.randomUUID(), format, SCHEMAS.get(format), List.of(), Map.of());
            PayloadContext context = PayloadContext.of(
                    new OneSchema(schema), Runnable::run, new Traffic(), MemoryBudget.unlimited(), ConfigFactory.load());
            PayloadType type = context.parser().parse(new SchemaSource(format, schema.text())).payloadType();
            BatchBuilder builder = new BatchBuilder(BatchCompression.NONE, 1 << 20);
            byte[][] payloads = new byte[BATCH_RECORDS][];
            for (int i = 0; i < BATCH_RECORDS; i++) {
                payloads[i] = type.fromJson(ORDER.formatted(1_000_000 + i, i).getBytes(UTF_8), JsonStyle.PLAIN);
                builder.add(0, null, ByteString.copyFrom(Envelope.wrap(1, type, payloads[i])), List.of());
            }
            ByteBuffer built = builder.build();
            ByteBuffer batch = ByteBuffer.allocateDirect(built.remaining()).put(built).flip();
            SchemaValidation content = SchemaValidation.of(Map.of("akkord.value.schema.validation", "content"));
            double check = microsPerRecord(() -> new SchemaEnforcer(context).validate("orders", content, batch).join()
                    .ifPresent(refusal -> {
                        throw new IllegalStateException(refusal.toString());
                    }));
            double decode = microsPerRecord(() -> {
                for (byte[] payload : payloads) type.toJson(ByteBuffer.wrap(payload), JsonStyle.PLAIN);
            });
            System.out.printf("%s %.2f %.2f %d%n", format, check, decode, payloads[0].length);
        }
    }

    /** The median of the later turns; the earlier ones warm up. */
    private static double microsPerRecord(Runnable oneBatch) {
        double[] micros = new double[TURNS];
        for (int turn = 0; turn < TURNS; turn++) {
            long before = ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime();
            for (int i = 0; i < BATCHES; i++) oneBatch.run();
            micros[turn] = (ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime() - before) / 1e3 / BATCHES / BATCH_RECORDS;
        }
        Arrays.sort(micros, TURNS - 5, TURNS);
        return micros[TURNS - 3];
    }

    /** A node's cache that holds the schema. */
    private record OneSchema(ResolvedSchema schema) implements SchemaRegistry, SchemaLookup {

        @Override
        public SchemaLookup lookup() {
            return this;
        }

        @Override
        public CompletableFuture<Optional<ResolvedSchema>> byId(int id) {
            return CompletableFuture.completedFuture(Optional.of(schema));
        }

        @Override
        public CompletableFuture<Optional<ResolvedSchema>> byGuid(UUID guid) {
            return byId(schema.id());
        }

        @Override
        public CompletableFuture<List<SubjectVersion>> versions(String subject) {
            return CompletableFuture.completedFuture(List.of(new SubjectVersion(subject, 1, schema.id(), false)));
        }

        @Override
        public CompletableFuture<Boolean> contains(String subject, int id) {
            return CompletableFuture.completedFuture(true);
        }

        @Override
        public <R extends SchemaReply> CompletableFuture<R> ask(SchemaRequest.For<R> request) {
            return NONE.ask(request);
        }

        @Override
        public CompletableFuture<Void> invalidate(List<String> subjects, List<Integer> ids) {
            return NONE.invalidate(subjects, ids);
        }
    }
}
