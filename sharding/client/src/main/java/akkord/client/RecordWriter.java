package akkord.client;

import java.util.List;

/** Writes a producer's records a round at a time. Used by one thread at a time. */
interface RecordWriter {

    /**
     * Returns when each record of the round is written or has failed, so that a retry is never overtaken by later records.
     *
     * @throws ServerRefusedException the failure of the records whose futures are not yet completed
     */
    void write(List<PendingRecord> round) throws InterruptedException;

    void close();
}
