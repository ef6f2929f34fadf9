package akkord.system;

import akkord.protocol.grpc.v1.AbortTransactionRequest;
import akkord.protocol.grpc.v1.Assigned;
import akkord.protocol.grpc.v1.BeginTransactionRequest;
import akkord.protocol.grpc.v1.CommitTransactionOffsetsRequest;
import akkord.protocol.grpc.v1.CommitTransactionRequest;
import akkord.protocol.grpc.v1.NewRecord;
import akkord.protocol.grpc.v1.Position;
import akkord.protocol.grpc.v1.ProduceRequest;
import akkord.protocol.grpc.v1.ProducerMethods;
import akkord.protocol.grpc.v1.Transaction;
import akkord.protocol.grpc.v1.TransactionsMethods;
import akkord.sharding.client.AkkordClient;
import com.google.protobuf.ByteString;

/** A transaction over gRPC, in which any node can be asked for the next thing. */
final class OneTransaction {

    private Transaction transaction;
    private ProduceRequest last;

    private OneTransaction(Transaction transaction) {
        this.transaction = transaction;
    }

    static OneTransaction begin(AkkordClient node, String id) throws InterruptedException {
        return new OneTransaction(node.call(
                        TransactionsMethods.BEGIN,
                        BeginTransactionRequest.newBuilder()
                                .setTransactionalId(id)
                                .build())
                .getTransaction());
    }

    OneTransaction write(AkkordClient node, String topic, int partition, String value) throws InterruptedException {
        last = ProduceRequest.newBuilder()
                .setTopic(topic)
                .setPartition(partition)
                .addRecords(NewRecord.newBuilder().setValue(ByteString.copyFromUtf8(value)))
                .setTransaction(transaction)
                .build();
        return writeAgain(node);
    }

    /** The last one, as if its answer had been lost. */
    OneTransaction writeAgain(AkkordClient node) throws InterruptedException {
        transaction = node.call(ProducerMethods.PRODUCE, last).getTransaction();
        return this;
    }

    /** @param member of the group; its default: nobody */
    OneTransaction commitOffset(AkkordClient node, String group, Assigned member, String topic, long offset)
            throws InterruptedException {
        node.call(
                TransactionsMethods.COMMIT_OFFSETS,
                CommitTransactionOffsetsRequest.newBuilder()
                        .setTransaction(transaction)
                        .setGroup(group)
                        .setMemberId(member.getMemberId())
                        .setGeneration(member.getGeneration())
                        .addPositions(Position.newBuilder().setTopic(topic).setOffset(offset))
                        .build());
        return this;
    }

    void commit(AkkordClient node) throws InterruptedException {
        node.call(
                TransactionsMethods.COMMIT,
                CommitTransactionRequest.newBuilder()
                        .setTransaction(transaction)
                        .build());
    }

    void abort(AkkordClient node) throws InterruptedException {
        node.call(
                TransactionsMethods.ABORT,
                AbortTransactionRequest.newBuilder().setTransaction(transaction).build());
    }
}
