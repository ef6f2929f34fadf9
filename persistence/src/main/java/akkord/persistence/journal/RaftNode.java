package akkord.persistence.journal;

import akkord.persistence.journal.file.RaftLogFiles;
import akkord.persistence.journal.peer.PeerCalls;
import akkord.persistence.journal.rpc.AkkaRpc;
import akkord.persistence.journal.rpc.CallKind;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.apache.ratis.proto.RaftProtos.ServerRpcProto;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftClientRequest;
import org.apache.ratis.protocol.RaftGroup;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.protocol.SetConfigurationRequest;
import org.apache.ratis.protocol.SnapshotManagementRequest;
import org.apache.ratis.protocol.TransferLeadershipRequest;
import org.apache.ratis.server.DivisionInfo;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.storage.RaftStorage.StartupOption;
import org.apache.ratis.thirdparty.com.google.protobuf.UnsafeByteOperations;
import org.apache.ratis.util.FileUtils;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** This node's Raft server. */
final class RaftNode implements AutoCloseable {

    /** The same for every node of every cluster: a folder holds one group only. */
    private static final UUID GROUP = UUID.fromString("616b6b6f-7264-4a6f-8075-726e616c0001");

    private static final Logger LOG = LoggerFactory.getLogger(RaftNode.class);

    private final PeerCalls peers;
    private final RaftServer server;
    private volatile long votesAsked;
    private final RaftPeerId self;
    private final RaftGroupId group = RaftGroupId.valueOf(GROUP);
    private final ClientId client = ClientId.randomId();
    private final AtomicLong callIds = new AtomicLong();
    private final long writeTimeoutMillis;
    private final long voterChangeTimeoutMillis;
    private final long catchUpEntryMillis;
    private final long handOverTimeoutMillis;
    private final Duration pollTimeout;
    private final int nodeId;

    private RaftNode(JournalSettings settings, JournalStateMachine machine, PeerCalls peers) throws IOException {
        this.peers = peers;
        nodeId = settings.nodeId();
        self = idOf(nodeId);
        voterChangeTimeoutMillis = settings.tuning().voterChangeTimeout().toMillis();
        catchUpEntryMillis = settings.tuning().callTimeout().toMillis();
        handOverTimeoutMillis = settings.tuning().handOverTimeout().toMillis();
        writeTimeoutMillis = settings.tuning().writeTimeout().toMillis();
        pollTimeout = settings.tuning().electionTimeoutMin().dividedBy(2);
        List<RaftPeer> voters = settings.voters().stream().map(RaftNode::peerOf).toList();
        Duration callTimeout = settings.tuning().electionTimeoutMax();
        server = RaftServer.newBuilder()
                .setServerId(self)
                .setGroup(RaftGroup.valueOf(group, voters))
                .setStateMachine(machine)
                .setProperties(RaftSettings.of(settings))
                .setParameters(AkkaRpc.parameters(peers, callTimeout))
                .setOption(isEmpty(settings.folder()) ? StartupOption.FORMAT : StartupOption.RECOVER)
                .build();
    }

    static RaftNode open(JournalSettings settings, JournalStateMachine machine, PeerCalls peers) throws IOException {
        RatisReplacement.checkLoadedBy(RaftServer.class.getClassLoader());
        Files.createDirectories(settings.folder());
        RaftLogFiles.heal(currentFolder(settings.folder()));
        // Remove the leftovers of a killed first start: Ratis does not format an existing folder.
        if (isEmpty(settings.folder())) FileUtils.deleteFully(groupFolder(settings.folder()));
        RaftNode node = new RaftNode(settings, machine, peers);
        try {
            node.server.start();
            machine.onSnapshotDue(node::snapshot);
            return node;
        } catch (IOException | RuntimeException e) {
            node.close();
            throw e;
        }
    }

    /** Where Ratis keeps the log, the vote and the voters. */
    static Path currentFolder(Path folder) {
        return groupFolder(folder).resolve("current");
    }

    private static Path groupFolder(Path folder) {
        return folder.resolve(GROUP.toString());
    }

    /** A folder with any part of a log or snapshot is never formatted, whatever else is missing. */
    static boolean isEmpty(Path folder) throws IOException {
        Path current = currentFolder(folder);
        return !RaftLogFiles.holdEntries(current)
                && !holdsFiles(current, JournalFolder.CONFIGURATION)
                && !holdsFiles(groupFolder(folder).resolve("sm"), "snapshot");
    }

