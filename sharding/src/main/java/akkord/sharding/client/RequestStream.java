package akkord.sharding.client;

import akkord.protocol.grpc.v1.ProduceRequest;
import java.time.Duration;

/** Takes requests that write, and does not wait for the answers to each. Sent to by one thread. */
public interface RequestStream {

    /** @throws ServerRefusedException the stream has ended; what was sent and not answered may have been written */
    void send(ProduceRequest request) throws InterruptedException;

    /**
     * Says that no more will be sent and waits for every answer.
     *
     * @param atMost for each of them: under a quota all together may take any time
     * @throws ServerRefusedException some answers never came: see {@link #unansweredRecords}
     */
    void finish(Duration atMost) throws InterruptedException;

    /** Records sent whose fate is unknown. */
    long unansweredRecords();
}
