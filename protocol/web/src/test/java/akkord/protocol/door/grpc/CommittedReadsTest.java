package akkord.protocol.door.grpc;

import static org.assertj.core.api.Assertions.assertThat;

import akkord.protocol.grpc.v1.BeginTransactionRequest;
import akkord.protocol.grpc.v1.BeginTransactionResponse;
import akkord.protocol.grpc.v1.FetchRequest;
import akkord.protocol.grpc.v1.FetchResponse;
import akkord.protocol.grpc.v1.FetchedRecord;
import akkord.protocol.grpc.v1.PartitionRecords;
import akkord.protocol.grpc.v1.Transaction;
import java.util.List;
import org.junit.jupiter.api.Test;

class CommittedReadsTest extends DoorCalls {

    private static Transaction begin(String id) {
        return door.call(
                        "akkord.v1.Transactions/Begin",
                        BeginTransactionRequest.newBuilder()
                                .setTransactionalId(id)
                                .build(),
                        BeginTransactionResponse.getDefaultInstance())
                .getTransaction();
    }

    /** Writes in a transaction that begins with it. @return its producer */
    private static long write(String topic, String id, String... values) {
        MemoryPartition log = door.node.partition(topic, 0);
        Transaction transaction = begin(id);
        log.openFrom(log.view().logEndOffset());
        for (String value : values)
            transaction = produce(one(topic, value).toBuilder()
                            .setTransaction(transaction)
                            .build())
                    .getTransaction();
        return door.node.transactions.known.get(id).producerId();
    }

    private static List<String> values(PartitionRecords records) {
        return records.getRecordsList().stream()
                .map(FetchedRecord::getValue)
                .map(value -> value.toStringUtf8())
                .toList();
    }

    private static PartitionRecords read(FetchRequest request) {
        return fetch(request).getPartitions(0);
    }

    @Test
    void openTransactionsEndWhatIsReadAndAbortedOnesAreLeftOut() {
        create("mixed", 1);
        produce(one("mixed", "a"));
        long producer = write("mixed", "mixing", "b", "c");
        produce(one("mixed", "d"));
        FetchRequest all = from("mixed", 0, earliest());

        PartitionRecords open = read(all);
        assertThat(values(open)).containsExactly("a");
        assertThat(open.getNextOffset()).isEqualTo(1);
        assertThat(open.getLastStableOffset()).isEqualTo(1);
        assertThat(open.getHighWatermark()).isEqualTo(4);
        assertThat(values(read(all.toBuilder().setUncommitted(true).build()))).containsExactly("a", "b", "c", "d");

        door.node.partition("mixed", 0).end(producer, false);
        await(() -> door.node.partition("mixed", 0).view().logEndOffset() == 5);
        PartitionRecords aborted = read(all);
        assertThat(values(aborted)).containsExactly("a", "d");
        assertThat(aborted.getNextOffset()).as("behind the marker").isEqualTo(5);
        assertThat(values(read(all.toBuilder().setUncommitted(true).build()))).containsExactly("a", "b", "c", "d");
    }

    @Test
    void aStreamWaitsForTheEndOfATransactionAndGoesOnOverWhatWasAborted() throws Exception {
        create("followed", 1);
        RunningDoor.Stream<FetchRequest, FetchResponse> stream = fetchStream(from("followed", 0, earliest()));
        long producer = write("followed", "first", "a", "b");
        door.node.partition("followed", 0).end(producer, true);
        assertThat(values(stream.next().getPartitions(0))).containsExactly("a", "b");

        long second = write("followed", "second", "c");
        door.node.partition("followed", 0).end(second, false);
        PartitionRecords passed = stream.next().getPartitions(0);
        assertThat(values(passed)).isEmpty();
        assertThat(passed.getNextOffset()).isEqualTo(5);

        produce(one("followed", "d"));
        assertThat(values(stream.next().getPartitions(0))).containsExactly("d");
        stream.cancel();
    }

    @Test
    void aLongRunOfAbortedRecordsHoldsNobodyUp() {
        create("long", 1);
        String large = "x".repeat(900_000);
        long producer = write(
                "long", "lengthy", java.util.Collections.nCopies(30, large).toArray(String[]::new));
        door.node.partition("long", 0).end(producer, false);
        produce(one("long", "behind"));

        FetchRequest waiting = from("long", 0, earliest()).toBuilder()
                .setMaxBytes(1)
                .setMaxWaitMs(30_000)
                .build();
        assertThat(values(read(waiting))).containsExactly("behind");
        PartitionRecords atOnce =
                read(from("long", 0, earliest()).toBuilder().setMaxBytes(1).build());
        assertThat(values(atOnce)).isEmpty();
        assertThat(atOnce.getNextOffset()).as("so far it has come").isBetween(5L, 30L);
    }

    @Test
    void theLatestCommittedRecordIsBeforeAnOpenTransaction() {
        create("latest", 1);
        produce(one("latest", "a"));
        write("latest", "later", "b");

        FetchRequest request =
                from("latest", 0, latest()).toBuilder().setUntilEnd(true).build();
        assertThat(read(request).getNextOffset()).isEqualTo(1);
        assertThat(read(request.toBuilder().setUncommitted(true).build()).getNextOffset())
                .isEqualTo(2);
    }
}
