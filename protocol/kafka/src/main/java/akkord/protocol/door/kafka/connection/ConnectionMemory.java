package akkord.protocol.door.kafka.connection;

import akkord.protocol.memory.MemoryAccount;
import akkord.protocol.memory.MemoryBudget;
import akkord.protocol.memory.core.Pool;
import io.netty.buffer.ByteBuf;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.protocol.ApiKeys;
import org.jspecify.annotations.Nullable;

/**
 * One connection's part of the node's memory budget. Counts move in steps, so a connection with little under way never takes the
 * budget's lock. Another node's connection is counted, but never waits and is never evicted. Event loop only.
 */
final class ConnectionMemory {

    /** Small, because each of many thousand connections may hold almost a step uncounted. */
    private static final long STEP_BYTES = 8 << 10;

    /** Five ordinary requests stay below it. */
    private static final long HEAP_STEP_BYTES = 16 << 10;

    /** The objects of a call and of its work in a partition, as measured. */
    private static final long CALL_BYTES = 1536;

    /** An element of a request, and the matching element of its response. */
    private static final long ELEMENT_BYTES = 128;

    /** A partition of a produce request, with its append and its call to a transaction's coordinator. */
    private static final long APPEND_BYTES = 2048;

    /** So many partitions of a produce request count as plain elements, which keeps ordinary requests below a step. */
    private static final int FEW_APPENDS = 16;

    /** A request whose elements take less is counted, but never waits. A produce request waits from one step on. */
    private static final long WAITING_BYTES_MIN = 256 << 10;

    /** A node's request waits like a client's beyond this size; a follower's fetch is smaller. */
    private static final long NODE_REQUEST_BYTES_MAX = 1 << 20;

    private final MemoryBudget budget;
    private final PartialRequests.Share partial;
    private final Runnable scheduleDrain;
    private final Runnable onEvicted;

    /** @param turn holds nothing for long: its place in the queue is the connection's turn to read more of a large request */
    private record Accounts(
            MemoryAccount receiving, MemoryAccount inFlight, MemoryAccount decoded, MemoryAccount turn) {
        void close() {
            turn.close();
            receiving.close();
            inFlight.close();
            decoded.close();
        }
    }

    /** Null until the first count, which a connection with only small requests never needs. */
    private @Nullable Accounts accounts;

    /** A request that waits for the memory of its elements. Only its bytes are kept meanwhile. */
    private record WaitingRequest(ByteBuf frame, MemoryAccount account, CompletableFuture<Long> granted) {}

    private @Nullable WaitingRequest waiting;
    private @Nullable CompletableFuture<Long> nextTurn;
    private long receivingBytes;
    private long unreadBytes;
    private long inFlightBytes;
    private long decodedBytes;
    private long sentBytesSeen;
    private boolean awaitsClient;
    private boolean isPaused;
    private boolean isOfNode;
    private boolean mediumRequestWaits;
    private boolean isClosed;

    /** @param scheduleDrain and {@code onEvicted} may be run by any thread */
    ConnectionMemory(MemoryBudget budget, PartialRequests.Share partial, Runnable scheduleDrain, Runnable onEvicted) {
        this.budget = budget;
        this.partial = partial;
        this.scheduleDrain = scheduleDrain;
        this.onEvicted = onEvicted;
    }

    private Accounts accounts() {
        if (accounts == null) {
            accounts = new Accounts(
                    budget.open(Pool.KAFKA_RECEIVING),
                    budget.open(Pool.KAFKA_IN_FLIGHT, onEvicted),
                    budget.open(Pool.KAFKA_DECODED, onEvicted),
                    budget.open(Pool.KAFKA_IN_FLIGHT));
            if (isClosed) accounts.close();
        }
        return accounts;
    }

    private void countReceiving(long bytes) {
        if (bytes != 0) accounts().receiving.add(bytes);
    }

    void servesNode() {
        isOfNode = true;
    }

    /** Whether the buffer of an incomplete request may grow. If not, a drain is scheduled when it is worth asking again. */
    boolean growRequest(int bytes) {
        boolean isExempt = isOfNode && receivingBytes + bytes <= NODE_REQUEST_BYTES_MAX;
        if (!isExempt && !(hasTurn(bytes) && partial.take(bytes))) return false;
        receivingBytes += bytes;
        countReceiving(bytes);
        return true;
    }

    /** As {@link #growRequest}, but waits only if the budget is overdrawn, so that clients with large requests do not delay it. */
    boolean beginMediumRequest(int bytes) {
        // After a wait it takes its room in any case, because giving that back wakes the next in the queue.
        if (mediumRequestWaits || budget.isOverdrawn(Pool.KAFKA_RECEIVING)) {
            mediumRequestWaits = !growRequest(bytes);
            return !mediumRequestWaits;
        }
        receivingBytes += bytes;
        countReceiving(bytes);
        return true;
    }

