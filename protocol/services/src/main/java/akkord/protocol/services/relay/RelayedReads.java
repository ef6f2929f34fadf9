package akkord.protocol.services.relay;

import akka.NotUsed;
import akka.actor.typed.ActorSystem;
import akka.stream.BoundedSourceQueue;
import akka.stream.javadsl.Flow;
import akka.stream.javadsl.Keep;
import akka.stream.javadsl.Sink;
import akka.stream.javadsl.Source;
import akkord.protocol.domain.ErrorCode;
import akkord.protocol.domain.RefusedException;
import akkord.protocol.grpc.v1.Fetch;
import akkord.protocol.grpc.v1.FetchRequest;
import akkord.protocol.grpc.v1.FetchResponse;
import akkord.protocol.grpc.v1.Query;
import akkord.protocol.grpc.v1.QueryRequest;
import akkord.protocol.grpc.v1.QueryResponse;
import akkord.protocol.grpc.v1.Relay;
import akkord.protocol.grpc.v1.RelayRequest;
import akkord.protocol.grpc.v1.RelayResponse;
import akkord.protocol.memory.MemoryAccount;
import akkord.protocol.memory.MemoryBudget;
import akkord.protocol.memory.core.Pool;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * The forwarding node's side: fetches and queries at one leader. It reserves memory for an announced response until that has arrived;
 * from then on the caller counts it. The reservation depends on no client, so two nodes that read from each other cannot deadlock.
 */
public final class RelayedReads implements Fetch, Query {

    private static final RelayRequest RESERVED =
            RelayRequest.newBuilder().setReserved(true).build();

    private static final Sink<FetchResponse, CompletionStage<Optional<FetchResponse>>> FIRST_WITHOUT_CANCEL =
            Flow.<FetchResponse>create()
                    .wireTapMat(Sink.headOption(), Keep.right())
                    .to(Sink.ignore());

    private final Relay leader;
    private final boolean isOwnRead;
    private final MemoryBudget memory;
    private final ActorSystem<?> system;

    /** @param isOwnRead whether this node fetches for itself, and not for a client */
    public RelayedReads(Relay leader, boolean isOwnRead, MemoryBudget memory, ActorSystem<?> system) {
        this.leader = leader;
        this.isOwnRead = isOwnRead;
        this.memory = memory;
        this.system = system;
    }

    /**
     * The caller ends its requests after the response, and then the leader ends the call. Any other end resets the HTTP/2 stream, and Akka
     * HTTP closes a connection that has more than 40 resets a second.
     */
    @Override
    public CompletionStage<FetchResponse> fetch(FetchRequest request) {
        return read(RelayRequest.newBuilder()
                        .setFetch(request)
                        .setOwnRead(isOwnRead)
                        .build())
                .map(RelayResponse::getFetched)
                .runWith(FIRST_WITHOUT_CANCEL, system)
                .thenApply(response -> response.orElseThrow(() -> new RefusedException(
                        ErrorCode.LEADER_NOT_AVAILABLE, "the leader ended the call without a response; retry")));
    }

    @Override
    public Source<FetchResponse, NotUsed> fetchStream(FetchRequest request) {
        return read(RelayRequest.newBuilder()
                        .setFetchStream(request)
                        .setOwnRead(isOwnRead)
                        .build())
                .map(RelayResponse::getFetched);
    }

    @Override
    public Source<QueryResponse, NotUsed> query(QueryRequest request) {
        return read(RelayRequest.newBuilder().setQuery(request).build()).map(RelayResponse::getFound);
    }

    private Source<RelayResponse, NotUsed> read(RelayRequest first) {
        return Source.lazySource(() -> new Call().responses(first))
                .mapMaterializedValue(ignored -> NotUsed.getInstance());
    }

    private final class Call {
        private final MemoryAccount account = memory.open(Pool.RELAYED);
        private final CompletableFuture<BoundedSourceQueue<RelayRequest>> requests = new CompletableFuture<>();

        Source<RelayResponse, ?> responses(RelayRequest first) {
            // One request is outstanding at a time: the leader answers each before the next is sent.
            Source<RelayRequest, NotUsed> sent = Source.<RelayRequest>queue(1).mapMaterializedValue(queue -> {
                requests.complete(queue);
                return NotUsed.getInstance();
            });
            send(first);
            return leader.read(sent)
                    .filter(response -> isContent(response, first.hasFetch()))
                    .watchTermination((ignored, ended) -> ended.whenComplete((done, failure) -> account.close()));
        }

        private boolean isContent(RelayResponse response, boolean isSingle) {
            if (response.hasAnnouncedBytes()) {
                account.reserve(response.getAnnouncedBytes()).thenRun(() -> send(RESERVED));
                return false;
            }
            account.set(0);
            if (isSingle) requests.thenAccept(BoundedSourceQueue::complete);
            return true;
        }

        private void send(RelayRequest request) {
            requests.thenAccept(queue -> queue.offer(request));
        }
    }
}
