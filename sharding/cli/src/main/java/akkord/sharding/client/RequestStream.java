package akkord.sharding.client;

import akkord.protocol.grpc.v1.ProduceRequest;
import java.time.Duration;

/** Sends produce requests without waiting for each response. Only one thread may send. */
public interface RequestStream {

    /** @throws ServerRefusedException if the stream has ended; unanswered requests may have been written */
    void send(ProduceRequest request) throws InterruptedException;

    /**
     * Half-closes the stream and waits for all responses.
     *
     * @param atMost the timeout per response; under a quota the total time is unbounded
     * @throws ServerRefusedException if some responses never came; see {@link #unansweredRecords}
     */
    void finish(Duration atMost) throws InterruptedException;

    /** The number of records that were sent but not answered. */
    long unansweredRecords();
}
