package akkord.protocol.services.relay;

import akka.NotUsed;
import akka.stream.FanInShape2;
import akka.stream.SourceShape;
import akka.stream.javadsl.GraphDSL;
import akka.stream.javadsl.Source;
import akkord.protocol.domain.ErrorCode;
import akkord.protocol.domain.RefusedException;
import akkord.protocol.grpc.v1.Fetch;
import akkord.protocol.grpc.v1.FetchRequest;
import akkord.protocol.grpc.v1.FetchResponse;
import akkord.protocol.grpc.v1.Query;
import akkord.protocol.grpc.v1.Relay;
import akkord.protocol.grpc.v1.RelayRequest;
import akkord.protocol.grpc.v1.RelayResponse;
import akkord.protocol.memory.MemoryAccount;
import akkord.protocol.memory.MemoryBudget;
import akkord.protocol.memory.core.Pool;
import akkord.protocol.services.fetch.FetchBytes;
import java.util.concurrent.CompletionStage;

/** The leader's side: runs another node's fetch or query. */
public final class RelayService implements Relay {

    private final Fetch fetch;
    private final Fetch ownFetch;
    private final Query query;
    private final MemoryBudget memory;

    /** @param ownFetch serves the fetches that the other node makes for itself */
    public RelayService(Fetch fetch, Fetch ownFetch, Query query, MemoryBudget memory) {
        this.fetch = fetch;
        this.ownFetch = ownFetch;
        this.query = query;
        this.memory = memory;
    }

    @Override
    public Source<RelayResponse, NotUsed> read(Source<RelayRequest, NotUsed> in) {
        return in.prefixAndTail(1)
                .flatMapConcat(call -> call.first().isEmpty()
                        ? Source.empty()
                        : announced(call.first().get(0), call.second()));
    }

    private Source<RelayResponse, NotUsed> responses(RelayRequest request) {
        Fetch reads = request.getOwnRead() ? ownFetch : fetch;
        return switch (request.getStepCase()) {
            case FETCH -> once(reads, request.getFetch(), pool(request)).map(RelayService::fetched);
            case FETCH_STREAM -> reads.fetchStream(request.getFetchStream()).map(RelayService::fetched);
            case QUERY ->
                query.query(request.getQuery())
                        .map(found -> RelayResponse.newBuilder().setFound(found).build());
            case RESERVED, STEP_NOT_SET ->
                throw new RefusedException(ErrorCode.INVALID_REQUEST, "the first request must be a fetch or a query");
        };
    }

    /** Counts the response until it has reached the stream, whose actor may have many others in its mailbox. */
    private Source<FetchResponse, NotUsed> once(Fetch reads, FetchRequest request, Pool pool) {
        MemoryAccount account = memory.open(pool);
        CompletionStage<FetchResponse> counted = reads.fetch(request).thenApply(response -> {
            account.set(FetchBytes.weight(response));
            return response;
        });
        return Source.completionStage(counted).watchTermination((ignored, ended) -> {
            ended.whenComplete((done, failure) -> account.close());
            return ignored;
        });
    }

    private static Pool pool(RelayRequest request) {
        return request.getOwnRead() ? Pool.OWN_READS : Pool.IN_FLIGHT;
    }

    private static RelayResponse fetched(FetchResponse response) {
        return RelayResponse.newBuilder().setFetched(response).build();
    }

    private Source<RelayResponse, NotUsed> announced(RelayRequest first, Source<RelayRequest, NotUsed> reservations) {
        Source<RelayResponse, NotUsed> responses = responses(first);
        return Source.fromGraph(GraphDSL.create(graph -> {
            FanInShape2<RelayResponse, RelayRequest, RelayResponse> stage =
                    graph.add(new Announcements(memory, pool(first), first.hasFetch()));
            graph.from(graph.add(responses)).toInlet(stage.in0());
            graph.from(graph.add(reservations)).toInlet(stage.in1());
            return SourceShape.of(stage.out());
        }));
    }
}
