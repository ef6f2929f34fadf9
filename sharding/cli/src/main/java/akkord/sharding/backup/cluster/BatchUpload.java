package akkord.sharding.backup.cluster;

import akkord.protocol.grpc.v1.BackupsMethods;
import akkord.protocol.grpc.v1.RestoreBatchesRequest;
import akkord.protocol.grpc.v1.RestoreResponse;
import akkord.protocol.services.backup.BatchParts;
import akkord.sharding.client.AkkordClient;
import akkord.sharding.client.AnswerStream;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;

/** Appends batches at given offsets through {@code Backups/RestoreBatches}. Thread-safe. */
public final class BatchUpload {

    private static final Duration ANSWER_WITHIN = Duration.ofSeconds(45);

    private final AkkordClient node;

    public BatchUpload(AkkordClient node) {
        this.node = node;
    }

    /** Returns when the batches are committed. @param request with all its batches, of any size */
    public void send(RestoreBatchesRequest request) throws IOException, InterruptedException {
        AtomicBoolean isRetry = new AtomicBoolean();
        Retries.of(() -> attempt(request.toBuilder().setRetry(isRetry.getAndSet(true))));
    }

    private RestoreResponse attempt(RestoreBatchesRequest.Builder request) throws InterruptedException {
        List<RestoreBatchesRequest> parts = BatchParts.of(request.build());
        try (AnswerStream<RestoreBatchesRequest, RestoreResponse> call =
                node.talk(BackupsMethods.RESTORE_BATCHES, parts.get(0))) {
            parts.subList(1, parts.size()).forEach(call::say);
            call.sayNoMore();
            RestoreResponse response = call.awaitNext(ANSWER_WITHIN.toNanos()) ? call.next() : null;
            if (response == null) throw new Retries.NotNowException(node.server() + " does not answer.");
            return response;
        }
    }
}
