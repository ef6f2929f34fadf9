package akkord.sharding.backup.cluster;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;
import static org.assertj.core.api.Assertions.assertThat;

import akkord.protocol.grpc.v1.ReadBatchesRequest;
import akkord.protocol.grpc.v1.ReadBatchesResponse;
import akkord.sharding.client.ServerAddress;
import org.junit.jupiter.api.Test;

class OwnLogsTest {

    private static final ServerAddress SELF = new ServerAddress("node", 1);
    private static final ReadBatchesRequest REQUEST = ReadBatchesRequest.getDefaultInstance();

    /** Replicas compact independently, so batches must come from the node that the caller takes them to be from. */
    @Test
    void aNodeReadsItsLogOnlyIfItIsTheLeaderThatTheBackupKnows() throws Exception {
        ReadBatchesResponse batches =
                ReadBatchesResponse.newBuilder().setStartOffset(7).build();
        OwnLogs logs = OwnLogs.of(SELF, request -> completedFuture(batches));

        assertThat(logs.read(new ServerAddress("node", 1), REQUEST)).contains(batches);
        assertThat(logs.read(new ServerAddress("node", 2), REQUEST)).isEmpty();
    }

    /** The backup tells a deleted topic from a change of leader by gRPC's status. */
    @Test
    void aFailedReadIsLeftToGrpc() throws Exception {
        OwnLogs logs = OwnLogs.of(SELF, request -> failedFuture(new IllegalStateException("no such topic")));

        assertThat(logs.read(SELF, REQUEST)).isEmpty();
    }
}
