package akkord.actors.transaction.simulation;

import akkord.actors.group.core.ClosedConnectionLimits;
import akkord.actors.group.core.GroupCore;
import akkord.actors.group.core.GroupEffect;
import akkord.actors.group.core.GroupEffect.Answer;
import akkord.actors.group.core.GroupEffect.Persist;
import akkord.actors.group.core.GroupEffect.VerifyTransaction;
import akkord.actors.group.core.GroupEvent;
import akkord.actors.group.core.GroupLimits;
import akkord.actors.group.core.GroupSnapshot;
import akkord.actors.group.core.MemberPace;
import akkord.actors.group.core.UnverifiedCommit;
import akkord.protocol.config.BrokerSettings;
import akkord.protocol.config.GroupConfig;
import akkord.protocol.domain.Refusal;
import akkord.protocol.domain.TopicId;
import akkord.protocol.domain.TopicPartition;
import akkord.protocol.group.GroupReply.OffsetsFetched;
import akkord.protocol.group.GroupRequest.CommitOffsets;
import akkord.protocol.group.GroupRequest.FetchOffsets;
import akkord.protocol.group.GroupRequest.OffsetToCommit;
import akkord.protocol.metadata.MetadataImage;
import akkord.protocol.transaction.TransactionMarker;
import akkord.protocol.transaction.TransactionReply.Joined;
import akkord.protocol.transaction.TransactionalProducer;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/** A consumer group that has read one partition so far. */
final class SimulatedGroup extends SimulatedActor<GroupCore, GroupEvent, GroupEffect> {

    static final long UNSTABLE = -2;
    private static final TopicPartition INPUT = new TopicPartition("input", 0);
    private static final int ANSWER_MILLIS = 1_000;
    private static final long NEVER = Long.MAX_VALUE;
    private static final GroupLimits LIMITS = GroupLimits.of(
            BrokerSettings.DEFAULTS, 300_000, 10, new MemberPace(20, 500, 2), new ClosedConnectionLimits(true, 3_000));

    private final Cluster cluster;
    private final String name;

    SimulatedGroup(Cluster cluster, String name) {
        super(cluster.world(), "group " + name);
        this.cluster = cluster;
        this.name = name;
    }

    /** Every producer says what it knows of the group: nothing. */
    void commit(
            TransactionalProducer producer, long producerId, short epoch, long offset, Consumer<@Nullable Refusal> to) {
        CommitOffsets commit =
                new CommitOffsets("", null, -1, List.of(new OffsetToCommit(INPUT, TopicId.ZERO, offset, -1, "", -1)));
        take(core -> core.commitInTransaction(new UnverifiedCommit(
                commit,
                producer,
                producerId,
                epoch,
                answer -> world.answer(() -> to.accept(answer.refusals().get(0))))));
    }

    void end(TransactionMarker marker, Runnable done) {
        if (world.has(Fault.GROUP_ANSWERS_TOO_EARLY)) done.run();
        take(core -> core.endTransaction(marker, ended -> done.run()));
    }

    /** @param to the offset, 0 where there is none, or {@link #UNSTABLE} */
    void fetch(LongConsumer to) {
        FetchOffsets fetch = new FetchOffsets(List.of(INPUT), null, -1, true);
        take(core -> core.fetch(fetch, fetched -> world.answer(() -> to.accept(offset(fetched))), world.now()));
    }

    private static long offset(OffsetsFetched fetched) {
        if (fetched.pending() != null && !fetched.pending().isEmpty()) return UNSTABLE;
        return fetched.offsets().isEmpty() ? 0 : fetched.offsets().get(0).offset();
    }

    @Override
    GroupCore newCore() {
        return new GroupCore(
                name,
                LIMITS,
                prefix -> prefix + "-" + world.now(),
                () -> MetadataImage.EMPTY,
                group -> new GroupConfig(Map.of(), BrokerSettings.DEFAULTS));
    }

    @Override
    void load(GroupCore core, Object snapshot) {
        core.load((GroupSnapshot) snapshot);
    }

    @Override
    Object snapshot(GroupCore core) {
        return core.snapshot();
    }

    @Override
    void replay(GroupCore core, GroupEvent event) {
        core.replay(event);
    }

    @Override
    List<GroupEffect> recovered(GroupCore core) {
        core.recovered(world.now());
        return List.of();
    }

    @Override
    @Nullable
    GroupEvent event(GroupEffect effect) {
        return effect instanceof Persist persist ? persist.event() : null;
    }

    @Override
    List<GroupEffect> timePassed(GroupCore core) {
        return core.timePassed(world.now());
    }

    @Override
    long nextDeadlineMillis(GroupCore core) {
        return NEVER;
    }

    @Override
    void carryOut(Instance by, GroupEffect effect) {
        if (effect instanceof Answer<?> answer) answer.give();
        else if (effect instanceof VerifyTransaction verify) verify(by, verify.commit());
    }

    private void verify(Instance by, UnverifiedCommit commit) {
        boolean[] answered = new boolean[1];
        Consumer<Joined> to = joined -> {
            if (answered[0]) return;
            answered[0] = true;
            by.take(core -> core.verified(commit, joined, world.now()));
        };
        world.send(
                () -> cluster.coordinator(commit.producer().transactionalId()).addGroup(commit.question(name), to));
        Refusal late = new Refusal(akkord.protocol.domain.ErrorCode.NOT_COORDINATOR, "no answer");
        world.in(ANSWER_MILLIS, () -> to.accept(Joined.refused(late)));
    }
}
