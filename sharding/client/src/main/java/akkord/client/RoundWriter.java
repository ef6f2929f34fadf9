package akkord.client;

import akkord.client.ProducerRecord.Destination;
import akkord.protocol.grpc.v1.Compression;
import akkord.protocol.grpc.v1.Failure;
import akkord.protocol.grpc.v1.ProduceRequest;
import akkord.protocol.grpc.v1.ProduceResponse;
import akkord.protocol.grpc.v1.ProducerMethods;
import akkord.protocol.grpc.v1.RecordPosition;
import akkord.protocol.grpc.v1.Transaction;
import akkord.sharding.client.AnswerStream;
import akkord.sharding.client.ServerRefusedException;
import akkord.sharding.client.Servers;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Writes a round's records through one node, which batches them: one request for each destination, all in flight together. It serves
 * transactions, and clusters that take no batches. Outside a transaction a retry at another node may store records twice.
 */
final class RoundWriter implements RecordWriter {

    private static final String TOO_LARGE = "MESSAGE_TOO_LARGE";

    private final Failover cluster;
    private final Compression compression;
    private @Nullable AnswerStream<ProduceRequest, ProduceResponse> stream;
    private @Nullable Transaction transaction;
    private @Nullable ServerRefusedException transactionFailure;

    RoundWriter(Failover cluster, Compression compression) {
        this.cluster = cluster;
        this.compression = compression;
    }

    /** Makes later writes part of the given transaction. */
    void continueIn(Transaction next) {
        endStream();
        transaction = next;
        transactionFailure = null;
    }

    /** The transaction as of the last response. */
    Transaction transaction() {
        return Objects.requireNonNull(transaction, "a transaction was begun");
    }

    /** @throws ServerRefusedException if a record of the current transaction has failed */
    void checkTransaction() {
        if (transactionFailure != null) throw transactionFailure;
    }

    @Override
    public void write(List<PendingRecord> round) throws InterruptedException {
        checkTransaction();
        cluster.refreshNodes();
        Map<Destination, List<PendingRecord>> open = new LinkedHashMap<>();
        for (PendingRecord pending : round)
            open.computeIfAbsent(pending.record().destination(), any -> new ArrayList<>())
                    .add(pending);
        try {
            while (!open.isEmpty()) attempt(open);
            cluster.succeeded();
        } catch (ServerRefusedException forGood) {
            if (transaction != null) transactionFailure = forGood;
            throw forGood;
        }
    }

    /** Sends the batches once. Leaves the records to retry in {@code open}. */
    private void attempt(Map<Destination, List<PendingRecord>> open) throws InterruptedException {
        try {
            for (Map.Entry<Destination, List<PendingRecord>> batch : open.entrySet())
                send(request(batch.getKey(), batch.getValue()));
            ServerRefusedException retriable = null;
            for (Map.Entry<Destination, List<PendingRecord>> batch : open.entrySet()) {
                ProduceResponse answer = Failover.awaitAnswer(Objects.requireNonNull(stream));
                ServerRefusedException refusal =
                        answer.hasError() ? ServerRefusedException.of(answer.getError()) : null;
                // a transactional request is deduplicated only if it is resent unchanged, along with all later
                // requests
                if (refusal != null && transaction != null) throw refusal;
                if (answer.hasTransaction()) transaction = answer.getTransaction();
                batch.setValue(acknowledge(batch.getValue(), answer));
                if (refusal == null) continue;
                if (Servers.isAway(refusal)) retriable = refusal;
                else refuse(batch.getValue(), answer.getError());
            }
            if (retriable != null) throw retriable;
        } catch (ServerRefusedException refused) {
            endStream();
            cluster.failed(refused);
        }
        open.values().removeIf(List::isEmpty);
    }

    private ProduceRequest request(Destination destination, List<PendingRecord> batch) {
        ProduceRequest.Builder request =
                ProduceRequest.newBuilder().setTopic(destination.topic()).setCompression(compression);
        if (destination.partition() != null) request.setPartition(destination.partition());
        if (transaction != null) request.setTransaction(transaction);
        for (PendingRecord pending : batch) request.addRecords(pending.record().content());
        return request.build();
    }

    private void send(ProduceRequest request) throws InterruptedException {
        if (stream == null) stream = cluster.node().talk(ProducerMethods.PRODUCE_STREAM, request);
        else stream.say(request);
    }

    /** @return the records that were not written */
    private static List<PendingRecord> acknowledge(List<PendingRecord> batch, ProduceResponse answer) {
        if (answer.hasError() && answer.getPositionsCount() == 0) return batch;
        List<PendingRecord> unwritten = new ArrayList<>();
        for (int i = 0; i < batch.size(); i++) {
            PendingRecord pending = batch.get(i);
            RecordPosition at = answer.getPositions(i);
            String topic = pending.record().destination().topic();
            if (answer.hasError() && at.getOffset() < 0) unwritten.add(pending);
            else
                pending.acknowledgement()
                        .complete(new RecordMetadata(
                                topic, at.getPartition(), at.getOffset(), Instant.ofEpochMilli(at.getTimestampMs())));
        }
        return unwritten;
    }

    /**
     * Fails the refused records. If the request was refused as too large, only its largest records fail and the others
     * stay in {@code batch}.
     */
    private static void refuse(List<PendingRecord> batch, Failure why) {
        ServerRefusedException refusal = ServerRefusedException.of(why);
        int fromBytes = why.getReason().equals(TOO_LARGE)
                ? batch.stream().mapToInt(PendingRecord::bytes).max().orElse(0)
                : 0;
        Predicate<PendingRecord> isRefused = pending -> pending.bytes() >= fromBytes;
        batch.stream().filter(isRefused).forEach(pending -> pending.acknowledgement()
                .completeExceptionally(refusal));
        batch.removeIf(isRefused);
    }

    @Override
    public void close() {
        endStream();
    }

    private void endStream() {
        if (stream != null) stream.close();
        stream = null;
    }
}
