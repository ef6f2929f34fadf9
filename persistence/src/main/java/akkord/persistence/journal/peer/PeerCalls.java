package akkord.persistence.journal.peer;

import akka.actor.ActorRef;
import akka.actor.ActorSelection;
import akka.actor.Address;
import akka.actor.ExtendedActorSystem;
import akka.actor.RootActorPath;
import akkord.protocol.time.Stages;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;

/**
 * Sends requests to the journal's other nodes and serves theirs. A call ends with a response, with the other node's
 * error message, or with a timeout, after which it is unknown whether the request was executed.
 */
public final class PeerCalls implements AutoCloseable {

    private static final String DISPATCHER = "akkord.journal.peers.dispatcher";

    private final ExtendedActorSystem system;
    private final PeerAddresses addresses;
    private final PeerTuning tuning;
    private final Map<Byte, Handler> handlers = new ConcurrentHashMap<>();
    private final Map<Byte, LongAdder> made = new ConcurrentHashMap<>();
    private final Map<Long, CompletableFuture<byte[]>> pending = new ConcurrentHashMap<>();
    // Starts at a random value, so that responses meant for this node's previous process match no call.
    private final AtomicLong callIds =
            new AtomicLong(ThreadLocalRandom.current().nextLong());
    private final ActorRef actor;
    private volatile boolean closed;

    /** Serves one kind of call. May block. The message of a failure is sent to the caller. */
    @FunctionalInterface
    public interface Handler {
        CompletionStage<byte[]> handle(byte[] request) throws IOException;
    }

    /** Create at most one for an actor system. */
    public PeerCalls(ExtendedActorSystem system, PeerAddresses addresses, PeerTuning tuning) {
        this.system = system;
        this.addresses = addresses;
        this.tuning = tuning;
        this.actor = system.systemActorOf(PeerActor.props(this, tuning), PeerActor.NAME);
    }

    /** @param kind from 1 to 127 */
    public void serve(byte kind, Handler handler) {
        handlers.put(kind, handler);
    }

    /** How many calls of that kind were made so far, answered or not. */
    public long made(byte kind) {
        LongAdder count = made.get(kind);
        return count == null ? 0 : count.sum();
    }

    /** Removes all handlers, so that requests are refused until the next {@link #serve}. */
    public void serveNothing() {
        handlers.clear();
    }

    /**
     * Sends a request to another node. Fails with an {@link IOException} that says why. Callbacks run on the thread
     * that receives the response, and must not block.
     */
    public CompletableFuture<byte[]> call(int nodeId, byte kind, byte[] request, Duration timeout) {
        if (closed) return failed("This node's journal was stopped.");
        made.computeIfAbsent(kind, none -> new LongAdder()).increment();
        if (request.length > tuning.callBytesMax())
            return failed("A message of " + request.length
                    + " bytes is larger than akkord.journal.peers.call-bytes-max (" + tuning.callBytesMax() + ").");
        if (pending.size() >= tuning.callsMax())
            return failed(
                    "Too many calls wait for answers (akkord.journal.peers.calls-max = " + tuning.callsMax() + ").");
        Address address = addresses.addressOf(nodeId).orElse(null);
        if (address == null) return failedLater("The address of node " + nodeId + " is not known.");
        long call = callIds.incrementAndGet();
        CompletableFuture<byte[]> answer = new CompletableFuture<>();
        pending.put(call, answer);
        ActorSelection there = actorAt(address);
        Assembly.cut(call, kind, request, tuning.pieceBytes()).forEach(piece -> there.tell(piece, actor));
        return answer.orTimeout(timeout.toMillis(), TimeUnit.MILLISECONDS)
                .exceptionallyCompose(failure -> failure instanceof TimeoutException
                        ? failed("Node " + nodeId + " at " + address + " did not answer within " + timeout.toMillis()
                                + " ms.")
                        : CompletableFuture.failedFuture(failure))
                .whenComplete((bytes, failure) -> pending.remove(call));
    }

    private static CompletableFuture<byte[]> failed(String why) {
        return CompletableFuture.failedFuture(new IOException(why));
    }

    /** Delays the failure, since Raft retries at once and would do so a hundred times a second. */
    private CompletableFuture<byte[]> failedLater(String why) {
        return Stages.later(tuning.unknownAddressDelay(), () -> failed(why));
    }

    /**
     * Uses a selection, which is resolved for each message. An {@code ActorRef} built from the address works only if
     * the actor exists before the first message. Otherwise Artery (Akka 2.8.5) assigns a compression id to a dead
     * reference, and all messages are lost once the sender starts using that id, about a minute later.
     */
    private ActorSelection actorAt(Address address) {
        return system.actorSelection(
                new RootActorPath(address, "/").child("system").child(PeerActor.NAME));
    }

    private void send(ActorRef to, long call, byte kind, byte[] bytes) {
        Assembly.cut(call, kind, bytes, tuning.pieceBytes()).forEach(piece -> to.tell(piece, actor));
    }

    void onAnswer(long call, byte kind, byte[] bytes) {
        CompletableFuture<byte[]> answer = pending.get(call);
        // A late response: the call has timed out.
        if (answer == null) return;
        if (kind == Piece.ANSWER) answer.complete(bytes);
        else answer.completeExceptionally(new IOException(new String(bytes, StandardCharsets.UTF_8)));
    }

    void onRequest(ActorRef from, long call, byte kind, byte[] bytes) {
        try {
            dispatcher().execute(() -> handle(kind, bytes).whenComplete((answer, failure) -> {
                if (failure == null) send(from, call, Piece.ANSWER, answer);
                else refuse(from, call, reason(failure));
            }));
        } catch (RejectedExecutionException e) {
            refuse(from, call, "The node has too many calls to answer (" + DISPATCHER + ").");
        }
    }

    private CompletionStage<byte[]> handle(byte kind, byte[] bytes) {
        Handler handler = handlers.get(kind);
        if (closed || handler == null)
            return failed("The journal of the node does not serve calls of kind " + kind + ".");
        try {
            return handler.handle(bytes);
        } catch (IOException | RuntimeException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    private void refuse(ActorRef to, long call, String why) {
        send(to, call, Piece.FAILURE, why.getBytes(StandardCharsets.UTF_8));
    }

    private static String reason(Throwable failure) {
        Throwable deepest = failure;
        while (deepest.getCause() != null) deepest = deepest.getCause();
        return deepest.getMessage() == null ? deepest.toString() : deepest.getMessage();
    }

    /** A dispatcher for blocking work, since Raft's calls wait for the disk. */
    public Executor dispatcher() {
        return system.dispatchers().lookup(DISPATCHER);
    }

    /** Fails the pending calls, and stops sending and serving. */
    @Override
    public void close() {
        closed = true;
        system.stop(actor);
        pending.values().forEach(answer -> answer.completeExceptionally(new IOException("The journal was stopped.")));
    }
}