    /** Incomplete requests have their own bound. They wait here while complete ones and responses fill the budget. */
    private boolean hasTurn(int bytes) {
        if (nextTurn == null) {
            if (budget.available(Pool.KAFKA_IN_FLIGHT) >= bytes) return true;
            nextTurn = accounts().turn.reserve(bytes);
            nextTurn.thenRun(scheduleDrain);
        }
        return endTurn();
    }

    /** Ends the turn if it has come, so that the next connection gets one. False if it has not. */
    boolean endTurn() {
        if (nextTurn == null || !nextTurn.isDone()) return false;
        nextTurn = null;
        accounts().turn.set(0);
        return true;
    }

    void requestComplete() {
        partial.giveBack();
        countReceiving(-receivingBytes);
        receivingBytes = 0;
    }

    /** The heap that a request's elements take until it is answered. */
    static long elementBytes(ApiKeys key, int elements) {
        int appends = key == ApiKeys.PRODUCE ? Math.max(0, elements - FEW_APPENDS) : 0;
        return appends * APPEND_BYTES + (elements - appends) * ELEMENT_BYTES;
    }

    /** Reserves the {@link #elementBytes}. If they do not fit, takes over the frame, and schedules a drain when they do. */
    boolean admitOrKeep(ByteBuf frame, ApiKeys key, int elements) {
        long bytes = elementBytes(key, elements);
        if (bytes < (key == ApiKeys.PRODUCE ? HEAP_STEP_BYTES : WAITING_BYTES_MIN) || isOfNode) return true;
        MemoryAccount account = budget.open(Pool.KAFKA_DECODED);
        CompletableFuture<Long> granted = account.reserve(bytes);
        waiting = new WaitingRequest(frame, account, granted);
        if (takeAdmitted() != null) return true;

        granted.thenRun(scheduleDrain);
        return false;
    }

    /** Returns the frame that {@link #admitOrKeep} has kept, if its memory is reserved now. */
    @Nullable
    ByteBuf takeAdmitted() {
        WaitingRequest request = waiting;
        if (request == null || !request.granted.isDone()) return null;
        waiting = null;
        decodedBytes += request.granted.join();
        accounts().decoded.set(decodedBytes);
        request.account.close();
        return request.frame;
    }

    boolean hasWaitingRequest() {
        return waiting != null;
    }

    /** Counts what the calls and the waiting request hold now. */
    void update(CallQueue calls) {
        long direct = calls.heldBytes() / STEP_BYTES * STEP_BYTES + (waiting == null ? 0 : waiting.frame.capacity());
        long heap = (calls.size() * CALL_BYTES + calls.heldElementBytes()) / HEAP_STEP_BYTES * HEAP_STEP_BYTES;
        if ((direct | heap | inFlightBytes | decodedBytes) == 0) return;
        MemoryAccount inFlight = accounts().inFlight;
        MemoryAccount decoded = accounts().decoded;
        if (direct != inFlightBytes) inFlight.set(direct);
        if (heap != decodedBytes) decoded.set(heap);
        inFlightBytes = direct;
        decodedBytes = heap;
        if (isOfNode) return;
        isPaused = (direct > 0 && budget.available(Pool.KAFKA_IN_FLIGHT) == 0)
                || (heap > 0 && budget.available(Pool.KAFKA_DECODED) == 0);
        if (awaitsClient) {
            inFlight.clientTransferred(calls.sentBytes() - sentBytesSeen);
            decoded.clientTransferred(calls.sentBytes() - sentBytesSeen);
        }
        sentBytesSeen = calls.sentBytes();
        awaitsClient = (direct | heap) != 0 && calls.awaitsClient();
        if (awaitsClient) {
            inFlight.awaitClient();
            decoded.awaitClient();
        }
    }

    /** Counts in the middle of a read, which may hold hundreds of small requests. */
    void countIfMany(CallQueue calls) {
        if (calls.size() * CALL_BYTES >= decodedBytes + HEAP_STEP_BYTES) update(calls);
    }

    /** Counts the buffer of the requests that have been read and wait to be decoded. */
    void countUnread(long bytes) {
        long counted = bytes / STEP_BYTES * STEP_BYTES;
        countReceiving(counted - unreadBytes);
        unreadBytes = counted;
    }

    /** The budget is used up: the connection finishes its own requests before it reads more. */
    boolean isPaused() {
        return isPaused || hasWaitingRequest();
    }

    void close() {
        if (waiting != null) {
            waiting.account.close();
            waiting.frame.release();
            waiting = null;
        }
        isClosed = true;
        if (accounts != null) accounts.close();
    }
}
