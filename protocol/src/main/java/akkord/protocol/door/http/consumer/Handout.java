package akkord.protocol.door.http.consumer;

import akkord.protocol.grpc.v1.PartitionRecords;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;

/**
 * The records of one answer, for whoever claims them first: the connection as it begins to send them, or the instance, which takes
 * them back. So records are not lost to a client that has hung up while it waited. Any thread.
 */
final class Handout {

    static final Handout NONE = new Handout(List.of());

    private final AtomicReference<List<PartitionRecords>> records;
    private final boolean isEmpty;

    Handout(List<PartitionRecords> records) {
        this.records = new AtomicReference<>(records);
        this.isEmpty = records.isEmpty();
    }

    boolean isEmpty() {
        return isEmpty;
    }

    /** None for the second who asks. */
    List<PartitionRecords> claim() {
        return records.getAndSet(List.of());
    }
}
