package akkord.system;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import akkord.protocol.grpc.v1.BeginTransactionRequest;
import akkord.protocol.grpc.v1.CommitTransactionOffsetsRequest;
import akkord.protocol.grpc.v1.CommitTransactionRequest;
import akkord.protocol.grpc.v1.DeleteGroupRequest;
import akkord.protocol.grpc.v1.DescribeGroupRequest;
import akkord.protocol.grpc.v1.DescribeTransactionRequest;
import akkord.protocol.grpc.v1.ForceAbortRequest;
import akkord.protocol.grpc.v1.GroupsMethods;
import akkord.protocol.grpc.v1.NewGroupOffset;
import akkord.protocol.grpc.v1.Position;
import akkord.protocol.grpc.v1.SetGroupOffsetsRequest;
import akkord.protocol.grpc.v1.Transaction;
import akkord.protocol.grpc.v1.TransactionsMethods;
import akkord.sharding.client.AkkordClient;
import akkord.sharding.client.ServerAddress;
import akkord.sharding.client.ServerRefusedException;
import io.grpc.Status;
import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.Socket;
import java.net.SocketException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.apache.kafka.common.message.AddOffsetsToTxnRequestData;
import org.apache.kafka.common.message.AddOffsetsToTxnResponseData;
import org.apache.kafka.common.message.DeleteGroupsRequestData;
import org.apache.kafka.common.message.DeleteGroupsResponseData;
import org.apache.kafka.common.message.EndTxnRequestData;
import org.apache.kafka.common.message.EndTxnResponseData;
import org.apache.kafka.common.message.FindCoordinatorRequestData;
import org.apache.kafka.common.message.FindCoordinatorResponseData;
import org.apache.kafka.common.message.HeartbeatRequestData;
import org.apache.kafka.common.message.HeartbeatResponseData;
import org.apache.kafka.common.message.InitProducerIdRequestData;
import org.apache.kafka.common.message.InitProducerIdResponseData;
import org.apache.kafka.common.message.JoinGroupRequestData;
import org.apache.kafka.common.message.JoinGroupResponseData;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.OffsetCommitResponseData;
import org.apache.kafka.common.message.OffsetFetchRequestData;
import org.apache.kafka.common.message.OffsetFetchResponseData;
import org.apache.kafka.common.message.RequestHeaderData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.protocol.MessageUtil;
import org.apache.kafka.common.requests.ResponseHeader;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;

/** Sends to a cluster, in a fixed order, the requests that a paused node would deliver after their client has moved on. */
record LateRequests(RunningCluster cluster, String topic) {
    /** All requests used here have this version. */
    private static final short VERSION = 2;

    private static final Duration PATIENCE = Duration.ofSeconds(60);
    private static final byte GROUP = 0;
    private static final byte TRANSACTION = 1;

    void onlyTheGroupsNodeChangesIt() {
        String group = "late-commits";
        RunningNode coordinator = commit(group, 20, cluster.node(1));
        for (RunningNode other : cluster.others(coordinator)) {
            assertThat(error(ask(other, offsetCommit(group, 10), new OffsetCommitResponseData())))
                    .isEqualTo(Errors.NOT_COORDINATOR);
            assertThat(List.of(
                            ask(other, new HeartbeatRequestData().setGroupId(group), new HeartbeatResponseData())
                                    .errorCode(),
                            ask(
                                            other,
                                            new JoinGroupRequestData()
                                                    .setGroupId(group)
                                                    .setSessionTimeoutMs(10_000),
                                            new JoinGroupResponseData())
                                    .errorCode(),
                            ask(
                                            other,
                                            new DeleteGroupsRequestData().setGroupsNames(List.of(group)),
                                            new DeleteGroupsResponseData())
                                    .results()
                                    .find(group)
                                    .errorCode()))
                    .containsOnly(Errors.NOT_COORDINATOR.code());
            assertThat(offset(ask(other, offsetFetch(group), new OffsetFetchResponseData())))
                    .as("any node reads")
                    .isEqualTo(20);
        }
    }

    void onlyTheTransactionsNodeEndsIt() {
        String id = "late-end";
        RunningNode coordinator = find(id, TRANSACTION, cluster.node(1));
        var init = new InitProducerIdRequestData().setTransactionalId(id).setTransactionTimeoutMs(60_000);
        InitProducerIdResponseData producer = ask(coordinator, init, new InitProducerIdResponseData());
        assertThat(producer.errorCode()).isZero();
        var add = new AddOffsetsToTxnRequestData()
                .setTransactionalId(id)
                .setProducerId(producer.producerId())
                .setProducerEpoch(producer.producerEpoch())
                .setGroupId(id);
        assertThat(ask(coordinator, add, new AddOffsetsToTxnResponseData()).errorCode())
                .isZero();
        var end = new EndTxnRequestData()
                .setTransactionalId(id)
                .setProducerId(producer.producerId())
                .setProducerEpoch(producer.producerEpoch())
                .setCommitted(true);
        for (RunningNode other : cluster.others(coordinator))
            assertThat(List.of(
                            ask(other, end, new EndTxnResponseData()).errorCode(),
                            ask(other, add, new AddOffsetsToTxnResponseData()).errorCode(),
                            ask(other, init, new InitProducerIdResponseData()).errorCode()))
                    .containsOnly(Errors.NOT_COORDINATOR.code());
        assertThat(ask(coordinator, end.setCommitted(false), new EndTxnResponseData())
                        .errorCode())
                .as("it was still open")
                .isZero();
    }