    private static boolean holdsFiles(Path folder, String prefix) throws IOException {
        if (!Files.isDirectory(folder)) return false;
        try (Stream<Path> files = Files.list(folder)) {
            return files.anyMatch(file -> String.valueOf(file.getFileName()).startsWith(prefix));
        }
    }

    static RaftPeerId idOf(int nodeId) {
        return RaftPeerId.valueOf(Integer.toString(nodeId));
    }

    private static RaftPeer peerOf(int nodeId) {
        return RaftPeer.newBuilder().setId(idOf(nodeId)).build();
    }

    int nodeId() {
        return nodeId;
    }

    /** The leader, as far as this node knows. */
    OptionalInt leader() {
        try {
            RaftPeerId leader = server.getDivision(group).getInfo().getLeaderId();
            return leader == null ? OptionalInt.empty() : OptionalInt.of(Integer.parseInt(leader.toString()));
        } catch (IOException | IllegalStateException e) {
            // closed
            return OptionalInt.empty();
        }
    }

    /** Node ids, as far as this node knows. */
    List<Integer> voters() {
        try {
            return server.getDivision(group).getRaftConf().getCurrentPeers().stream()
                    .map(peer -> Integer.parseInt(peer.getId().toString()))
                    .sorted()
                    .toList();
        } catch (IOException | IllegalStateException e) {
            return List.of();
        }
    }

    List<Integer> otherVoters() {
        return voters().stream().filter(voter -> voter != nodeId).toList();
    }

    /** Whether this node has the lowest id among the voters other than {@code gone}. */
    boolean isLowestVoterExcept(int gone) {
        return voters().stream()
                .mapToInt(Integer::intValue)
                .filter(voter -> voter != gone)
                .min()
                .equals(OptionalInt.of(nodeId));
    }

    /** The log end of each voter, by node id: this node's own and, while it leads, those of the followers. */
    Map<Integer, Long> logEnds() {
        Map<Integer, Long> ends = new HashMap<>();
        try {
            RaftServer.Division division = server.getDivision(group);
            ends.put(nodeId, division.getRaftLog().getNextIndex());
            List<ServerRpcProto> followers =
                    division.getInfo().getRoleInfoProto().getLeaderInfo().getFollowerInfoList();
            long[] matched = division.getInfo().getFollowerMatchIndices();
            // Both come from the same appenders, but are not read atomically.
            if (matched == null || matched.length != followers.size()) return ends;
            for (int i = 0; i < matched.length; i++)
                ends.put(Integer.parseInt(followers.get(i).getId().getId().toStringUtf8()), matched[i] + 1);
        } catch (IOException | IllegalStateException closed) {
            return Map.of();
        }
        return ends;
    }

    /** The index below which all entries are committed, as far as this node knows; -1 if the server is closed. */
    long committedBelow() {
        try {
            return server.getDivision(group).getRaftLog().getLastCommittedIndex() + 1;
        } catch (IOException | IllegalStateException closed) {
            return -1;
        }
    }

    /**
     * Whether this node is a candidate that has requested no votes since the last call, or its Raft server has stopped.
     */
    boolean isIdleCandidate() {
        long before = votesAsked;
        votesAsked = peers.made(CallKind.REQUEST_VOTE);
        try {
            DivisionInfo info = server.getDivision(group).getInfo();
            return !info.isAlive() || info.isCandidate() && votesAsked == before;
        } catch (IOException | IllegalStateException closed) {
            return true;
        }
    }

    /** Whether this node leads and is the only voter. */
    boolean leadsAlone() {
        try {
            RaftServer.Division division = server.getDivision(group);
            return division.getInfo().isLeaderReady()
                    && division.getRaftConf().getPreviousPeers().size() <= 1
                    && voters().equals(List.of(nodeId));
        } catch (IOException | IllegalStateException e) {
            return false;
        }
    }

    /** An entry's index in the log, and its outcomes as encoded by {@code Entry}. */
    record Applied(long index, byte[] outcomes) {}

