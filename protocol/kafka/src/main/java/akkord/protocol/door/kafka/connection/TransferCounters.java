package akkord.protocol.door.kafka.connection;

import java.util.concurrent.atomic.LongAdder;

/**
 * Traffic counters of a door's connections.
 *
 * @param regions file regions handed to the kernel (sendfile)
 * @param regionBytes the bytes of those regions
 * @param copiedBytes bytes of records that were small enough to be copied into the response
 */
public record TransferCounters(
        LongAdder requests, LongAdder regions, LongAdder regionBytes, LongAdder copiedBytes, RequestTimes times) {

    public TransferCounters() {
        this(new LongAdder(), new LongAdder(), new LongAdder(), new LongAdder(), new RequestTimes());
    }
}
