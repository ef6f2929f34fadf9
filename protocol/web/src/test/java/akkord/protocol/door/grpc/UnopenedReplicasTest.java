package akkord.protocol.door.grpc;

import static org.assertj.core.api.Assertions.assertThat;

import akkord.protocol.domain.ErrorCode;
import akkord.protocol.domain.Refusal;
import akkord.protocol.domain.TopicPartition;
import akkord.protocol.grpc.v1.ListOpenTransactionsRequest;
import akkord.protocol.grpc.v1.ListOpenTransactionsResponse;
import akkord.protocol.grpc.v1.ProduceRequest;
import akkord.protocol.grpc.v1.ProduceResponse;
import io.grpc.Status;
import org.junit.jupiter.api.Test;

/** Calls to a node that serves while it opens its replicas. */
class UnopenedReplicasTest extends DoorCalls {

    @Test
    void aWriteRequestsAllReplicasOfItsTopicAtOnceAndDoesNotWaitForAnOfflineOne() throws Exception {
        create("written", 3);
        door.node.partition("written", 2).goOffline(new Refusal(ErrorCode.KAFKA_STORAGE_ERROR, "damaged"));
        TopicPartition second = new TopicPartition("written", 1);
        door.node.lookupsUntilOpen.put(new TopicPartition("written", 0), Integer.MAX_VALUE);
        door.node.lookupsUntilOpen.put(second, Integer.MAX_VALUE);

        ProduceRequest request = one("written", "x").toBuilder().setPartition(1).build();
        var stream = door.stream("akkord.v1.Producer/ProduceStream", request, ProduceResponse.getDefaultInstance())
                .send(request);
        await(() -> door.node.lookupsUntilOpen.get(second) < Integer.MAX_VALUE);
        door.node.lookupsUntilOpen.clear();

        assertThat(stream.next().getError().getMessage()).isEmpty();
        assertThat(door.node.partition("written", 1).view().highWatermark()).isOne();
        stream.halfClose();
    }

    @Test
    void aListOfOpenTransactionsIsRefusedRatherThanIncomplete() {
        create("listed", 1);
        door.node.lookupsUntilOpen.put(new TopicPartition("listed", 0), Integer.MAX_VALUE);
        var request = ListOpenTransactionsRequest.newBuilder()
                .setTopic("listed")
                .setOnlyHere(true)
                .build();

        Status refusal = door.refusal(
                "akkord.v1.Transactions/ListOpen", request, ListOpenTransactionsResponse.getDefaultInstance());

        assertThat(refusal.getCode()).isEqualTo(Status.Code.UNAVAILABLE);
    }

    @Test
    void aFetchUpToTheEndWaitsForItsReplica() throws Exception {
        produce(one("read", "x"));
        // A fetch that does not wait is refused at its third lookup.
        door.node.lookupsUntilOpen.put(new TopicPartition("read", 0), 3);

        var stream = fetchStream(
                from("read", 0, earliest()).toBuilder().setUntilEnd(true).build());

        assertThat(stream.next().getPartitions(0).getRecordsCount()).isOne();
    }
}
