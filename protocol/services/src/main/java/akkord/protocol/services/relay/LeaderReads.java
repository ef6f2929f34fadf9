package akkord.protocol.services.relay;

import akka.NotUsed;
import akka.stream.javadsl.Source;
import akkord.protocol.call.CallKind;
import akkord.protocol.grpc.v1.Fetch;
import akkord.protocol.grpc.v1.FetchClient;
import akkord.protocol.grpc.v1.FetchRequest;
import akkord.protocol.grpc.v1.FetchResponse;
import akkord.protocol.grpc.v1.PartitionFetch;
import akkord.protocol.grpc.v1.Query;
import akkord.protocol.grpc.v1.QueryClient;
import akkord.protocol.grpc.v1.RelayClient;
import akkord.protocol.memory.NodeMemory;
import akkord.protocol.metadata.Feature;
import akkord.protocol.metadata.MetadataCache;
import akkord.protocol.metadata.NodeImage;
import akkord.protocol.services.access.PeerClients;
import akkord.protocol.services.access.PeerPorts;
import akkord.protocol.services.access.ShortCalls;
import akkord.protocol.services.fetch.RemoteFetch;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/** The reading services of other nodes: relayed once all nodes have the service {@code Relay}, and called directly until then. */
public final class LeaderReads {

    /** The flow-control window for each partition that an older node searches. It is small because there may be many. */
    private static final int QUERY_WINDOW_BYTES = 64 << 10;

    private final PeerPorts ports;
    private final MetadataCache metadata;
    private final PeerClients<RelayClient> relays;
    private final PeerClients<FetchClient> fetches;
    private final PeerClients<QueryClient> queries;
    private final ShortCalls<FetchRequest, FetchResponse> ends;

    public LeaderReads(PeerPorts ports, MetadataCache metadata) {
        this.ports = ports;
        this.metadata = metadata;
        ends = new ShortCalls<>(
                ports.system(),
                () -> metadata.image().featureLevel(),
                CallKind.LOG_ENDS,
                FetchRequest.parser(),
                FetchResponse.parser());
        // No size limits: the leader limits its responses, as for its own clients.
        relays = new PeerClients<>(
                ports, RelayClient::create, channel -> channel.maxInboundMessageSize(Integer.MAX_VALUE));
        fetches = new PeerClients<>(
                ports, FetchClient::create, channel -> channel.maxInboundMessageSize(Integer.MAX_VALUE));
        queries = new PeerClients<>(
                ports, QueryClient::create, channel -> channel.maxInboundMessageSize(Integer.MAX_VALUE)
                        .flowControlWindow(QUERY_WINDOW_BYTES));
    }

    public Fetch fetch(NodeImage leader) {
        return isRelayed() ? relayed(leader, false) : fetches.of(leader);
    }

    /** As {@link #fetch}, for the records that this node reads for itself. */
    public Fetch ownFetch(NodeImage leader) {
        Supplier<Fetch> grpc = () -> isRelayed() ? relayed(leader, true) : fetches.of(leader);
        return new Fetch() {
            @Override
            public CompletionStage<FetchResponse> fetch(FetchRequest request) {
                return asksOnlyForEnds(request)
                        ? ends.read(leader, request, same -> grpc.get().fetch(same))
                        : grpc.get().fetch(request);
            }

            @Override
            public Source<FetchResponse, NotUsed> fetchStream(FetchRequest request) {
                return grpc.get().fetchStream(request);
            }
        };
    }

    /** Starts to tell other nodes where this node's logs end. MQTT asks for that before each write. */
    public void serveEnds(RemoteFetch here) {
        ends.serve(request ->
                CompletableFuture.completedFuture(here.endsNow(request).orElseThrow()));
    }

    private static boolean asksOnlyForEnds(FetchRequest request) {
        for (PartitionFetch partition : request.getPartitionsList())
            if (!partition.getStart().hasLatest()) return false;
        return request.getUntilEnd();
    }

    public Query query(NodeImage leader) {
        return isRelayed() ? relayed(leader, false) : queries.of(leader);
    }

    private boolean isRelayed() {
        return Feature.RELAYED_READS.isAllowedAt(metadata.image().featureLevel());
    }

    private RelayedReads relayed(NodeImage leader, boolean isOwnRead) {
        return new RelayedReads(relays.of(leader), isOwnRead, NodeMemory.of(ports.system()), ports.system());
    }
}