    /** Completes once the entry is committed and applied here. Leader only. */
    CompletableFuture<Applied> append(byte[] entry) {
        RaftClientRequest request = RaftClientRequest.newBuilder()
                .setClientId(client)
                .setServerId(self)
                .setGroupId(group)
                .setCallId(callIds.incrementAndGet())
                .setMessage(Message.valueOf(UnsafeByteOperations.unsafeWrap(entry)))
                .setType(RaftClientRequest.writeRequestType())
                .setTimeoutMs(writeTimeoutMillis)
                .build();
        try {
            return server.submitClientRequestAsync(request).thenApply(RaftNode::applied);
        } catch (IOException | IllegalStateException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    private static Applied applied(RaftClientReply reply) {
        accepted(reply);
        return new Applied(reply.getLogIndex(), reply.getMessage().getContent().toByteArray());
    }

    private static void accepted(RaftClientReply reply) {
        if (!reply.isSuccess())
            throw new JournalUnavailableException(
                    "The journal did not accept an entry: " + reply.getException(), reply.getException());
    }

    /** Completes once the change is committed, after a new voter has caught up. Leader only. */
    CompletableFuture<byte[]> changeVoters(VoterChange change) {
        List<Integer> before = voters();
        if (before.contains(change.nodeId()) == change.added()) return CompletableFuture.completedFuture(new byte[0]);
        List<Integer> after = new ArrayList<>(before);
        if (change.added()) after.add(change.nodeId());
        else after.remove(Integer.valueOf(change.nodeId()));
        SetConfigurationRequest.Arguments arguments = SetConfigurationRequest.Arguments.newBuilder()
                .setMode(SetConfigurationRequest.Mode.COMPARE_AND_SET)
                .setServersInCurrentConf(before.stream().map(RaftNode::peerOf).toList())
                .setServersInNewConf(after.stream().map(RaftNode::peerOf).toList())
                .build();
        try {
            CompletableFuture<byte[]> changed = server.setConfigurationAsync(
                            new SetConfigurationRequest(client, self, group, callIds.incrementAndGet(), arguments))
                    .orTimeout(voterChangeTimeoutMillis, TimeUnit.MILLISECONDS)
                    .thenApply(reply -> {
                        accepted(reply);
                        return new byte[0];
                    });
            if (change.added()) writeUntil(changed);
            return changed;
        } catch (IOException | IllegalStateException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    /**
     * Appends empty entries until the change completes. Ratis 3.3.0 considers a new voter caught up only by its
     * response to the first transmission of an entry. If that response is lost or late, the change waits for the next
     * entry, which an idle journal never writes.
     */
    private void writeUntil(CompletableFuture<?> changed) {
        CompletableFuture.delayedExecutor(catchUpEntryMillis, TimeUnit.MILLISECONDS)
                .execute(() -> {
                    if (changed.isDone()) return;
                    append(ReadBarrier.NOTHING)
                            .whenComplete((appended, failure) -> LOG.debug("waiting for a new voter", failure));
                    writeUntil(changed);
                });
    }

    /** Transfers leadership to another voter once that voter has caught up. Leader only. */
    CompletableFuture<Void> handOver(int successor) {
        TransferLeadershipRequest request = new TransferLeadershipRequest(
                client, self, group, callIds.incrementAndGet(), idOf(successor), handOverTimeoutMillis);
        try {
            return server.transferLeadershipAsync(request).thenAccept(RaftNode::accepted);
        } catch (IOException | IllegalStateException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    /**
     * Starts an election at once if this node still considers {@code leader} the leader. Blocks; see {@link
     * Succession}.
     */
    void succeed(int leader) {
        try {
            if (leader().equals(OptionalInt.of(leader)))
                new Succession(server, group, peers, pollTimeout).startElection(leader, otherVoters());
        } catch (IOException | RuntimeException e) {
            LOG.info("node {} leaves the next election to the election timeout: {}", nodeId, e.toString());
        }
    }

    /** Takes a snapshot, so that the log before it can be purged. */
    private void snapshot() {
        server.snapshotManagementAsync(SnapshotManagementRequest.newCreate(
                        client, self, group, callIds.incrementAndGet(), writeTimeoutMillis))
                .whenComplete((reply, failure) -> {
                    if (failure != null || !reply.isSuccess())
                        LOG.warn("the journal's snapshot was not written in time; the log grows", failure);
                });
    }

    @Override
    public void close() throws IOException {
        server.close();
    }
}
