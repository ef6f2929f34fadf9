package akkord.protocol.door.grpc;

import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.Behavior;
import akka.actor.typed.Props;
import akka.actor.typed.javadsl.AskPattern;
import akka.actor.typed.javadsl.Behaviors;
import akkord.protocol.domain.ErrorCode;
import akkord.protocol.domain.Refusal;
import akkord.protocol.transaction.TransactionAccess;
import akkord.protocol.transaction.TransactionCommand;
import akkord.protocol.transaction.TransactionListing;
import akkord.protocol.transaction.TransactionPhase;
import akkord.protocol.transaction.TransactionReply.Described;
import akkord.protocol.transaction.TransactionReply.Ended;
import akkord.protocol.transaction.TransactionReply.ProducerGiven;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;

/** Coordinators that know epochs and phases, and tell nobody of anything. */
final class MemoryTransactions implements TransactionAccess {

    static final int TIMEOUT_MILLIS_MAX = 900_000;

    private static final Duration ASK_AT_MOST = Duration.ofSeconds(20);

    /** What the next questions are answered with, so many times. */
    final AtomicInteger busy = new AtomicInteger();

    final Map<String, Described> known = new ConcurrentHashMap<>();
    private final ActorSystem<?> system;

    MemoryTransactions(ActorSystem<?> system) {
        this.system = system;
    }

    @Override
    public <R> CompletionStage<R> ask(
            String transactionalId, Duration atMost, Function<ActorRef<R>, TransactionCommand> command) {
        return ask(transactionalId, command);
    }

    @Override
    public <R> CompletionStage<R> ask(String transactionalId, Function<ActorRef<R>, TransactionCommand> command) {
        ActorRef<TransactionCommand> coordinator =
                system.systemActorOf(coordinator(transactionalId), "coordinator-" + System.nanoTime(), Props.empty());
        return AskPattern.ask(coordinator, command::apply, ASK_AT_MOST, system.scheduler());
    }

    @Override
    public CompletionStage<List<TransactionListing>> list() {
        return CompletableFuture.completedFuture(known.entrySet().stream()
                .map(each -> new TransactionListing(
                        each.getKey(),
                        each.getValue().phase(),
                        each.getValue().producerId(),
                        each.getValue().startMillis()))
                .toList());
    }

    @Override
    public CompletionStage<List<TransactionListing>> listHere() {
        return list();
    }

    /** Answers one question. */
    private Behavior<TransactionCommand> coordinator(String id) {
        return Behaviors.receive(TransactionCommand.class)
                .onMessage(TransactionCommand.InitProducer.class, init -> {
                    init.replyTo().tell(begin(id, init.request().timeoutMillis()));
                    return Behaviors.stopped();
                })
                .onMessage(TransactionCommand.End.class, end -> {
                    end.replyTo()
                            .tell(end(id, end.request().epoch(), end.request().commits()));
                    return Behaviors.stopped();
                })
                .onMessage(TransactionCommand.Describe.class, describe -> {
                    describe.replyTo().tell(known.getOrDefault(id, described(TransactionPhase.DEAD, -1, 0, 0)));
                    return Behaviors.stopped();
                })
                .build();
    }

    private ProducerGiven begin(String id, int timeoutMillis) {
        if (busy.getAndDecrement() > 0)
            return ProducerGiven.refused(new Refusal(ErrorCode.CONCURRENT_TRANSACTIONS, "the last one is being ended"));
        if (timeoutMillis > TIMEOUT_MILLIS_MAX)
            return ProducerGiven.refused(new Refusal(
                    ErrorCode.INVALID_TRANSACTION_TIMEOUT,
                    "a transaction lasts " + TIMEOUT_MILLIS_MAX + " ms at most"));
        Described before = known.get(id);
        long producerId = before == null ? known.size() : before.producerId();
        int epoch = before == null ? 0 : before.epoch() + 1;
        known.put(id, described(TransactionPhase.EMPTY, producerId, epoch, timeoutMillis));
        return new ProducerGiven(null, producerId, (short) epoch);
    }

    private Ended end(String id, short epoch, boolean commits) {
        Described now = known.get(id);
        TransactionPhase ends = commits ? TransactionPhase.COMPLETE_COMMIT : TransactionPhase.COMPLETE_ABORT;
        boolean isRepeated = now != null && epoch == now.epoch() - 1 && now.phase() == ends;
        if (!isRepeated && (now == null || epoch != now.epoch()))
            return Ended.refused(new Refusal(ErrorCode.PRODUCER_FENCED, "somebody else has begun one under " + id));
        int next = isRepeated ? now.epoch() : epoch + 1;
        known.put(id, described(ends, now.producerId(), next, now.timeoutMillis()));
        return new Ended(null, now.producerId(), (short) next);
    }

    static Described described(TransactionPhase phase, long producerId, int epoch, int timeoutMillis) {
        long startMillis = phase == TransactionPhase.ONGOING ? 1 : -1;
        return new Described(phase, producerId, (short) epoch, timeoutMillis, startMillis, List.of(), List.of("g"));
    }
}
