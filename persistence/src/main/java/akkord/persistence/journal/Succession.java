package akkord.persistence.journal;

import akkord.persistence.journal.peer.PeerCalls;
import akkord.persistence.journal.rpc.CallKind;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionRequestProto;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.util.ProtoUtils;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Has a new leader elected without an election timeout, after the leader's process has ended. One voter asks the others where their
 * logs end, and tells the voter with the longest log to ask for votes. That candidate is behind no voter that has answered, and has
 * no rival. If anything fails, Raft's ordinary election follows.
 *
 * <p>Both requests are Ratis' own: a pre-vote changes no state and its response has the voter's last
 * entry, and the election starts as if the leader had handed over.
 *
 * @param timeout for each request to another voter
 */
record Succession(RaftServer server, RaftGroupId group, PeerCalls peers, Duration timeout) {

    private static final Logger LOG = LoggerFactory.getLogger(Succession.class);

    private record LogEnd(int nodeId, TermIndex lastEntry) {}

    /** Blocks for at most the timeout. */
    void startElection(int goneLeader, List<Integer> otherVoters) throws IOException {
        RaftServer.Division division = server.getDivision(group);
        int self = Integer.parseInt(server.getId().toString());
        long term = division.getInfo().getCurrentTerm();
        List<CompletableFuture<Optional<LogEnd>>> polls = otherVoters.stream()
                .filter(voter -> voter != goneLeader)
                .map(voter -> poll(self, voter, term))
                .toList();
        List<LogEnd> others =
                polls.stream().flatMap(poll -> poll.join().stream()).toList();
        TermIndex own = division.getRaftLog().getLastEntryTermIndex();
        LogEnd longest = new LogEnd(self, own == null ? TermIndex.INITIAL_VALUE : own);
        for (LogEnd other : others) if (other.lastEntry().compareTo(longest.lastEntry()) > 0) longest = other;
        // Ratis accepts the request only with an entry of the present term.
        if (longest.lastEntry().getTerm() != term) return;
        StartLeaderElectionRequestProto start = StartLeaderElectionRequestProto.newBuilder()
                .setServerRequest(header(goneLeader, longest.nodeId()))
                .setLeaderLastEntry(longest.lastEntry().toProto())
                .build();
        if (longest.nodeId() == self) server.startLeaderElection(start);
        else
            peers.call(longest.nodeId(), CallKind.START_LEADER_ELECTION, start.toByteArray(), timeout)
                    .whenComplete((response, failure) -> {
                        if (failure != null)
                            LOG.info("the successor has not confirmed its election: {}", failure.toString());
                    });
    }

    /** The request names no last entry, so a voter with a log refuses the vote and does not restart its election timer. */
    private CompletableFuture<Optional<LogEnd>> poll(int self, int voter, long term) {
        RequestVoteRequestProto preVote = RequestVoteRequestProto.newBuilder()
                .setServerRequest(header(self, voter))
                .setCandidateTerm(term)
                .setPreVote(true)
                .build();
        return peers.call(voter, CallKind.REQUEST_VOTE, preVote.toByteArray(), timeout)
                .thenApply(response -> Optional.of(new LogEnd(voter, lastEntry(response))))
                .exceptionally(silent -> Optional.empty());
    }

    private static TermIndex lastEntry(byte[] response) {
        try {
            return TermIndex.valueOf(RequestVoteReplyProto.parseFrom(response).getLastEntry());
        } catch (IOException malformed) {
            throw new UncheckedIOException(malformed);
        }
    }

    private RaftRpcRequestProto.Builder header(int from, int to) {
        return RaftRpcRequestProto.newBuilder()
                .setRequestorId(RaftNode.idOf(from).toByteString())
                .setReplyId(RaftNode.idOf(to).toByteString())
                .setRaftGroupId(ProtoUtils.toRaftGroupIdProtoBuilder(group));
    }
}
