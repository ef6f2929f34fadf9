package akkord.actors.transaction.core;

import akkord.actors.transaction.core.TransactionEvent.Joined;
import akkord.protocol.domain.Refusal;
import akkord.protocol.domain.TopicIdPartition;
import akkord.protocol.transaction.TransactionNumber;
import akkord.protocol.transaction.TransactionPhase;
import akkord.protocol.transaction.TransactionReply;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * Adds partitions and groups to a transaction. They are persisted before the producer writes to them, so that each gets
 * the end marker.
 */
final class JoinRules {

    private final TransactionOutbox out;
    private final TransactionRefusals refusals;
    private final Registration registration;
    private final JoinedParticipants participants;

    JoinRules(
            TransactionOutbox out,
            TransactionRefusals refusals,
            Registration registration,
            JoinedParticipants participants) {
        this.out = out;
        this.refusals = refusals;
        this.registration = registration;
        this.participants = participants;
    }

    /** @param onlyCheck whether to verify that all are in the transaction, without adding any */
    Attempt<TransactionReply.Joined> join(
            ProducerIdentity by, List<TopicIdPartition> partitions, List<String> groups, boolean onlyCheck, long now) {
        TransactionState state = out.state();
        if (state.phase() == TransactionPhase.DEAD
                || by.id() != state.producer().id()) return refuse(refusals.unknown(by));
        if (!by.equals(state.producer()) || !by.mayBeGiven()) return refuse(refusals.fenced(by));
        boolean isOpen = state.phase() == TransactionPhase.ONGOING;
        if (isOpen && participants.hasAll(partitions, groups))
            return Attempt.done(new TransactionReply.Joined(null, state.number()));
        if (onlyCheck) return refuse(refusals.notPartOfIt());
        if (state.isEnding()) return refusals.isEnding();
        if (!registration.isInUse(now)) return refusals.noDirectory();
        if (isOpen) record(partitions, groups, now);
        else begin(partitions, groups, now);
        participants.join(partitions, groups);
        return Attempt.done(new TransactionReply.Joined(null, out.state().number()));
    }

    private void begin(List<TopicIdPartition> partitions, List<String> groups, long now) {
        JoinedParticipants.Expected expected = participants.begin();
        Set<TopicIdPartition> allPartitions = new LinkedHashSet<>(partitions);
        allPartitions.addAll(expected.partitions());
        Set<String> allGroups = new LinkedHashSet<>(groups);
        allGroups.addAll(expected.groups());
        int number = TransactionNumber.next(out.state().number());
        out.emit(new Joined(number, List.copyOf(allPartitions), List.copyOf(allGroups), now));
    }

    /** Persists the participants that are not persisted yet. */
    private void record(List<TopicIdPartition> partitions, List<String> groups, long now) {
        TransactionState state = out.state();
        List<TopicIdPartition> newPartitions = partitions.stream()
                .filter(each -> !state.partitions().contains(each))
                .toList();
        List<String> newGroups =
                groups.stream().filter(each -> !state.groups().contains(each)).toList();
        if (!newPartitions.isEmpty() || !newGroups.isEmpty())
            out.emit(new Joined(state.number(), newPartitions, newGroups, now));
    }

    private static Attempt<TransactionReply.Joined> refuse(Refusal why) {
        return Attempt.done(TransactionReply.Joined.refused(why));
    }
}
