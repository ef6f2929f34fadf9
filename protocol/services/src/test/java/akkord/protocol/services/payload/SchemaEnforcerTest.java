package akkord.protocol.services.payload;

import static org.assertj.core.api.Assertions.assertThat;

import akkord.protocol.batch.RecordBatch;
import akkord.protocol.codec.BatchBuilder;
import akkord.protocol.codec.BatchCompression;
import akkord.protocol.config.SchemaValidation;
import akkord.protocol.domain.ErrorCode;
import akkord.protocol.memory.MemoryBudget;
import akkord.protocol.metrics.TopicTraffic;
import akkord.protocol.metrics.Traffic;
import akkord.protocol.partition.AppendResult.NotAppended;
import akkord.protocol.schema.ResolvedSchema;
import akkord.protocol.schema.SchemaError;
import akkord.protocol.schema.SchemaException;
import akkord.protocol.schema.SchemaLookup;
import akkord.protocol.schema.SchemaRegistry;
import akkord.protocol.schema.SchemaReply;
import akkord.protocol.schema.SchemaRequest;
import akkord.protocol.schema.SchemaType;
import akkord.protocol.schema.SubjectVersion;
import com.google.protobuf.ByteString;
import com.typesafe.config.ConfigFactory;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The checks run on the test's thread, and the test answers for the registry. Values are in hex. */
class SchemaEnforcerTest {

    private static final SchemaValidation CONTENT =
            SchemaValidation.of(Map.of("akkord.value.schema.validation", "content"));

    private final Map<Integer, CompletableFuture<Optional<ResolvedSchema>>> schemas = new HashMap<>();
    private final Traffic traffic = new Traffic();

    @Test
    void aCheckWaitsForTheRegistryWithoutAThreadAndContinuesWithItsRecord() {
        answer(1, "\"int\"");
        var result = validate("", batch("000000000102", "000000000201", "000000000102", "000000000202"));
        assertThat(result).isNotDone();

        answer(2, "\"boolean\"");

        assertThat(result.join().orElseThrow().records())
                .singleElement()
                .matches(fault -> fault.index() == 3 && fault.what().contains("a boolean is 2"));
        assertThat(traffic.of("t").get(TopicTraffic.Count.SCHEMA_REFUSALS)).isEqualTo(1);
    }

    @Test
    void aRegistryThatIsAwayGivesAnErrorThatProducersRetry() {
        var result = validate("", batch("000000000102"));

        schema(1).completeExceptionally(new SchemaException(SchemaError.UNAVAILABLE, "no answer"));

        assertThat(result.join().orElseThrow().why().code()).isEqualTo(ErrorCode.NOT_ENOUGH_REPLICAS);
        assertThat(traffic.of("t").get(TopicTraffic.Count.SCHEMA_REFUSALS)).isZero();
    }

    @Test
    void aRecordThatTheHeaderDoesNotCountIsNotOverlooked() {
        answer(1, "\"int\"");
        ByteBuffer batch = batch("000000000102", "ff");
        RecordBatch.setRecords(batch, 0, 0, batch.limit(), 1, 0);

        assertThat(validate("", batch).join().orElseThrow().why().message())
                .contains("more records than its header counts");
    }

    @Test
    void aDamagedBatchIsCorrupt() {
        ByteBuffer batch = batch("000000000102");
        batch.put(batch.limit() - 2, (byte) 9);

        assertThat(validate("", batch).join().orElseThrow().why().code()).isEqualTo(ErrorCode.CORRUPT_MESSAGE);
    }

    @Test
    void manyRecordsThatEachStayWithinTheirLimitsMeetThatOfTheBatch() {
        answer(1, "{\"type\":\"array\",\"items\":\"null\"}");
        ByteBuffer batch =
                batch(Stream.generate(() -> "0000000001fefe7000").limit(5000).toArray(String[]::new));

        assertThat(validate("akkord.payloads.time-max = 1 ms", batch)
                        .join()
                        .orElseThrow()
                        .why()
                        .message())
                .contains("akkord.payloads.time-max");
    }

    @Test
    void aSlowBatchTakesTurnsWithOthersAndItsTurnsAddUpToItsLimit() {
        answer(1, "{\"type\":\"array\",\"items\":\"null\"}");
        // Parses the schema, which would count in the first turn.
        assertThat(validate("", batch("000000000100")).join()).isEmpty();
        Queue<Runnable> waiting = new ArrayDeque<>();
        String settings = "akkord.payloads.time-max = 1 s";
        var slow = validate(
                settings,
                batch(Stream.generate(() -> "0000000001c09a0c00").limit(100_000).toArray(String[]::new)),
                waiting::add);
        var quick = validate(settings, batch("000000000100"), waiting::add);

        while (!quick.isDone()) waiting.remove().run();
        assertThat(slow).isNotDone();

        while (!slow.isDone()) waiting.remove().run();
        assertThat(slow.join().orElseThrow().why().message()).contains("akkord.payloads.time-max");
    }

    private CompletableFuture<Optional<NotAppended>> validate(String settings, ByteBuffer batch) {
        return validate(settings, batch, Runnable::run);
    }

    private CompletableFuture<Optional<NotAppended>> validate(String settings, ByteBuffer batch, Executor executor) {
        PayloadContext context = PayloadContext.of(
                new Registry(),
                executor,
                traffic,
                MemoryBudget.unlimited(),
                ConfigFactory.parseString(settings).withFallback(ConfigFactory.load()));
        return new SchemaEnforcer(context).validate("t", CONTENT, batch);
    }

    private static ByteBuffer batch(String... values) {
        BatchBuilder batch = new BatchBuilder(BatchCompression.NONE, 1024);
        for (String value : values) batch.add(0, null, ByteString.fromHex(value), List.of());
        return batch.build();
    }

    private CompletableFuture<Optional<ResolvedSchema>> schema(int id) {
        return schemas.computeIfAbsent(id, first -> new CompletableFuture<>());
    }

    private void answer(int id, String avro) {
        schema(id)
                .complete(Optional.of(
                        new ResolvedSchema(id, new UUID(0, id), SchemaType.AVRO, avro, List.of(), Map.of())));
    }

    private final class Registry implements SchemaRegistry, SchemaLookup {

        @Override
        public SchemaLookup lookup() {
            return this;
        }

        @Override
        public CompletableFuture<Optional<ResolvedSchema>> byId(int id) {
            return schema(id);
        }

        @Override
        public CompletableFuture<Boolean> contains(String subject, int id) {
            return CompletableFuture.completedFuture(subject.equals("t-value"));
        }

        @Override
        public CompletableFuture<Optional<ResolvedSchema>> byGuid(UUID guid) {
            return NONE.lookup().byGuid(guid);
        }

        @Override
        public CompletableFuture<List<SubjectVersion>> versions(String subject) {
            return NONE.lookup().versions(subject);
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
