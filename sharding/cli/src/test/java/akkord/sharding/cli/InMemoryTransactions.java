package akkord.sharding.cli;

import akkord.protocol.grpc.v1.AbortTransactionRequest;
import akkord.protocol.grpc.v1.AbortTransactionResponse;
import akkord.protocol.grpc.v1.BeginTransactionRequest;
import akkord.protocol.grpc.v1.BeginTransactionResponse;
import akkord.protocol.grpc.v1.CommitTransactionRequest;
import akkord.protocol.grpc.v1.CommitTransactionResponse;
import akkord.protocol.grpc.v1.DescribeTransactionRequest;
import akkord.protocol.grpc.v1.DescribeTransactionResponse;
import akkord.protocol.grpc.v1.ForceAbortRequest;
import akkord.protocol.grpc.v1.ForceAbortResponse;
import akkord.protocol.grpc.v1.ListOpenTransactionsRequest;
import akkord.protocol.grpc.v1.ListOpenTransactionsResponse;
import akkord.protocol.grpc.v1.ListTransactionsRequest;
import akkord.protocol.grpc.v1.ListTransactionsResponse;
import akkord.protocol.grpc.v1.OpenTransaction;
import akkord.protocol.grpc.v1.ProduceRequest;
import akkord.protocol.grpc.v1.Transaction;
import akkord.protocol.grpc.v1.TransactionPartition;
import akkord.protocol.grpc.v1.TransactionSummary;
import akkord.protocol.grpc.v1.TransactionsMethods;
import com.google.protobuf.ByteString;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerServiceDefinition;
import io.grpc.Status;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.jspecify.annotations.Nullable;

/** What a node is told of transactions; the state of one is how many of its requests were answered. */
final class InMemoryTransactions {

    private static final Status ENDED = Status.FAILED_PRECONDITION.withDescription("It has ended otherwise.");

    final List<String> heard = new CopyOnWriteArrayList<>();
    private int written;

    /** How the first commit ends, though it is done; null: it is answered. */
    @Nullable
    Status commitIsLost;

    /** So many are refused at first, because another node is about to coordinate. */
    int beginsTooEarly;

    /** Whether it was not done either. */
    boolean isFenced;

    private boolean committed;

    ServerServiceDefinition service() {
        return ServerServiceDefinition.builder("akkord.v1.Transactions")
                .addMethod(TransactionsMethods.BEGIN, (call, headers) -> InMemoryNode.on(call, this::begin))
                .addMethod(TransactionsMethods.COMMIT, (call, headers) -> InMemoryNode.on(call, this::commit))
                .addMethod(TransactionsMethods.ABORT, (call, headers) -> InMemoryNode.on(call, this::abort))
                .addMethod(TransactionsMethods.LIST, (call, headers) -> InMemoryNode.on(call, this::list))
                .addMethod(TransactionsMethods.LIST_OPEN, (call, headers) -> InMemoryNode.on(call, this::listOpen))
                .addMethod(TransactionsMethods.DESCRIBE, (call, headers) -> InMemoryNode.on(call, this::describe))
                .addMethod(TransactionsMethods.FORCE_ABORT, (call, headers) -> InMemoryNode.on(call, this::forceAbort))
                .build();
    }

    /** Behind {@code request}. */
    Transaction after(ProduceRequest request) {
        int given = request.getTransaction().getState().byteAt(0);
        written = Math.max(written, given) + 1;
        return at(request.getTransaction().getTransactionalId(), written);
    }

    private static Transaction at(String id, int state) {
        return Transaction.newBuilder()
                .setTransactionalId(id)
                .setState(ByteString.copyFrom(new byte[] {(byte) state}))
                .build();
    }

    private void begin(BeginTransactionRequest request, ServerCall<?, BeginTransactionResponse> call) {
        heard.add("begin " + request.getTransactionalId() + " " + request.getTimeoutMs());
        if (beginsTooEarly-- > 0) {
            call.close(Status.UNAVAILABLE.withDescription("Ask again."), new Metadata());
            return;
        }
        InMemoryNode.end(
                call,
                BeginTransactionResponse.newBuilder()
                        .setTransaction(at(request.getTransactionalId(), 0))
                        .build());
    }

    private void commit(CommitTransactionRequest request, ServerCall<?, CommitTransactionResponse> call) {
        heard.add("commit " + request.getTransaction().getState().byteAt(0));
        Status lost = commitIsLost;
        commitIsLost = null;
        committed = !isFenced;
        if (lost != null) call.close(lost, new Metadata());
        else if (isFenced) call.close(ENDED, new Metadata());
        else InMemoryNode.end(call, CommitTransactionResponse.getDefaultInstance());
    }

    private void abort(AbortTransactionRequest request, ServerCall<?, AbortTransactionResponse> call) {
        heard.add("abort " + request.getTransaction().getState().byteAt(0));
        if (committed || isFenced) call.close(ENDED, new Metadata());
        else InMemoryNode.end(call, AbortTransactionResponse.getDefaultInstance());
    }

    private static TransactionSummary.Builder summary() {
        return TransactionSummary.newBuilder()
                .setTransactionalId("billing")
                .setState("Ongoing")
                .setProducerId(7)
                .setStartedMs(1_767_225_600_000L);
    }

    private void list(ListTransactionsRequest request, ServerCall<?, ListTransactionsResponse> call) {
        InMemoryNode.end(
                call,
                ListTransactionsResponse.newBuilder()
                        .addTransactions(summary())
                        .addTransactions(summary().setState("Empty").clearStartedMs())
                        .build());
    }

    private void listOpen(ListOpenTransactionsRequest request, ServerCall<?, ListOpenTransactionsResponse> call) {
        InMemoryNode.end(
                call,
                ListOpenTransactionsResponse.newBuilder()
                        .addTransactions(OpenTransaction.newBuilder()
                                .setTopic(request.getTopic())
                                .setPartition(2)
                                .setFirstOffset(40)
                                .setProducerId(7))
                        .build());
    }

    private void describe(DescribeTransactionRequest request, ServerCall<?, DescribeTransactionResponse> call) {
        InMemoryNode.end(
                call,
                DescribeTransactionResponse.newBuilder()
                        .setTransaction(summary())
                        .setEpoch(3)
                        .setTimeoutMs(60_000)
                        .addPartitions(TransactionPartition.newBuilder().setTopic("lines"))
                        .addGroups("readers")
                        .build());
    }

    private void forceAbort(ForceAbortRequest request, ServerCall<?, ForceAbortResponse> call) {
        heard.add("force "
                + (request.hasHanging() ? request.getHanging().getProducerId() : request.getTransactionalId()));
        InMemoryNode.end(call, ForceAbortResponse.getDefaultInstance());
    }
}
