package akkord.protocol.services.payload;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static org.assertj.core.api.Assertions.assertThat;

import akkord.protocol.grpc.v1.DecodeRecordsRequest;
import akkord.protocol.grpc.v1.DecodeRecordsResponse;
import akkord.protocol.grpc.v1.DecodedRecord;
import akkord.protocol.grpc.v1.EncodePayloadsRequest;
import akkord.protocol.grpc.v1.FetchedRecord;
import akkord.protocol.memory.MemoryAccount;
import akkord.protocol.memory.MemoryBudget;
import akkord.protocol.memory.core.MemoryLimits;
import akkord.protocol.memory.core.Pool;
import akkord.protocol.metrics.Traffic;
import akkord.protocol.schema.ResolvedSchema;
import akkord.protocol.schema.SchemaError;
import akkord.protocol.schema.SchemaException;
import akkord.protocol.schema.SchemaLookup;
import akkord.protocol.schema.SchemaRegistry;
import akkord.protocol.schema.SchemaReply;
import akkord.protocol.schema.SchemaRequest;
import akkord.protocol.schema.SchemaType;
import akkord.protocol.schema.SubjectVersion;
import akkord.protocol.schema.VersionFilter;
import com.google.protobuf.ByteString;
import com.typesafe.config.ConfigFactory;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** The test answers for the registry; an id that it has not registered gets no answer. Keys and values are in hex. */
@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class DecodingTest {

    private final Map<Integer, CompletableFuture<Optional<ResolvedSchema>>> schemas = new HashMap<>();
    private final List<SubjectVersion> versions = new ArrayList<>();
    private final MemoryBudget memory =
            new MemoryBudget(new MemoryLimits(64 << 20, 1, 1, 1), Runnable::run, System::nanoTime);
    private final PayloadContext context =
            PayloadContext.of(new Registry(), Runnable::run, new Traffic(), memory, ConfigFactory.load());

    @Test
    void aSearchContinuesWithoutTheRegistryAndStillUsesCachedSchemas() {
        register("t-value", 1, "\"int\"");
        failLookupOf(2);
        SearchDecoder search = search();

        assertThat(search.ofKey(ByteString.fromHex("0000000002000000"), List.of()))
                .isNull();
        assertThat(search.ofValue(ByteString.fromHex("000000000102"), List.of()))
                .isEqualTo(ByteString.copyFromUtf8("1"));
        assertThat(search.notDecodedReason()).isEqualTo("no majority");
    }

    @Test
    void afterAFailedLookupOtherSearchesDoNotWaitForTheRegistrysTimeout() {
        failLookupOf(2);
        search().ofKey(ByteString.fromHex("0000000002000000"), List.of());
        SearchDecoder next = search();

        assertThat(next.ofKey(ByteString.fromHex("0000000003000000"), List.of()))
                .isNull();
        assertThat(next.notDecodedReason()).contains("does not answer");
    }

    @ParameterizedTest
    @EnumSource(names = {"PAYLOAD_TREES", "PAYLOAD_JSON"})
    void theWorkOnALargePayloadWaitsForTheMemoryBudget(Pool pool) throws Exception {
        register("t-value", 1, "\"string\"");
        PayloadsService service = new PayloadsService(() -> context);
        MemoryAccount other = memory.open(pool);
        other.add(memory.limits().max(pool));

        FutureTask<DecodeRecordsResponse> roundTrip = new FutureTask<>(() -> {
            ByteString json = ByteString.copyFromUtf8('"' + "x".repeat(500_000) + '"');
            ByteString value = service.encode(EncodePayloadsRequest.newBuilder()
                            .setSchemaId(1)
                            .addJson(json)
                            .build())
                    .toCompletableFuture()
                    .join()
                    .getPayloads(0);
            return service.decode(DecodeRecordsRequest.newBuilder()
                            .addRecords(FetchedRecord.newBuilder().setValue(value))
                            .build())
                    .toCompletableFuture()
                    .join();
        });
        new Thread(roundTrip).start();
        while (!roundTrip.isDone() && memory.usage().stream().noneMatch(usage -> usage.waiting() > 0)) Thread.yield();
        boolean hasWaited = !roundTrip.isDone();
        other.close();

        assertThat(roundTrip.get().getRecords(0).getValue().getJson()).hasSize(500_002);
        assertThat(hasWaited).isTrue();
        assertThat(Pool.values()).allMatch(each -> memory.held(each) == 0);
    }

    @ParameterizedTest
    @CsvSource({
        "t-value,     t,  0000000001046162,   json",
        "t-string,    t,  0000000001046162,   json",
        "t-key,       t,  0000000001046162,   none",
        "other-value, t,  0000000001046162,   none",
        "other-value, '', 0000000001046162,   json",
        "other-value, t,  000000000106616263, json",
        "other-value, t,  000000000104616263, none",
        "t-value,     t,  000000000104616263, error"
    })
    void anIdOfAnotherSubjectCountsOnlyIfTheValueMatchesAndIsNoNumber(
            String subject, String topic, String value, String expected) {
        register(subject, 1, "\"string\"");

        DecodedRecord decoded = new PayloadsService(() -> context)
                .decode(DecodeRecordsRequest.newBuilder()
                        .setTopic(topic)
                        .addRecords(FetchedRecord.newBuilder().setValue(ByteString.fromHex(value)))
                        .build())
                .toCompletableFuture()
                .join()
                .getRecords(0);

        assertThat(decoded.hasValue() ? decoded.getValue().getResultCase().name() : "none")
                .isEqualToIgnoringCase(expected);
    }

    private SearchDecoder search() {
        SearchDecoder search = new SearchDecoder(context, "t");
        search.beginStep();
        return search;
    }

    private void failLookupOf(int id) {
        schemas.put(id, CompletableFuture.failedFuture(new SchemaException(SchemaError.UNAVAILABLE, "no majority")));
    }

    private void register(String subject, int id, String avro) {
        versions.add(new SubjectVersion(subject, 1, id, false));
        schemas.put(
                id,
                completedFuture(Optional.of(
                        new ResolvedSchema(id, new UUID(0, id), SchemaType.AVRO, avro, List.of(), Map.of()))));
    }

    private final class Registry implements SchemaRegistry, SchemaLookup {

        @Override
        public SchemaLookup lookup() {
            return this;
        }

        @Override
        public CompletableFuture<Optional<ResolvedSchema>> byId(int id) {
            return schemas.getOrDefault(id, new CompletableFuture<>());
        }

        @Override
        public CompletableFuture<Optional<ResolvedSchema>> byGuid(UUID guid) {
            return byId((int) guid.getLeastSignificantBits());
        }

        @Override
        public CompletableFuture<Boolean> contains(String subject, int id) {
            return completedFuture(versions.contains(new SubjectVersion(subject, 1, id, false)));
        }

        @Override
        public CompletableFuture<List<SubjectVersion>> versions(String subject) {
            return NONE.lookup().versions(subject);
        }

        @Override
        public CompletableFuture<List<SubjectVersion>> versions(VersionFilter filter) {
            return completedFuture(versions.stream()
                    .filter(version -> filter.equals(VersionFilter.ofId(version.id())))
                    .toList());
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
