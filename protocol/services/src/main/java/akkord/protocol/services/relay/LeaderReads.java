package akkord.protocol.services.relay;

import akka.NotUsed;
import akka.stream.javadsl.Source;
import akkord.protocol.call.CallKind;
import akkord.protocol.grpc.v1.Fetch;
import akkord.protocol.grpc.v1.FetchRequest;
import akkord.protocol.grpc.v1.FetchResponse;
import akkord.protocol.grpc.v1.PartitionFetch;
import akkord.protocol.grpc.v1.Query;
import akkord.protocol.grpc.v1.RelayClient;
import akkord.protocol.memory.NodeMemory;
import akkord.protocol.metadata.NodeImage;
import akkord.protocol.services.access.PeerClients;
import akkord.protocol.services.access.PeerPorts;
import akkord.protocol.services.access.ShortCalls;
import akkord.protocol.services.fetch.RemoteFetch;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** The reading services of other nodes, reached through their service {@code Relay}. */
public final class LeaderReads {

    private final PeerPorts ports;
    private final PeerClients<RelayClient> relays;
    private final ShortCalls<FetchRequest, FetchResponse> ends;

    public LeaderReads(PeerPorts ports) {
        this.ports = ports;
        ends = new ShortCalls<>(ports.system(), CallKind.LOG_ENDS, FetchRequest.parser(), FetchResponse.parser());
        // No size limits: the leader limits its responses, as for its own clients.
        relays = new PeerClients<>(
                ports, RelayClient::create, channel -> channel.maxInboundMessageSize(Integer.MAX_VALUE));
    }

    public Fetch fetch(NodeImage leader) {
        return relayed(leader, false);
    }

    /** As {@link #fetch}, for the records that this node reads for itself. */
    public Fetch ownFetch(NodeImage leader) {
        return new Fetch() {
            @Override
            public CompletionStage<FetchResponse> fetch(FetchRequest request) {
                return asksOnlyForEnds(request)
                        ? ends.read(
                                leader, request, same -> relayed(leader, true).fetch(same))
                        : relayed(leader, true).fetch(request);
            }

            @Override
            public Source<FetchResponse, NotUsed> fetchStream(FetchRequest request) {
                return relayed(leader, true).fetchStream(request);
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
        return relayed(leader, false);
    }

    private RelayedReads relayed(NodeImage leader, boolean isOwnRead) {
        return new RelayedReads(relays.of(leader), isOwnRead, NodeMemory.of(ports.system()), ports.system());
    }
}
