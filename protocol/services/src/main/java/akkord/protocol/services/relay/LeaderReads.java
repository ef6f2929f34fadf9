package akkord.protocol.services.relay;

import akkord.protocol.grpc.v1.Fetch;
import akkord.protocol.grpc.v1.FetchClient;
import akkord.protocol.grpc.v1.Query;
import akkord.protocol.grpc.v1.QueryClient;
import akkord.protocol.grpc.v1.RelayClient;
import akkord.protocol.memory.NodeMemory;
import akkord.protocol.metadata.Feature;
import akkord.protocol.metadata.MetadataCache;
import akkord.protocol.metadata.NodeImage;
import akkord.protocol.services.access.PeerClients;
import akkord.protocol.services.access.PeerPorts;

/** The reading services of other nodes: relayed once all nodes have the service {@code Relay}, and called directly until then. */
public final class LeaderReads {

    /** The flow-control window for each partition that an older node searches. It is small because there may be many. */
    private static final int QUERY_WINDOW_BYTES = 64 << 10;

    private final PeerPorts ports;
    private final MetadataCache metadata;
    private final PeerClients<RelayClient> relays;
    private final PeerClients<FetchClient> fetches;
    private final PeerClients<QueryClient> queries;

    public LeaderReads(PeerPorts ports, MetadataCache metadata) {
        this.ports = ports;
        this.metadata = metadata;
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
        return isRelayed() ? relayed(leader, true) : fetches.of(leader);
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
