package akkord.actors.group;

import akkord.actors.group.core.UnverifiedCommit;
import akkord.protocol.domain.ErrorCode;
import akkord.protocol.domain.Refusal;
import akkord.protocol.domain.RefusedException;
import akkord.protocol.time.Stages;
import akkord.protocol.transaction.TransactionReply.Joined;

/** A group's message to itself with the transaction coordinator's reply, or a refusal if the request failed. */
record CommitVerified(UnverifiedCommit commit, Joined answer) {

    static Joined unanswered(Throwable failure) {
        Throwable cause = Stages.cause(failure);
        return Joined.refused(
                cause instanceof RefusedException refused
                        ? refused.refusal()
                        : new Refusal(
                                ErrorCode.COORDINATOR_NOT_AVAILABLE,
                                "the coordinator of the transaction cannot be asked: " + cause.getMessage()));
    }
}
