package akkord.persistence.journal.rpc;

import akkord.persistence.journal.peer.PeerCalls;
import java.time.Duration;
import java.util.Objects;
import org.apache.ratis.conf.Parameters;
import org.apache.ratis.rpc.RpcFactory;
import org.apache.ratis.rpc.RpcType;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RaftServerRpc;
import org.apache.ratis.server.ServerFactory;
import org.apache.ratis.server.leader.FollowerInfo;
import org.apache.ratis.server.leader.LeaderState;
import org.apache.ratis.server.leader.LogAppender;

/**
 * Raft's transport over Akka remoting. Ratis instantiates it by class name, so it is public and has a no-argument
 * constructor; its dependencies come in Ratis' parameters.
 */
public final class AkkaRpc implements RpcType {

    private static final String PEERS = "akkord.peers";
    private static final String TIMEOUT = "akkord.timeout";

    public static Parameters parameters(PeerCalls peers, Duration timeout) {
        Parameters parameters = new Parameters();
        parameters.put(PEERS, peers, PeerCalls.class);
        parameters.put(TIMEOUT, timeout, Duration.class);
        return parameters;
    }

    @Override
    public String name() {
        return AkkaRpc.class.getName();
    }

    @Override
    public RpcFactory newFactory(Parameters parameters) {
        PeerCalls peers = Objects.requireNonNull(parameters.get(PEERS, PeerCalls.class));
        Duration timeout = Objects.requireNonNull(parameters.get(TIMEOUT, Duration.class));
        return new Factory(this, peers, timeout, new AppendHeartbeats(peers, timeout));
    }

    private record Factory(RpcType type, PeerCalls peers, Duration timeout, AppendHeartbeats heartbeats)
            implements ServerFactory {
        @Override
        public RpcType getRpcType() {
            return type;
        }

        @Override
        public RaftServerRpc newRaftServerRpc(RaftServer server) {
            return new AkkaServerRpc(type, server, peers, timeout, heartbeats);
        }

        @Override
        public LogAppender newLogAppender(RaftServer.Division server, LeaderState state, FollowerInfo follower) {
            heartbeats.register(follower, Math.max(1, server.properties().minRpcTimeoutMs() / 2));
            return ServerFactory.super.newLogAppender(server, state, follower);
        }
    }
}
