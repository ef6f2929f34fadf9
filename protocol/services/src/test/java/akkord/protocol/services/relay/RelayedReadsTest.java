package akkord.protocol.services.relay;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import akka.NotUsed;
import akka.actor.testkit.typed.javadsl.ActorTestKit;
import akka.stream.javadsl.Sink;
import akka.stream.javadsl.Source;
import akkord.protocol.grpc.v1.Fetch;
import akkord.protocol.grpc.v1.FetchRequest;
import akkord.protocol.grpc.v1.FetchResponse;
import akkord.protocol.grpc.v1.QueryRequest;
import akkord.protocol.grpc.v1.QueryResponse;
import akkord.protocol.grpc.v1.Relay;
import akkord.protocol.grpc.v1.RelayResponse;
import akkord.protocol.memory.MemoryAccount;
import akkord.protocol.memory.MemoryBudget;
import akkord.protocol.memory.core.Pool;
import com.google.protobuf.ByteString;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Both sides of the relay, connected directly, each with a budget of its own. */
class RelayedReadsTest {

    private static final int PATIENCE_SECONDS = 60;
    private static final int LARGE_BYTES = 1 << 20;
    private static final int OWN_BYTES = 7;
    private static final FetchRequest REQUEST = FetchRequest.getDefaultInstance();
    private static final ActorTestKit KIT = ActorTestKit.create();

    private final MemoryBudget leader = MemoryBudget.unlimited();
    private final MemoryBudget forwarder = MemoryBudget.unlimited();
    private final List<RelayResponse> sent = new CopyOnWriteArrayList<>();

    @AfterAll
    static void stop() {
        KIT.shutdownTestKit();
    }

    @Test
    void theLeaderHoldsALargeResponseUntilTheForwardingNodeHasMemoryForIt() throws Exception {
        MemoryAccount others = forwarder.open(Pool.RELAYED);
        others.set(forwarder.limits().max(Pool.RELAYED));

        CompletionStage<FetchResponse> response =
                reads(List.of(fetched(LARGE_BYTES))).fetch(REQUEST);

        eventually(() -> assertThat(forwarder.usage()).anyMatch(pool -> pool.waiting() == 1));
        assertThat(sent).singleElement().matches(only -> only.getAnnouncedBytes() > 2L * LARGE_BYTES);
        assertThat(leader.held(Pool.IN_FLIGHT)).isGreaterThan(LARGE_BYTES);
        others.close();
        assertThat(await(response)).isEqualTo(fetched(LARGE_BYTES));
        assertNothingIsHeld();
    }

    @Test
    void aResponseCountsAtTheLeaderBeforeItsStreamHasTakenIt() throws Exception {
        CompletableFuture<FetchResponse> read = new CompletableFuture<>();
        MemoryAccount others = forwarder.open(Pool.RELAYED);
        others.set(forwarder.limits().max(Pool.RELAYED));
        CompletionStage<FetchResponse> response =
                over(service(serving(() -> read, List.of()))).fetch(REQUEST);
        eventually(() -> assertThat(read.getNumberOfDependents()).isPositive());

        read.complete(fetched(LARGE_BYTES));

        assertThat(leader.held(Pool.IN_FLIGHT)).isGreaterThan(LARGE_BYTES);
        others.close();
        assertThat(await(response)).isEqualTo(fetched(LARGE_BYTES));
        assertNothingIsHeld();
    }

    /** Otherwise gRPC resets the stream, and Akka HTTP closes the connection after 400 fetches. */
    @ParameterizedTest
    @ValueSource(ints = {1, LARGE_BYTES})
    void aFetchIsEndedByBothSidesAndCancelledByNeither(int bytes) throws Exception {
        Relay service = service(serving(List.of(fetched(bytes))));
        List<String> ends = new CopyOnWriteArrayList<>();
        Relay watched = requests -> noteEnd(service.read(noteEnd(requests, "requests", ends)), "responses", ends);

        assertThat(await(over(watched).fetch(REQUEST))).isEqualTo(fetched(bytes));

        eventually(() -> assertThat(ends).containsExactly("requests", "responses"));
        assertNothingIsHeld();
    }

    @Test
    void aNodesOwnFetchesDoNotGoThroughThoseOfTheLeadersClients() throws Exception {
        Fetch waitingForMemory = serving(CompletableFuture::new, List.of());
        RelayedReads own = new RelayedReads(service(waitingForMemory), true, forwarder, KIT.system());

        assertThat(await(own.fetch(REQUEST))).isEqualTo(fetched(OWN_BYTES));
        assertThat(await(own.fetchStream(REQUEST).runWith(Sink.seq(), KIT.system())))
                .containsExactly(fetched(OWN_BYTES));
    }

