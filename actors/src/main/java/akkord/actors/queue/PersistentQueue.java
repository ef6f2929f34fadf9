package akkord.actors.queue;

import akka.actor.typed.ActorRef;
import akkord.actors.gather.DecidedWrite;
import akkord.actors.gather.Decider;
import akkord.actors.gather.KeyOrderLog;
import akkord.actors.gather.Reminder;
import akkord.actors.gather.Self;
import akkord.actors.gather.TimerMemory;
import akkord.actors.gather.UnansweredRequests;
import akkord.actors.queue.core.QueueCore;
import akkord.actors.queue.core.QueueDecision;
import akkord.actors.queue.core.QueueEffect;
import akkord.actors.queue.core.QueueEvent;
import akkord.actors.queue.core.QueueSnapshot;
import akkord.protocol.domain.ErrorCode;
import akkord.protocol.domain.Refusal;
import akkord.protocol.domain.TopicId;
import akkord.protocol.memory.NodeMemory;
import akkord.protocol.memory.StateAccount;
import akkord.protocol.memory.core.StateKind;
import akkord.protocol.metadata.Incarnation;
import akkord.protocol.metadata.MetadataImage;
import akkord.protocol.metadata.TopicImage;
import akkord.protocol.policy.Policies;
import akkord.protocol.queue.QueueConfig;
import akkord.protocol.queue.field.QueuePolicies;
import akkord.protocol.queue.keeper.KeeperChores.Copy;
import akkord.protocol.queue.keeper.KeeperCommand;
import akkord.protocol.queue.keeper.KeeperReply;
import akkord.protocol.queue.keeper.KeeperRequest;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Connects a queue's core to the journal: passes it the requests, persists its events, and then runs its effects. */
final class PersistentQueue implements Decider<QueueEvent, QueueCore> {

    private static final Logger LOG = LoggerFactory.getLogger(PersistentQueue.class);

    /** Timers that fall due within this time share a write. */
    private static final long WAKE_MILLIS_MIN = 10;

    private static final long WARN_INTERVAL_MILLIS = 60_000;

    /** The result of {@link QueueEffect.CatchUp}. */
    record CaughtUp() {}

    /** The result of {@link QueueEffect.ReadSizes}. */
    record SizesRead(List<Integer> bodyBytes) {}

    private final Self self;
    private final QueueContext context;
    private final TopicId queue;
    private final Runnable passivate;
    private final TimerMemory timers;
    private final StateAccount copyMemory;
    private final QueueCore core;
    private final KeyOrderLog keyLog = new KeyOrderLog();
    private final UnansweredRequests<KeeperCommand> unanswered = new UnansweredRequests<>(PersistentQueue::refuse);

    /** Null until this node's metadata has the queue. It has the options in effect. */
    private @Nullable QueueConfig config;

    /** The stored definition and the policies from which {@link #config} was derived. */
    private @Nullable String definition;

    private Policies policies = Policies.NONE;

    private boolean recovering = true;
    private boolean isStopping;
    private boolean hasEventsSinceSnapshot;
    private long ticksWithoutRequest;
    private long ticksWithoutEvent;
    private long warnFromMillis;

    PersistentQueue(Self self, QueueContext context, TopicId queue, Runnable passivate) {
        this.self = self;
        this.context = context;
        this.queue = queue;
        this.passivate = passivate;
        this.timers = new TimerMemory(self);
        this.copyMemory = NodeMemory.state(self.actor().getSystem()).open(StateKind.TOPICS);
        this.core = new QueueCore(context.settings().limits(), this::hasProcessEnded, now());
    }

    /** Answers a command that this keeper will not execute. */
    static void refuse(KeeperCommand command) {
        if (command instanceof KeeperCommand.Ask ask) ask.replyTo().tell(unavailable("is busy or has stopped here"));
    }

    @Override
    public QueueCore empty() {
        return core;
    }

    @Override
    public QueueCore apply(QueueCore state, QueueEvent event) {
        hasEventsSinceSnapshot = true;
        ticksWithoutEvent = 0;
        if (recovering) core.replay(event);
        return core;
    }

    @Override
    public Object snapshot(QueueCore state) {
        hasEventsSinceSnapshot = false;
        return core.snapshot();
    }

    @Override
    public QueueCore restore(Object snapshot) {
        core.load((QueueSnapshot) snapshot);
        return core;
    }

    @Override
    public boolean callsForSnapshot(QueueEvent event) {
        return event instanceof QueueEvent.Parked;
    }

    @Override
    public boolean hasLargeState() {
        return core.keyBytes() > 0;
    }

    @Override
    public boolean writesOften() {
        return true;
    }

    @Override
    public void recovered(QueueCore state) {
        recovering = false;
        tickLater();
    }

    @Override
    public boolean hasEnded() {
        return core.isForgotten();
    }

    @Override
    public void stopped() {
        timers.release();
        copyMemory.close();
        unanswered.refuseAll();
    }

