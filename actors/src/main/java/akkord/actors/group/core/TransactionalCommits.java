package akkord.actors.group.core;

import akkord.actors.group.core.CommitRules.Checked;
import akkord.actors.group.core.GroupEvent.OffsetsPending;
import akkord.actors.group.core.GroupEvent.TransactionEnded;
import akkord.protocol.domain.Refusal;
import akkord.protocol.group.GroupReply;
import akkord.protocol.transaction.TransactionMarker;
import akkord.protocol.transaction.TransactionNumber;
import akkord.protocol.transaction.TransactionReply;
import java.util.Collections;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Handles transactional offset commits: finds their transaction, and commits or discards them when it ends.
 *
 * <p>The transaction coordinator persists the group as a participant before it replies, and ends a transaction here
 * before it begins the next. Its reply is therefore valid unless the end marker has overtaken it, so ended transactions
 * are tracked only while a reply is outstanding.
 */
final class TransactionalCommits {

    private final GroupState state;
    private final Outbox out;
    private final CommitRules rules;
    private final Map<Long, Asked> asked = new HashMap<>();

    /**
     * The outstanding verification requests for one producer.
     *
     * @param questions their number
     * @param lastEnded the latest transaction that has ended since the first of them
     */
    private record Asked(int questions, int lastEnded) {}

    TransactionalCommits(GroupState state, Outbox out, CommitRules rules) {
        this.state = state;
        this.out = out;
        this.rules = rules;
    }

    void commit(UnverifiedCommit commit) {
        asked.merge(
                commit.producerId(),
                new Asked(1, TransactionNumber.NONE),
                (before, one) -> new Asked(before.questions() + 1, before.lastEnded()));
        out.verify(commit);
    }

    /** Whether no verification is outstanding. */
    boolean isQuiet() {
        return asked.isEmpty();
    }

    void verified(UnverifiedCommit commit, TransactionReply.Joined answer, long now) {
        int lastEnded = answered(commit.producerId());
        Refusal why = answer.why() != null ? answer.why() : lateness(commit, answer.transaction(), lastEnded);
        if (why != null) {
            int offsets = commit.commit().offsets().size();
            out.answer(commit.to(), new GroupReply.OffsetsCommitted(Collections.nCopies(offsets, why)));
            return;
        }
        Checked checked = rules.checkInTransaction(commit.commit(), now);
        if (!checked.kept().isEmpty())
            out.emit(new OffsetsPending(commit.producerId(), commit.epoch(), answer.transaction(), checked.kept()));
        out.answer(commit.to(), new GroupReply.OffsetsCommitted(checked.refusals()));
    }

    /**
     * Refuses a commit whose transaction has ended during verification. A producer that keeps its epoch across
     * transactions does not say which one a commit belongs to. It begins the next only after the last has ended here,
     * so it must retry.
     */
    private static @Nullable Refusal lateness(UnverifiedCommit commit, int transaction, int lastEnded) {
        if (lastEnded == TransactionNumber.NONE) return null;
        if (!TransactionNumber.isAfter(transaction, lastEnded)) return GroupRefusals.endedTransaction();
        return commit.producer().joins() ? null : GroupRefusals.otherTransaction();
    }

    private int answered(long producerId) {
        Asked before = asked.remove(producerId);
        if (before == null) throw new IllegalStateException("nothing was asked for producer " + producerId);
        if (before.questions() > 1) asked.put(producerId, new Asked(before.questions() - 1, before.lastEnded()));
        return before.lastEnded();
    }

    void end(TransactionMarker marker, Consumer<GroupReply.TransactionEnded> to) {
        asked.computeIfPresent(
                marker.producerId(),
                (producer, before) -> TransactionNumber.isAfter(marker.transaction(), before.lastEnded())
                        ? new Asked(before.questions(), marker.transaction())
                        : before);
        PendingOffsets.Transaction open = state.pending().transaction(marker.producerId());
        if (open != null && ends(marker, open))
            out.emit(new TransactionEnded(
                    marker.producerId(), marker.commits() && marker.transaction() == open.number()));
        out.answer(to, new GroupReply.TransactionEnded(null));
    }

    /** False for a repeated marker of an earlier transaction. */
    private static boolean ends(TransactionMarker marker, PendingOffsets.Transaction open) {
        return marker.transaction() == TransactionNumber.NONE
                ? open.epoch() <= marker.epoch()
                : !TransactionNumber.isAfter(open.number(), marker.transaction());
    }
}
