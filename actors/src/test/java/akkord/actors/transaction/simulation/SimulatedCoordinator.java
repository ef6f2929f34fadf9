package akkord.actors.transaction.simulation;

import akkord.actors.transaction.core.ProducerIdentity;
import akkord.actors.transaction.core.TransactionCore;
import akkord.actors.transaction.core.TransactionEffect;
import akkord.actors.transaction.core.TransactionEffect.Answer;
import akkord.actors.transaction.core.TransactionEffect.Persist;
import akkord.actors.transaction.core.TransactionEffect.SendMarkers;
import akkord.actors.transaction.core.TransactionEvent;
import akkord.actors.transaction.core.TransactionLimits;
import akkord.actors.transaction.core.TransactionState;
import akkord.protocol.domain.Refusal;
import akkord.protocol.domain.TopicIdPartition;
import akkord.protocol.transaction.DirectoryEntry;
import akkord.protocol.transaction.TransactionMarker;
import akkord.protocol.transaction.TransactionReply;
import akkord.protocol.transaction.TransactionRequest.AddGroup;
import akkord.protocol.transaction.TransactionRequest.AddPartitions;
import akkord.protocol.transaction.TransactionRequest.End;
import akkord.protocol.transaction.TransactionRequest.InitProducer;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The coordinator of one transactional id, its entry in the directory, and its way to partitions and groups. */
final class SimulatedCoordinator extends SimulatedActor<TransactionCore, TransactionEvent, TransactionEffect> {

    static final int TIMEOUT_MILLIS = 3_000;
    private static final int TRUSTED_MILLIS = 200;
    private static final int IDLE_MILLIS = 1_500;
    private static final TransactionLimits LIMITS = new TransactionLimits(
            10_000, 1_000_000, 400, 50, TRUSTED_MILLIS, new TransactionLimits.MarkerPace(150, 5, 100, 100_000));

    private final Cluster cluster;
    private final String id;
    private final Set<TransactionMarker> sent = new HashSet<>();
    private @Nullable DirectoryEntry listed;
    private long directoryHearsMillis;
    private long askedMillis;

    SimulatedCoordinator(Cluster cluster, String id) {
        super(cluster.world(), "the coordinator of " + id);
        this.cluster = cluster;
        this.id = id;
        world.in(IDLE_MILLIS, this::checkIdle);
    }

    /** As if the producer had used most of its epochs. */
    void isOld(ProducerIdentity producer) {
        has(new TransactionEvent.ProducerGiven(producer, null, TIMEOUT_MILLIS, world.now(), null));
    }

    void init(InitProducer request, Consumer<TransactionReply.ProducerGiven> to) {
        asked(core -> core.initProducer(request, given -> answer(given, to), world.now()));
    }

    void end(End request, Consumer<TransactionReply.Ended> to) {
        boolean bumps = request.bumpsEpoch() && !world.has(Fault.END_WITHOUT_BUMP);
        End taken = new End(request.producerId(), request.epoch(), request.commits(), bumps);
        asked(core -> core.end(taken, ended -> answer(ended, to), world.now()));
    }

    void addPartitions(AddPartitions request, Consumer<TransactionReply.Joined> to) {
        asked(core -> {
            ProducerIdentity by = letThrough(core, request.producerId(), request.epoch());
            AddPartitions taken = new AddPartitions(by.id(), by.epoch(), request.partitions(), request.onlyCheck());
            return core.addPartitions(taken, joined -> answer(joined, to), world.now());
        });
    }

    void addGroup(AddGroup request, Consumer<TransactionReply.Joined> to) {
        asked(core -> {
            ProducerIdentity by = letThrough(core, request.producerId(), request.epoch());
            AddGroup taken = new AddGroup(by.id(), by.epoch(), request.group(), request.onlyCheck());
            return core.addGroup(taken, joined -> answer(joined, to), world.now());
        });
    }

    private ProducerIdentity letThrough(TransactionCore core, long producerId, short epoch) {
        ProducerIdentity present = core.state().producer();
        boolean isWrong = world.has(Fault.WRONG_EPOCH_LET_THROUGH) && present.id() == producerId;
        return isWrong ? present : new ProducerIdentity(producerId, epoch);
    }

    private <R> void answer(R reply, Consumer<R> to) {
        world.answer(() -> to.accept(reply));
    }

    private void asked(Function<TransactionCore, List<TransactionEffect>> command) {
        askedMillis = world.now();
        take(command);
    }

