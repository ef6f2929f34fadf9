package akkord.persistence.log.producers;

import akkord.persistence.log.producers.ProducerVerdict.Fits;
import akkord.persistence.log.producers.ProducerVerdict.Refused;
import akkord.persistence.log.producers.ProducerVerdict.Repeated;
import akkord.protocol.domain.ErrorCode;
import akkord.protocol.transaction.TransactionMarker;
import akkord.protocol.transaction.TransactionNumber;
import org.jspecify.annotations.Nullable;

/** Validates a batch or marker against its producer's state in the log. */
final class ProducerRules {

    private ProducerRules() {}

    /** Checks the epoch and the sequence numbers. */
    static ProducerVerdict judge(ProducerEntry known, short epoch, BatchMark mark) {
        if (epoch < known.epoch())
            return new Refused(
                    ErrorCode.INVALID_PRODUCER_EPOCH,
                    "epoch " + epoch + " of producer " + known.producerId() + " is over: it goes on in epoch "
                            + known.epoch());
        if (epoch > known.epoch()) return mark.baseSequence() == 0 ? Fits.FITS : outOfOrder(known, epoch, mark, 0);
        if (known.takesAnySequence()) return Fits.FITS;
        BatchMark same = known.find(mark.baseSequence(), mark.lastSequence());
        if (same != null) return new Repeated(same.baseOffset(), same.lastOffset(), same.timestampMillis());
        if (known.hasWrittenBefore(mark.baseSequence(), mark.lastSequence()))
            return new Repeated(Repeated.UNKNOWN_OFFSET, known.oldest().baseOffset() - 1, mark.timestampMillis());
        int expected = ProducerEntry.next(known.lastSequence());
        return mark.baseSequence() == expected ? Fits.FITS : outOfOrder(known, epoch, mark, expected);
    }

    private static Refused outOfOrder(ProducerEntry known, short epoch, BatchMark mark, int expected) {
        return new Refused(
                ErrorCode.OUT_OF_ORDER_SEQUENCE_NUMBER,
                "producer " + known.producerId() + " sent sequence " + mark.baseSequence() + " in epoch " + epoch
                        + " where " + expected + " was next");
    }

    /**
     * Checks that a batch with a valid sequence belongs to the open transaction or may begin a new one. It may begin
     * only a transaction that no marker has ended, since the coordinator's confirmation may be stale.
     *
     * @param transaction the {@link TransactionNumber} that the coordinator confirmed; NONE if it was not asked
     */
    static ProducerVerdict judgeTransaction(
            @Nullable ProducerEntry known, long producerId, short epoch, boolean transactional, int transaction) {
        if (known != null && known.isInTransaction()) {
            if (epoch != known.epoch()) return notEnded(known);
            return transactional ? Fits.FITS : outside(producerId);
        }
        int ended = known == null ? TransactionNumber.NONE : known.coordinatorEpoch();
        return !transactional || TransactionNumber.isAfter(transaction, ended) ? Fits.FITS : notOpen(producerId);
    }

    /**
     * Checks whether a marker may be written; null if its transaction has already ended here. A forced marker, which
     * has no transaction number, ends the open transaction unless that has a later epoch than the marker.
     */
    static @Nullable ProducerVerdict judge(@Nullable ProducerEntry known, TransactionMarker marker) {
        if (marker.transaction() != TransactionNumber.NONE) {
            int ended = known == null ? TransactionNumber.NONE : known.coordinatorEpoch();
            return TransactionNumber.isAfter(marker.transaction(), ended) ? Fits.FITS : null;
        }
        if (known == null || !known.isInTransaction()) return null;
        if (known.epoch() <= marker.epoch()) return Fits.FITS;
        return new Refused(
                ErrorCode.INVALID_PRODUCER_EPOCH,
                "the open transaction of producer " + marker.producerId() + " is of epoch " + known.epoch()
                        + ", which is later than " + marker.epoch());
    }

    private static Refused notEnded(ProducerEntry known) {
        return new Refused(
                ErrorCode.NOT_ENOUGH_REPLICAS,
                "the transaction of producer " + known.producerId() + " in epoch " + known.epoch()
                        + " has not ended here yet; try again");
    }

    private static Refused outside(long producerId) {
        return new Refused(
                ErrorCode.INVALID_TXN_STATE, "producer " + producerId + " writes outside of its open transaction");
    }

    private static Refused notOpen(long producerId) {
        return new Refused(
                ErrorCode.INVALID_TXN_STATE,
                "the transaction of producer " + producerId + " has ended, or this partition was never part of it");
    }
}
