package akkord.sharding.controller;

import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorSystem;
import akkord.protocol.controller.ControllerAccess;
import akkord.protocol.controller.ControllerCommand;
import akkord.protocol.domain.ErrorCode;
import akkord.protocol.domain.RefusedException;
import akkord.sharding.ask.Asks;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Sends requests to the controller, on this node or another. While no controller is known, a bounded number of requests
 * wait for one. Thread-safe.
 */
public final class ControllerLink implements ControllerAccess {

    private final ActorSystem<?> system;
    private final Duration askTimeout;
    private final int waitingMax;
    private final int askedMax;
    private final List<CompletableFuture<Tenure>> waiting = new ArrayList<>();
    private final List<Consumer<ActorRef<ControllerCommand>>> listeners = new ArrayList<>();
    private final List<LongConsumer> versionListeners = new ArrayList<>();

    /** The pending requests, each with the tenure of the controller it was sent to. */
    private final Map<CompletableFuture<?>, Tenure> pending = new ConcurrentHashMap<>();

    private @Nullable Tenure present;
    private long tenures;

    /** A period during which one controller is known without interruption. */
    private record Tenure(ActorRef<ControllerCommand> controller, long number) {}

    /**
     * @param waitingMax the limit of requests that wait for a controller
     * @param askedMax the limit of requests in flight
     */
    public ControllerLink(ActorSystem<?> system, Duration askTimeout, int waitingMax, int askedMax) {
        this.askedMax = askedMax;
        this.system = system;
        this.askTimeout = askTimeout;
        this.waitingMax = waitingMax;
    }

    @Override
    public <R> CompletionStage<R> ask(Function<ActorRef<R>, ControllerCommand> command) {
        long deadlineNanos = System.nanoTime() + askTimeout.toNanos();
        return presentOrNext().thenCompose(tenure -> {
            if (pending.size() >= askedMax) return tooMany();
            Duration left = Duration.ofNanos(Math.max(1, deadlineNanos - System.nanoTime()));
            CompletableFuture<R> answer = Asks.ask(system, tenure.controller(), left, command);
            pending.put(answer, tenure);
            // if the tenure ended before the put above, this request was not failed with the others
            if (!isPresent(tenure)) lose(answer);
            return answer.whenComplete((reply, failure) -> pending.remove(answer));
        });
    }

    private static <R> CompletionStage<R> tooMany() {
        return CompletableFuture.failedFuture(new RefusedException(
                ErrorCode.NOT_CONTROLLER, "too many requests wait for the cluster's controller already; try again"));
    }

    private synchronized boolean isPresent(Tenure tenure) {
        return tenure.equals(present);
    }

    /** Fails the requests sent to a lost controller, which would otherwise wait for their timeout. */
    private void failPendingRequests(Tenure ended) {
        pending.forEach((answer, tenure) -> {
            if (tenure.equals(ended)) lose(answer);
        });
    }

    private static void lose(CompletableFuture<?> answer) {
        answer.completeExceptionally(new RefusedException(
                ErrorCode.NOT_CONTROLLER,
                "the cluster's controller was lost while it was asked: it is not known whether it has done what was"
                        + " asked"));
    }

    /** Calls {@code listener} with the present controller, if there is one, and with every later one. */
    public void listen(Consumer<ActorRef<ControllerCommand>> listener) {
        Tenure now;
        synchronized (this) {
            listeners.add(listener);
            now = present;
        }
        if (now != null) listener.accept(now.controller());
    }

    /** Calls {@code listener} with the minimum metadata version of each announcement. */
    public synchronized void listenToVersions(LongConsumer listener) {
        versionListeners.add(listener);
    }

    void imageIsAtLeast(long version) {
        List<LongConsumer> toNotify;
        synchronized (this) {
            toNotify = List.copyOf(versionListeners);
        }
        toNotify.forEach(listener -> listener.accept(version));
    }

    /** Makes {@code ref} the current controller. */
    void found(ActorRef<ControllerCommand> ref) {
        Tenure former;
        Tenure begun;
        List<CompletableFuture<Tenure>> served;
        List<Consumer<ActorRef<ControllerCommand>>> toNotify;
        synchronized (this) {
            former = present;
            if (former != null && ref.equals(former.controller())) return;
            begun = new Tenure(ref, tenures++);
            present = begun;
            served = List.copyOf(waiting);
            toNotify = List.copyOf(listeners);
        }
        if (former != null) failPendingRequests(former);
        served.forEach(waiter -> waiter.complete(begun));
        toNotify.forEach(listener -> listener.accept(ref));
    }

    /** Clears the current controller if it is {@code ref}. */
    void lost(ActorRef<ControllerCommand> ref) {
        Tenure ended;
        synchronized (this) {
            ended = present;
            if (ended == null || !ref.equals(ended.controller())) return;
            present = null;
        }
        failPendingRequests(ended);
    }

    private CompletionStage<Tenure> presentOrNext() {
        CompletableFuture<Tenure> waiter = new CompletableFuture<>();
        synchronized (this) {
            if (present != null) return CompletableFuture.completedFuture(present);
            if (waiting.size() >= waitingMax)
                return CompletableFuture.failedFuture(new RefusedException(
                        ErrorCode.NOT_CONTROLLER,
                        "the cluster has no controller now, and too many requests wait for one already"));
            waiting.add(waiter);
        }
        return waiter.orTimeout(askTimeout.toMillis(), TimeUnit.MILLISECONDS).handle((found, failure) -> {
            synchronized (this) {
                waiting.remove(waiter);
            }
            if (found != null) return found;
            throw new CompletionException(
                    new TimeoutException("the cluster has had no controller for " + askTimeout.toMillis() + " ms"));
        });
    }
}