    void grpcRefusesThemByTheirNumbers() throws InterruptedException {
        String name = "late-over-grpc";
        try (AkkordClient first = client(1);
                AkkordClient second = client(2)) {
            first.call(GroupsMethods.SET_OFFSETS, setOffsets(name, 20, 2));
            assertLate(() -> second.call(GroupsMethods.SET_OFFSETS, setOffsets(name, 10, 1)));

            var begin = BeginTransactionRequest.newBuilder()
                    .setTransactionalId(name)
                    .setSender(5)
                    .build();
            Transaction begun = first.call(TransactionsMethods.BEGIN, begin).getTransaction();
            Transaction next = first.call(TransactionsMethods.COMMIT_OFFSETS, commitOffsets(begun, name, 30))
                    .getTransaction();
            Transaction last = first.call(TransactionsMethods.COMMIT_OFFSETS, commitOffsets(next, name, 40))
                    .getTransaction();
            assertLate(() -> second.call(TransactionsMethods.COMMIT_OFFSETS, commitOffsets(begun, name, 30)));
            assertLate(() -> second.call(TransactionsMethods.BEGIN, begin));
            first.call(
                    TransactionsMethods.COMMIT,
                    CommitTransactionRequest.newBuilder().setTransaction(last).build());
        }
        RunningCluster.await(
                "the transaction's last offset",
                () -> offset(ask(cluster.node(3), offsetFetch(name), new OffsetFetchResponseData())) == 40);
    }

    /** Each request is carried out at one node, and its copy arrives at another one after the name is in use again. */
    void grpcRefusesThemByWhatTheirClientHadSeen() throws InterruptedException {
        String name = "late-operator";
        try (AkkordClient first = client(1);
                AkkordClient second = client(2)) {
            first.call(GroupsMethods.SET_OFFSETS, setOffsets(name, 20, 1));
            var describe = DescribeGroupRequest.newBuilder().setName(name).build();
            long revision = second.call(GroupsMethods.DESCRIBE, describe).getRevision();
            var delete = DeleteGroupRequest.newBuilder()
                    .setName(name)
                    .setIfRevision(revision)
                    .build();
            first.call(GroupsMethods.DELETE, delete);
            first.call(GroupsMethods.SET_OFFSETS, setOffsets(name, 30, 2));
            assertLate(() -> second.call(GroupsMethods.DELETE, delete));
            assertLate(() -> second.call(
                    GroupsMethods.SET_OFFSETS,
                    setOffsets(name, 10, 3).toBuilder().setIfRevision(revision).build()));
            assertThat(second.call(GroupsMethods.DESCRIBE, describe)
                            .getOffsets(0)
                            .getOffset())
                    .isEqualTo(30);

            var abort = ForceAbortRequest.newBuilder()
                    .setTransactionalId(name)
                    .setIfStartedMs(open(first, name))
                    .build();
            first.call(TransactionsMethods.FORCE_ABORT, abort);
            long laterMillis = open(first, name);
            assertLate(() -> second.call(TransactionsMethods.FORCE_ABORT, abort));
            second.call(
                    TransactionsMethods.FORCE_ABORT,
                    abort.toBuilder().setIfStartedMs(laterMillis).build());
        }
    }

    /** Opens a transaction, and returns its start time. */
    private long open(AkkordClient client, String id) throws InterruptedException {
        Transaction begun = client.call(
                        TransactionsMethods.BEGIN,
                        BeginTransactionRequest.newBuilder()
                                .setTransactionalId(id)
                                .build())
                .getTransaction();
        client.call(TransactionsMethods.COMMIT_OFFSETS, commitOffsets(begun, id, 40));
        return client.call(
                        TransactionsMethods.DESCRIBE,
                        DescribeTransactionRequest.newBuilder()
                                .setTransactionalId(id)
                                .build())
                .getTransaction()
                .getStartedMs();
    }

    /** The fetch waits in the socket of the paused node, and is read as soon as that wakes. */
    void aPausedCoordinatorReturnsNoStaleOffset() throws IOException {
        String group = "paused";
        RunningNode paused = commit(group, 10, cluster.node(1));

        try (Socket socket = connect(paused)) {
            send(socket, offsetFetch(group));
            assertThat(offset(receive(socket, offsetFetch(group), new OffsetFetchResponseData())))
                    .isEqualTo(10);
            RunningCluster.signal(paused, "STOP");
            try {
                commit(group, 20, cluster.others(paused).get(0));
                send(socket, offsetFetch(group));
            } finally {
                RunningCluster.signal(paused, "CONT");
            }
            OffsetFetchResponseData fetched;
            try {
                fetched = receive(socket, offsetFetch(group), new OffsetFetchResponseData());
            } catch (EOFException | SocketException closed) {
                // the node has learned of its removal and closed its port: the client retries elsewhere
                return;
            }
            if (fetched.errorCode() == 0) assertThat(offset(fetched)).isEqualTo(20);
            else assertThat(Errors.forCode(fetched.errorCode())).isEqualTo(Errors.NOT_COORDINATOR);
        }
    }