    @Override
    TransactionCore newCore() {
        return new TransactionCore(id, LIMITS);
    }

    @Override
    void load(TransactionCore core, Object snapshot) {
        core.load((TransactionState) snapshot);
    }

    @Override
    Object snapshot(TransactionCore core) {
        return core.state();
    }

    @Override
    void replay(TransactionCore core, TransactionEvent event) {
        core.replay(event);
    }

    @Override
    List<TransactionEffect> recovered(TransactionCore core) {
        return core.recovered(world.now());
    }

    @Override
    @Nullable
    TransactionEvent event(TransactionEffect effect) {
        if (!(effect instanceof Persist persist)) return null;
        TransactionEvent event = persist.event();
        boolean isLeftOut = world.has(Fault.JOINED_WITHOUT_RECORD) && event instanceof TransactionEvent.Joined
                || world.has(Fault.SUCCEEDED_AND_STILL_ANSWERING) && event instanceof TransactionEvent.Confirmed;
        return isLeftOut ? null : event;
    }

    @Override
    void written(TransactionCore core, long beganMillis) {
        core.written(beganMillis);
    }

    @Override
    List<TransactionEffect> timePassed(TransactionCore core) {
        return core.timePassed(world.now());
    }

    @Override
    long nextDeadlineMillis(TransactionCore core) {
        return core.nextDeadlineMillis();
    }

    @Override
    void carryOut(Instance by, TransactionEffect effect) {
        if (effect instanceof Answer<?> answer) answer.give();
        else if (effect instanceof SendMarkers markers) send(by, markers);
        else if (effect instanceof TransactionEffect.AskProducerId)
            world.in(1 + world.random.nextInt(20), () -> {
                Long fresh = world.goesWrong(50) ? null : cluster.freshProducerId();
                by.take(core -> core.producerIdAnswered(fresh, world.now()));
            });
        else if (effect instanceof TransactionEffect.Announce announce) tellDirectory(by, announce.entry());
        else if (effect instanceof TransactionEffect.Tell tell) world.note(() -> tell.message());
    }

    /** From one actor to another messages may be lost, but not overtake each other. */
    private void tellDirectory(Instance by, DirectoryEntry entry) {
        if (world.goesWrong(30)) return;
        directoryHearsMillis = Math.max(directoryHearsMillis, world.now() + 1 + world.random.nextInt(50));
        world.in(directoryHearsMillis - world.now(), () -> {
            listed = entry;
            world.answer(() -> by.take(core -> core.announced(entry, world.now())));
        });
    }

    private void send(Instance by, SendMarkers markers) {
        TransactionMarker marker = markers.marker();
        if (!sent.add(marker) && world.has(Fault.MARKER_NOT_REPEATED)) return;
        world.note(
                () -> id + ": " + marker + " to " + markers.partitions().size() + " partitions, " + markers.groups());
        for (TopicIdPartition partition : markers.partitions())
            world.send(() -> cluster.partition(partition)
                    .end(marker, why -> answered(by, markers, List.of(partition), List.of(), why)));
        for (String group : markers.groups())
            world.send(() ->
                    cluster.group(group).end(marker, () -> answered(by, markers, List.of(), List.of(group), null)));
    }

    private void answered(
            Instance by,
            SendMarkers markers,
            Collection<TopicIdPartition> partitions,
            Collection<String> groups,
            @Nullable Refusal why) {
        boolean isForAll = world.has(Fault.COMPLETED_BEFORE_ALL_ANSWERED) && why == null;
        Collection<TopicIdPartition> knowing =
                isForAll ? markers.partitions() : why == null ? new ArrayList<>(partitions) : List.of();
        world.answer(() -> by.take(core -> core.markersAnswered(
                markers.marker().transaction(), knowing, isForAll ? markers.groups() : groups, why, world.now())));
    }

    /** The directory has it woken if it was in use. */
    @Override
    void lost() {
        DirectoryEntry entry = listed;
        if (world.has(Fault.LEFT_OPEN_NOT_WOKEN) || entry == null || !entry.saysInUse()) return;
        wake(core -> core.nodeLost(world.now()));
    }

    private void checkIdle() {
        world.in(IDLE_MILLIS, this::checkIdle);
        TransactionCore awake = core();
        if (awake == null || world.now() - askedMillis < IDLE_MILLIS) return;
        takeHere(core -> core.rest(world.now()));
        if (awake.isResting()) sleep();
    }
}
