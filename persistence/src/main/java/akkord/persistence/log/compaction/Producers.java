package akkord.persistence.log.compaction;

import akkord.persistence.log.producers.BatchMark;
import akkord.persistence.log.producers.ProducerEntry;
import akkord.protocol.transaction.TransactionNumber;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.LongStream;

/**
 * The batches and markers that compaction must keep so that producer state can be rebuilt from the log alone: those
 * that detect a producer's retries and give its current epoch. Thread-safe.
 */
public final class Producers {

    /** The base offsets of the producers' last batches, sorted. */
    private final long[] batches;

    /** The number of each producer's last ended transaction, by producer id. */
    private final Map<Long, Integer> ended = new HashMap<>();

    public Producers(List<ProducerEntry> known) {
        this.batches = known.stream()
                .flatMapToLong(one -> LongStream.of(
                        one.batches().stream().mapToLong(BatchMark::baseOffset).toArray()))
                .sorted()
                .toArray();
        for (ProducerEntry one : known) ended.put(one.producerId(), one.coordinatorEpoch());
    }

    /** Whether the batch's header must stay even if all its records are removed. */
    boolean need(long baseOffset) {
        return Arrays.binarySearch(batches, baseOffset) >= 0;
    }

    /** Whether this is the last marker of a producer that the log still knows. */
    boolean needMarker(long producerId, int transaction) {
        Integer latest = ended.get(producerId);
        return latest != null && !TransactionNumber.isAfter(latest, transaction);
    }
}