    private static void assertLate(ThrowingCallable call) {
        assertThatThrownBy(call)
                .isInstanceOfSatisfying(ServerRefusedException.class, refused -> assertThat(refused.code())
                        .isEqualTo(Status.Code.FAILED_PRECONDITION));
    }

    private AkkordClient client(int node) {
        return new AkkordClient(ServerAddress.parse(cluster.node(node).server()), PATIENCE);
    }

    private SetGroupOffsetsRequest setOffsets(String group, long offset, long sequence) {
        return SetGroupOffsetsRequest.newBuilder()
                .setName(group)
                .addOffsets(NewGroupOffset.newBuilder().setTopic(topic).setOffset(offset))
                .setSender(5)
                .setSequence(sequence)
                .build();
    }

    private CommitTransactionOffsetsRequest commitOffsets(Transaction transaction, String group, long offset) {
        return CommitTransactionOffsetsRequest.newBuilder()
                .setTransaction(transaction)
                .setGroup(group)
                .addPositions(Position.newBuilder().setTopic(topic).setOffset(offset))
                .build();
    }

    /** Commits as a client does: finds the coordinator and retries. Returns the node that acknowledged the commit. */
    private RunningNode commit(String group, long offset, RunningNode bootstrap) {
        return until(
                "a commit",
                () -> find(group, GROUP, bootstrap),
                node -> error(ask(node, offsetCommit(group, offset), new OffsetCommitResponseData())) == Errors.NONE);
    }

    private RunningNode find(String key, byte type, RunningNode bootstrap) {
        var find = new FindCoordinatorRequestData().setKey(key).setKeyType(type);
        return cluster.node(until(
                        "a coordinator",
                        () -> ask(bootstrap, find, new FindCoordinatorResponseData()),
                        found -> found.errorCode() == 0)
                .nodeId());
    }

    private static <T> T until(String what, Supplier<T> attempt, Predicate<T> succeeded) {
        AtomicReference<T> last = new AtomicReference<>();
        RunningCluster.await(what, () -> {
            last.set(attempt.get());
            return succeeded.test(last.get());
        });
        return last.get();
    }

    private OffsetCommitRequestData offsetCommit(String group, long offset) {
        var partition = new OffsetCommitRequestData.OffsetCommitRequestPartition().setCommittedOffset(offset);
        return new OffsetCommitRequestData()
                .setGroupId(group)
                .setTopics(List.of(new OffsetCommitRequestData.OffsetCommitRequestTopic()
                        .setName(topic)
                        .setPartitions(List.of(partition))));
    }

    private OffsetFetchRequestData offsetFetch(String group) {
        return new OffsetFetchRequestData()
                .setGroupId(group)
                .setTopics(List.of(new OffsetFetchRequestData.OffsetFetchRequestTopic()
                        .setName(topic)
                        .setPartitionIndexes(List.of(0))));
    }

    private static Errors error(OffsetCommitResponseData response) {
        return Errors.forCode(response.topics().get(0).partitions().get(0).errorCode());
    }

    private static long offset(OffsetFetchResponseData response) {
        return response.topics().get(0).partitions().get(0).committedOffset();
    }

    private static <R extends ApiMessage> R ask(RunningNode node, ApiMessage request, R response) {
        try (Socket socket = connect(node)) {
            send(socket, request);
            return receive(socket, request, response);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static Socket connect(RunningNode node) throws IOException {
        Socket socket =
                new Socket(node.host(), Integer.parseInt(node.kafkaServer().replaceFirst(".*:", "")));
        socket.setSoTimeout((int) PATIENCE.toMillis());
        return socket;
    }

    private static void send(Socket socket, ApiMessage request) throws IOException {
        var header = new RequestHeaderData().setRequestApiKey(request.apiKey()).setRequestApiVersion(VERSION);
        ByteBuffer head = MessageUtil.toByteBufferAccessor(
                        header, ApiKeys.forId(request.apiKey()).requestHeaderVersion(VERSION))
                .buffer();
        ByteBuffer body = MessageUtil.toByteBufferAccessor(request, VERSION).buffer();
        int size = head.remaining() + body.remaining();
        socket.getOutputStream()
                .write(ByteBuffer.allocate(Integer.BYTES + size)
                        .putInt(size)
                        .put(head)
                        .put(body)
                        .array());
    }

    private static <R extends ApiMessage> R receive(Socket socket, ApiMessage request, R response) throws IOException {
        DataInputStream in = new DataInputStream(socket.getInputStream());
        ByteBuffer frame = ByteBuffer.wrap(in.readNBytes(in.readInt()));
        ResponseHeader.parse(frame, ApiKeys.forId(request.apiKey()).responseHeaderVersion(VERSION));
        response.read(new ByteBufferAccessor(frame), VERSION);
        return response;
    }
}