    @Override
    public DecidedWrite<QueueEvent> decide(QueueCore state, List<?> messages) {
        core.setRoomForTimers(timers.hasRoomBeside(core.timerCount(), core.keyBytes()));
        if (config != null && core.isFullOfKeys())
            keyLog.full("queue " + config.name(), "akkord.queue.key-order-size-max", now());
        configure();
        boolean confirms = false;
        for (Object message : messages) {
            if (message instanceof KeeperCommand.Ask ask) {
                onAsk(ask);
                confirms |= ask.request() instanceof KeeperRequest.Count
                        || ask.request() instanceof KeeperRequest.ReserveRoom
                        || ask.request() instanceof KeeperRequest.Touch
                        || ask.request() instanceof KeeperRequest.Resolve;
            } else if (message instanceof Copy ended) onCopyEnded(ended);
            else if (message instanceof SizesRead read) core.sizesRead(read.bodyBytes());
            else if (message instanceof CaughtUp) core.caughtUp(now());
            else if (message == Reminder.DEADLINE) self.awake();
            else if (message == Reminder.IDLE_CHECK) onTick();
            else if (message == KeeperCommand.Stop.STOP) isStopping = true;
        }
        if (config == null && !core.isForgotten()) return new DecidedWrite<>(List.of(), () -> {}, isStopping);
        QueueDecision decision = core.decide(now());
        return new DecidedWrite<>(List.of(decision.events()), () -> run(decision.effects()), isStopping, confirms);
    }

    private void configure() {
        MetadataImage image = context.metadata().get();
        TopicImage topic = image.topic(queue).orElse(null);
        if (topic == null
                || (Objects.equals(definition, topic.config().get(QueueConfig.KEY))
                        && policies.isSameAs(image.policies()))) return;
        definition = topic.config().get(QueueConfig.KEY);
        policies = image.policies();
        config = QueueConfig.of(topic)
                .map(own -> new QueueConfig(own.name(), QueuePolicies.effective(own, policies)))
                .orElse(null);
        if (config != null) core.configure(config.options(), now());
    }

    private void onAsk(KeeperCommand.Ask ask) {
        ticksWithoutRequest = 0;
        if (config == null && !(ask.request() instanceof KeeperRequest.Forget))
            ask.replyTo().tell(unavailable("is on a node that does not know the queue yet"));
        else core.handle(ask.request(), unanswered.until(ask, ask.replyTo()), now());
    }

    private void onTick() {
        tickLater();
        if (config != null) core.tick(now());
        MetadataImage image = context.metadata().get();
        if (config != null) core.forgetSources(image.topicNames()::containsKey);
        copyMemory.set(core.copyBytes());
        long idleTicks = context.settings().passivateAfter().toMillis()
                / context.settings().limits().tickMillis();
        boolean isUnparked = hasEventsSinceSnapshot && config != null && !core.isForgotten();
        ticksWithoutRequest++;
        if (++ticksWithoutEvent >= idleTicks && isUnparked) core.park();
        else if (ticksWithoutRequest >= idleTicks && !isUnparked && (config == null || core.isIdle())) passivate.run();
    }

    private void onCopyEnded(Copy ended) {
        core.lettersCopied(ended.copied(), ended.refused(), now());
        Throwable failure = ended.failure();
        if (failure == null || config == null || core.isForgotten() || now() < warnFromMillis) return;
        warnFromMillis = now() + WARN_INTERVAL_MILLIS;
        LOG.warn(
                "the dead letters of queue {} cannot be copied to {} now, and wait: {}",
                config.name(),
                config.options().deadLetterExchange() == null
                        ? config.options().deadLetterQueue()
                        : "the exchange '" + config.options().deadLetterExchange() + "'",
                (failure.getCause() == null ? failure : failure.getCause()).getMessage());
    }

    private void run(List<QueueEffect> effects) {
        for (QueueEffect effect : effects) {
            if (effect instanceof QueueEffect.Answer answer) answer.to().accept(answer.reply());
            else if (isStopping) continue;
            else if (effect instanceof QueueEffect.CopyLetters letters) copy(letters);
            else if (effect instanceof QueueEffect.ReadSizes read) readSizes(read);
            else if (effect instanceof QueueEffect.CatchUp) catchUp();
            else if (effect instanceof QueueEffect.ResolveCommit resolve)
                context.chores().get().thenCompose(chores -> chores.resolve(queue, resolve.commit()));
            else if (effect instanceof QueueEffect.DeleteQueue)
                context.chores().get().thenCompose(chores -> chores.delete(queue));
        }
        long now = now();
        self.wakeBy(Math.max(core.nextDeadlineMillis(), now + WAKE_MILLIS_MIN), now);
    }

    private void readSizes(QueueEffect.ReadSizes read) {
        ActorRef<Object> ref = self.ref();
        context.chores()
                .get()
                .thenCompose(chores -> chores.bodySizes(queue, read.offsets()))
                .whenComplete((sizes, failure) -> ref.tell(new SizesRead(failure == null ? sizes : List.of())));
    }

    private void catchUp() {
        ActorRef<Object> ref = self.ref();
        context.chores().get().thenCompose(chores -> chores.catchUp(queue)).thenRun(() -> ref.tell(new CaughtUp()));
    }

    private void copy(QueueEffect.CopyLetters letters) {
        ActorRef<Object> ref = self.ref();
        context.chores()
                .get()
                .thenCompose(chores -> chores.copyDeadLetters(queue, letters.letters()))
                .whenComplete((copied, failure) ->
                        ref.tell(failure == null ? copied : new Copy(List.of(), List.of(), failure)));
    }

    private boolean hasProcessEnded(String process) {
        return context.metadata().get().nodes().values().stream()
                .anyMatch(node -> Incarnation.isBefore(process, node.incarnation()));
    }

    private void tickLater() {
        self.checkIdleIn(Duration.ofMillis(context.settings().limits().tickMillis()));
    }

    private long now() {
        return context.clock().getAsLong();
    }

    private static KeeperReply unavailable(String why) {
        return new KeeperReply.Refused(
                new Refusal(ErrorCode.COORDINATOR_NOT_AVAILABLE, "the keeper of the queue " + why + "; try again"));
    }
}
