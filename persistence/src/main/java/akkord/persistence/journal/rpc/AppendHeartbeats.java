package akkord.persistence.journal.rpc;

import static java.util.concurrent.TimeUnit.MILLISECONDS;

import akkord.persistence.journal.peer.PeerCalls;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.server.leader.FollowerInfo;

/**
 * Sends heartbeats to a follower while an append waits for its disk. Ratis' appender makes one call at a time, so the leader would take
 * followers with slow disks for lost, and step down. A response counts only as contact: it acknowledges no entry.
 */
final class AppendHeartbeats {

    private record Follower(FollowerInfo info, long intervalMillis) {}

    private final PeerCalls peers;
    private final Duration timeout;
    private final Map<Integer, Follower> followers = new ConcurrentHashMap<>();

    AppendHeartbeats(PeerCalls peers, Duration timeout) {
        this.peers = peers;
        this.timeout = timeout;
    }

    /** Replaces the follower's record of an earlier term. */
    void register(FollowerInfo follower, long intervalMillis) {
        followers.put(Integer.valueOf(follower.getId().toString()), new Follower(follower, intervalMillis));
    }

    /** Sends the append, and waits for its response up to the call's timeout. */
    byte[] append(int nodeId, AppendEntriesRequestProto request) throws InterruptedException, ExecutionException {
        Follower follower = followers.get(nodeId);
        CompletableFuture<byte[]> response = send(nodeId, request);
        if (follower == null || request.getEntriesCount() == 0) return response.get();
        while (true) {
            try {
                return response.get(follower.intervalMillis(), MILLISECONDS);
            } catch (TimeoutException slow) {
                send(nodeId, request.toBuilder().clearEntries().build()).thenAccept(reply -> {
                    if (isSuccess(reply)) follower.info().updateLastRpcResponseTime();
                });
            }
        }
    }

    private CompletableFuture<byte[]> send(int nodeId, AppendEntriesRequestProto request) {
        return peers.call(nodeId, CallKind.APPEND_ENTRIES, request.toByteArray(), timeout);
    }

    private static boolean isSuccess(byte[] reply) {
        try {
            return AppendEntriesReplyProto.parseFrom(reply).getResult() == AppendEntriesReplyProto.AppendResult.SUCCESS;
        } catch (IOException malformed) {
            throw new UncheckedIOException(malformed);
        }
    }
}
