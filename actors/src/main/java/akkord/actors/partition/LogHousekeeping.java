package akkord.actors.partition;

import akka.actor.typed.Behavior;
import akka.actor.typed.SupervisorStrategy;
import akka.actor.typed.javadsl.AbstractBehavior;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Behaviors;
import akka.actor.typed.javadsl.Receive;
import akkord.persistence.log.ScrubSettings;
import akkord.protocol.domain.TopicPartition;
import akkord.protocol.partition.DamagedLogException;
import akkord.protocol.partition.LocalPartition;
import akkord.protocol.partition.PartitionCommand.ReportBadBatch;
import akkord.protocol.partition.PartitionView;
import akkord.protocol.partition.PartitionView.Role;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;

/**
 * Schedules the periodic work on a node's logs. Timers in each of thousands of idle replicas would wake them all
 * needlessly; this actor reads their views and messages only those that may have work. Spawn it once per node, on
 * {@link Partition#dispatcher()}.
 */
public final class LogHousekeeping extends AbstractBehavior<LogHousekeeping.Tick> {

    /** The periodic tasks. */
    public enum Tick {
        /** Deletes segments by retention, and rolls segments by age. */
        RETENTION,
        /** Retries logs that could not be opened. */
        REOPEN,
        /** Expires idle producers. */
        PRODUCERS,
        /** Checkpoints each log's recovery point and producer state. */
        CHECKPOINT,
        /** Checkpoints each log's high watermark. */
        HIGH_WATERMARKS
    }

    private final PartitionContext context;
    /** Each log's end offset at the last checkpoint. A log that has not grown needs no new producer checkpoint. */
    private Map<PartitionHandle, Long> endsAtCheckpoint = Map.of();

    private LogHousekeeping(ActorContext<Tick> actor, PartitionContext context) {
        super(actor);
        this.context = context;
    }

    public static Behavior<Tick> create(PartitionContext context) {
        Behavior<Tick> begin = Behaviors.setup(actor -> Behaviors.withTimers(timers -> {
            timers.startTimerWithFixedDelay(
                    Tick.RETENTION,
                    Duration.ofMillis(context.brokerSettings().now().retentionCheckIntervalMillis()));
            timers.startTimerWithFixedDelay(Tick.REOPEN, context.settings().reopenInterval());
            timers.startTimerWithFixedDelay(
                    Tick.PRODUCERS,
                    Duration.ofMillis(
                            context.brokerSettings().now().integer("producer.id.expiration.check.interval.ms")));
            timers.startTimerWithFixedDelay(
                    Tick.CHECKPOINT,
                    Duration.ofMillis(context.brokerSettings().now().checkpointIntervalMillis()));
            timers.startTimerWithFixedDelay(
                    Tick.HIGH_WATERMARKS,
                    Duration.ofMillis(
                            context.brokerSettings().now().number("replica.high.watermark.checkpoint.interval.ms")));
            actor.spawn(StrayCommands.create(), "stray-commands");
            context.logs()
                    .scrub(
                            ScrubSettings.from(actor.getSystem().settings().config()),
                            (partition, offset, damaged) -> tellOfDamage(context, partition, offset, damaged));
            return new LogHousekeeping(actor, context);
        }));
        return Behaviors.supervise(begin).onFailure(SupervisorStrategy.resume());
    }

    private static void tellOfDamage(
            PartitionContext context, TopicPartition partition, long offset, DamagedLogException damaged) {
        LocalPartition replica = context.registry().find(partition);
        if (replica != null) replica.actor().tell(new ReportBadBatch(offset, String.valueOf(damaged.getMessage())));
    }

    @Override
    public Receive<Tick> createReceive() {
        return newReceiveBuilder()
                .onMessageEquals(Tick.RETENTION, () -> sweep(OwnMessage.Sweep.SEGMENTS))
                .onMessageEquals(Tick.REOPEN, this::reopen)
                .onMessageEquals(Tick.PRODUCERS, () -> sweep(OwnMessage.Sweep.PRODUCERS))
                .onMessageEquals(Tick.CHECKPOINT, this::checkpoint)
                .onMessageEquals(Tick.HIGH_WATERMARKS, this::writeHighWatermarks)
                .build();
    }

    /**
     * A failure is harmless: after a restart, a leader has to wait for its followers' fetches to restore the high
     * watermark.
     */
    private Behavior<Tick> writeHighWatermarks() {
        for (PartitionHandle handle : context.registry().handles()) {
            PartitionView view = handle.view();
            if (view.role() != Role.OFFLINE)
                context.logs().noteHighWatermark(view.partition(), handle.highWatermarkToKeep());
        }
        try {
            context.logs().writeHighWatermarks();
        } catch (IOException trouble) {
            getContext().getLog().warn("could not checkpoint the high watermarks", trouble);
        }
        return this;
    }

    private Behavior<Tick> sweep(OwnMessage.Sweep due) {
        for (PartitionHandle handle : context.registry().handles()) if (mayHaveWork(handle.view())) handle.tell(due);
        return this;
    }

    /**
     * A log whose records were all deleted may still have producer state and files, so only logs that were never
     * written are skipped.
     */
    private static boolean mayHaveWork(PartitionView view) {
        return view.role() != Role.OFFLINE && view.logEndOffset() > 0;
    }

    private Behavior<Tick> reopen() {
        for (PartitionHandle handle : context.registry().handles())
            if (handle.view().role() == Role.OFFLINE) handle.tell(OwnMessage.Sweep.SEGMENTS);
        return this;
    }

    /** A failure only makes the next start recover more of the logs. */
    private Behavior<Tick> checkpoint() {
        checkpointProducers();
        try {
            context.logs().checkpoint();
        } catch (IOException trouble) {
            getContext().getLog().warn("the logs' checkpoint could not be written", trouble);
        }
        return this;
    }

    private void checkpointProducers() {
        Map<PartitionHandle, Long> ends = new HashMap<>();
        for (PartitionHandle handle : context.registry().handles()) {
            PartitionView view = handle.view();
            if (view.role() == Role.OFFLINE || view.logEndOffset() == 0) continue;
            ends.put(handle, view.logEndOffset());
            boolean news = !Objects.equals(endsAtCheckpoint.get(handle), view.logEndOffset());
            if (news) handle.tell(OwnMessage.Sweep.PRODUCERS_CHECKPOINT);
        }
        endsAtCheckpoint = ends;
    }
}