    @Test
    void aFetchFailsWithTheLeadersError() {
        RuntimeException error = new IllegalStateException("no such partition");
        Fetch failing = serving(() -> CompletableFuture.failedFuture(error), List.of());

        assertThatThrownBy(() -> await(over(service(failing)).fetch(REQUEST))).hasRootCause(error);
    }

    @Test
    void aStreamKeepsItsOrderAndItsLastResponse() throws Exception {
        List<FetchResponse> responses =
                List.of(fetched(1), fetched(LARGE_BYTES), fetched(LARGE_BYTES + 1), fetched(2), fetched(LARGE_BYTES));

        assertThat(await(reads(responses).fetchStream(REQUEST).runWith(Sink.seq(), KIT.system())))
                .isEqualTo(responses);
        assertThat(sent).filteredOn(RelayResponse::hasAnnouncedBytes).hasSize(3);
        assertNothingIsHeld();
    }

    @Test
    void manySmallResponsesAreAnnouncedTooSoThatAStalledStreamBuffersLittle() throws Exception {
        List<FetchResponse> responses = Collections.nCopies(100, fetched(10_000));

        await(reads(responses).fetchStream(REQUEST).runWith(Sink.ignore(), KIT.system()));

        assertThat(sent).filteredOn(RelayResponse::hasAnnouncedBytes).hasSize(25);
    }

    @Test
    void aQueryIsAnnouncedLikeAFetch() throws Exception {
        QueryResponse.Builder found = QueryResponse.newBuilder();
        found.addRecordsBuilder().getRecordBuilder().setValue(ByteString.copyFrom(new byte[LARGE_BYTES]));
        RelayedReads reads = over(new RelayService(
                serving(List.of()), serving(List.of()), request -> Source.single(found.build()), leader));

        assertThat(await(reads.query(QueryRequest.getDefaultInstance()).runWith(Sink.seq(), KIT.system())))
                .containsExactly(found.build());
        assertThat(sent.get(0).getAnnouncedBytes()).isGreaterThan(2L * LARGE_BYTES);
    }

    /** Notes a completion, but no cancellation. */
    private static <T> Source<T, NotUsed> noteEnd(Source<T, NotUsed> source, String name, List<String> ends) {
        return source.concatLazy(Source.lazySource(() -> {
            ends.add(name);
            return Source.<T>empty();
        }));
    }

    private RelayedReads reads(List<FetchResponse> responses) {
        return over(service(serving(responses)));
    }

    private Relay service(Fetch forClients) {
        return new RelayService(forClients, serving(List.of(fetched(OWN_BYTES))), request -> Source.empty(), leader);
    }

    private RelayedReads over(Relay service) {
        Relay watched = requests -> service.read(requests).map(response -> {
            sent.add(response);
            return response;
        });
        return new RelayedReads(watched, false, forwarder, KIT.system());
    }

    private static Fetch serving(List<FetchResponse> responses) {
        return serving(() -> CompletableFuture.completedFuture(responses.get(0)), responses);
    }

    private static Fetch serving(Supplier<CompletionStage<FetchResponse>> once, List<FetchResponse> responses) {
        return new Fetch() {
            @Override
            public CompletionStage<FetchResponse> fetch(FetchRequest request) {
                return once.get();
            }

            @Override
            public Source<FetchResponse, NotUsed> fetchStream(FetchRequest request) {
                return Source.from(responses);
            }
        };
    }

    private static FetchResponse fetched(int valueBytes) {
        FetchResponse.Builder response = FetchResponse.newBuilder();
        response.addPartitionsBuilder().addRecordsBuilder().setValue(ByteString.copyFrom(new byte[valueBytes]));
        return response.build();
    }

    private void assertNothingIsHeld() {
        eventually(() -> assertThat(leader.held(Pool.IN_FLIGHT) + forwarder.held(Pool.RELAYED))
                .isZero());
    }

    private static void eventually(Runnable assertion) {
        KIT.createTestProbe().awaitAssert(Duration.ofSeconds(PATIENCE_SECONDS), () -> {
            assertion.run();
            return null;
        });
    }

    private static <T> T await(CompletionStage<T> result) throws Exception {
        return result.toCompletableFuture().get(PATIENCE_SECONDS, TimeUnit.SECONDS);
    }
}
