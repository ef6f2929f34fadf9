package akkord.actors.transaction.core;

import akkord.protocol.domain.ErrorCode;
import akkord.protocol.domain.Refusal;
import akkord.protocol.transaction.TransactionPhase;

/** The errors of transaction requests, with the codes of Kafka's broker and messages that say what to do. */
final class TransactionRefusals {

    private final String transactionalId;

    TransactionRefusals(String transactionalId) {
        this.transactionalId = transactionalId;
    }

    Refusal timeout(int asked, int most) {
        return new Refusal(
                ErrorCode.INVALID_TRANSACTION_TIMEOUT,
                "a transaction may take from 1 to " + most + " ms (transaction.max.timeout.ms), not " + asked);
    }

    /** The producer id does not belong to this transactional id. */
    Refusal unknown(ProducerIdentity producer) {
        return new Refusal(
                ErrorCode.INVALID_PRODUCER_ID_MAPPING,
                "producer " + producer.id() + " is not the one of transactional id " + transactionalId
                        + ": it has been given another id, or was not heard of for transactional.id.expiration.ms. Start"
                        + " it anew");
    }

    Refusal fenced(ProducerIdentity producer) {
        return new Refusal(
                ErrorCode.PRODUCER_FENCED,
                "epoch " + producer.epoch() + " of producer " + producer.id() + " is over: another producer has started"
                        + " with transactional id " + transactionalId
                        + ", or a transaction took longer than its timeout");
    }

    Refusal lateAbort() {
        return new Refusal(
                ErrorCode.INVALID_TXN_STATE,
                "the transaction of transactional id " + transactionalId + " that was to be aborted has ended already");
    }

    Refusal lateBegin() {
        return new Refusal(
                ErrorCode.OUT_OF_ORDER_SEQUENCE_NUMBER,
                "this sender has already begun a transaction of transactional id " + transactionalId
                        + " with this sequence or a higher one: use a higher sequence to begin again");
    }

    Refusal notPartOfIt() {
        return new Refusal(
                ErrorCode.TRANSACTION_ABORTABLE,
                "this is not part of an open transaction of transactional id " + transactionalId
                        + ": the transaction has ended, or nobody has added it");
    }

    Refusal nothingToEnd(boolean commits, TransactionPhase phase) {
        return new Refusal(
                ErrorCode.INVALID_TXN_STATE,
                "transactional id " + transactionalId + " has nothing to " + (commits ? "commit" : "abort") + ": it is "
                        + phase.text());
    }

    /**
     * A commit after an abort gets PRODUCER_FENCED, on which Kafka Streams restarts its producer. Any other error would
     * stop the stream thread.
     */
    Refusal oppositeOutcome(boolean commits) {
        return new Refusal(
                commits ? ErrorCode.PRODUCER_FENCED : ErrorCode.INVALID_TXN_STATE,
                "the transaction of transactional id " + transactionalId + " was "
                        + (commits
                                ? "aborted already, maybe because it took longer than its timeout"
                                : "committed already"));
    }

    <R> Attempt<R> isEnding() {
        return Attempt.later(
                ErrorCode.CONCURRENT_TRANSACTIONS,
                "the latest transaction of transactional id " + transactionalId
                        + " is still being ended: not all of its partitions and groups have answered. Ask again");
    }

    <R> Attempt<R> noProducerId() {
        return Attempt.later(
                ErrorCode.COORDINATOR_NOT_AVAILABLE, "the controller has given no producer id yet: ask again");
    }

    <R> Attempt<R> noDirectory() {
        return Attempt.later(
                ErrorCode.COORDINATOR_NOT_AVAILABLE, "the directory of transactional ids does not answer: ask again");
    }
}
