package akkord.sharding.backup.cluster;

import akkord.protocol.grpc.v1.ReadBatchesRequest;
import akkord.protocol.grpc.v1.ReadBatchesResponse;
import akkord.sharding.client.ServerAddress;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;

/** The logs of the node in which a backup runs. Reading them without gRPC saves most of the CPU time. Thread-safe. */
public interface OwnLogs {

    /** For a backup that runs outside of the cluster. */
    OwnLogs NONE = (leader, request) -> Optional.empty();

    /** Empty if the leader is another node, or the read has failed. The caller then uses gRPC, which reports the error. */
    Optional<ReadBatchesResponse> read(ServerAddress leader, ReadBatchesRequest request) throws InterruptedException;

    /** @param self the node's address for gRPC */
    static OwnLogs of(ServerAddress self, Function<ReadBatchesRequest, CompletionStage<ReadBatchesResponse>> service) {
        return (leader, request) -> {
            if (!leader.equals(self)) return Optional.empty();
            try {
                return Optional.of(service.apply(request)
                        .toCompletableFuture()
                        .get(NodeClients.AT_ONCE.toMillis(), TimeUnit.MILLISECONDS));
            } catch (ExecutionException | TimeoutException repeatedThroughGrpc) {
                return Optional.empty();
            }
        };
    }
}
