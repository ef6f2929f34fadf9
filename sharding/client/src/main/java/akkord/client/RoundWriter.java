package akkord.client;

import akkord.client.ProducerRecord.Destination;
import akkord.protocol.grpc.v1.Compression;
import akkord.protocol.grpc.v1.ProduceRequest;
import akkord.protocol.grpc.v1.ProduceResponse;
import akkord.protocol.grpc.v1.ProducerMethods;
import akkord.protocol.grpc.v1.RecordPosition;
import akkord.protocol.grpc.v1.Transaction;
import akkord.sharding.client.AnswerStream;
import akkord.sharding.client.ServerRefusedException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Writes a round's records of a transaction through one node, which batches them: one request for each destination, all in flight
 * together.
 */
final class RoundWriter implements RecordWriter {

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
            transactionFailure = forGood;
            throw forGood;
        }
    }

    /** Sends the batches once. Leaves the records to retry in {@code open}. */
    private void attempt(Map<Destination, List<PendingRecord>> open) throws InterruptedException {
        try {
            for (Map.Entry<Destination, List<PendingRecord>> batch : open.entrySet())
                send(request(batch.getKey(), batch.getValue()));
            for (Iterator<List<PendingRecord>> batches = open.values().iterator();
                    batches.hasNext();
                    batches.remove()) {
                ProduceResponse answer = Failover.awaitAnswer(Objects.requireNonNull(stream));
                // A request is deduplicated only if it is sent again unchanged, along with all later requests.
                if (answer.hasError()) throw ServerRefusedException.of(answer.getError());
                if (answer.hasTransaction()) transaction = answer.getTransaction();
                acknowledge(batches.next(), answer);
            }
        } catch (ServerRefusedException refused) {
            endStream();
            cluster.failed(refused);
        }
    }

    private ProduceRequest request(Destination destination, List<PendingRecord> batch) {
        ProduceRequest.Builder request =
                ProduceRequest.newBuilder().setTopic(destination.topic()).setCompression(compression);
        if (destination.partition() != null) request.setPartition(destination.partition());
        request.setTransaction(transaction());
        for (PendingRecord pending : batch) request.addRecords(pending.record().content());
        return request.build();
    }

    private void send(ProduceRequest request) throws InterruptedException {
        if (stream == null) stream = cluster.node().talk(ProducerMethods.PRODUCE_STREAM, request);
        else stream.say(request);
    }

    private static void acknowledge(List<PendingRecord> batch, ProduceResponse answer) {
        for (int i = 0; i < batch.size(); i++) {
            PendingRecord pending = batch.get(i);
            RecordPosition at = answer.getPositions(i);
            String topic = pending.record().destination().topic();
            pending.acknowledgement()
                    .complete(new RecordMetadata(
                            topic, at.getPartition(), at.getOffset(), Instant.ofEpochMilli(at.getTimestampMs())));
        }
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
