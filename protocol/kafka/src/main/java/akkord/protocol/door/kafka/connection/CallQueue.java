package akkord.protocol.door.kafka.connection;

import akkord.protocol.door.kafka.connection.Call.Outcome;
import io.netty.channel.Channel;
import io.netty.channel.ChannelOutboundBuffer;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.List;
import java.util.function.Consumer;
import org.apache.kafka.common.protocol.ApiKeys;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The calls under way on one connection. Their answers leave in the order of the requests, as far as the client takes them. Event loop only. */
final class CallQueue {

    private static final Logger LOG = LoggerFactory.getLogger(CallQueue.class);

    private final ConnectionSettings settings;
    private final Channel channel;
    private final Liveness liveness;
    private final Runnable scheduleDrain;
    private final Consumer<String> endConnection;
    private final ResponseEncoder encoder;
    private final RequestTimes times;
    private final UnsentAnswers unsentOfAll;
    /** Unsent response bytes, without file regions. */
    private final UnsentAnswers.Share unsent;

    /** Starts small, because most connections send one request at a time. */
    private final ArrayDeque<Call> underWay = new ArrayDeque<>(1);

    private long requestBytesUnderWay;
    private long requestElementsUnderWay;
    private long elementBytesUnderWay;
    private int listingsUnderWay;
    private long regionBytesUnsent;
    private long bufferBytesUnsent;
    private long sentBytes;

    /** A response is ready, but the client has not read enough of the earlier ones. */
    private boolean stalled;

    /** @param scheduleDrain has {@link #sendReady} called soon */
    CallQueue(
            ConnectionSettings settings,
            TransferCounters counters,
            UnsentAnswers unsentOfAll,
            Channel channel,
            Liveness liveness,
            Runnable scheduleDrain,
            Consumer<String> endConnection) {
        this.settings = settings;
        this.times = counters.times();
        this.channel = channel;
        this.liveness = liveness;
        this.scheduleDrain = scheduleDrain;
        this.endConnection = endConnection;
        this.unsentOfAll = unsentOfAll;
        this.unsent = unsentOfAll.share();
        this.encoder = new ResponseEncoder(settings.regionBytesMin(), counters, this::regionSent, this::answerSent);
    }

    boolean isWithinBounds() {
        return underWay.size() < settings.requestsUnderWayMax()
                && requestBytesUnderWay < settings.requestBytesUnderWayMax()
                && requestElementsUnderWay < settings.requestElementsMax()
                && listingsUnderWay < Listings.UNDER_WAY_MAX
                && maySend();
    }

    /** Beyond these limits responses wait unserialized, so they hold no copied records and no network buffers. After the close they are dropped. */
    private boolean maySend() {
        if (!channel.isActive()) return true;
        return channel.isWritable() && regionBytesUnsent < settings.regionBytesUnsentMax() && unsent.hasRoom();
    }

    void add(Call call) {
        underWay.add(call);
        requestBytesUnderWay += call.frameBytes();
        requestElementsUnderWay += call.elements();
        elementBytesUnderWay += call.elementBytes();
        if (call.isListing()) listingsUnderWay++;
    }

    boolean isEmpty() {
        return underWay.isEmpty();
    }

    boolean hasUnfinishedProduce() {
        return underWay.stream().anyMatch(call -> call.key() == ApiKeys.PRODUCE && call.outcome() == null);
    }

    void hurryAll() {
        List.copyOf(underWay).forEach(Call::hurry);
    }

    void hurryBefore(Call later) {
        if (underWay.peek() == later) return; // as nearly always
        List.copyOf(underWay).stream().takeWhile(call -> call != later).forEach(Call::hurry);
    }

    void sendReady() {
        stalled = false;
        countUnsent();
        while (writeReady()) {
            liveness.active();
            channel.flush();
            countUnsent();
        }
        stalled = isHeadReady();
    }

    private boolean isHeadReady() {
        Call head = underWay.peek();
        return head != null && head.outcome() != null;
    }

    private boolean writeReady() {
        boolean written = false;
        // When the door's total is over its limit, count each written response before writing the next.
        while (isHeadReady() && maySend() && !(written && unsentOfAll.isFull())) {
            Call head = underWay.remove();
            requestBytesUnderWay -= head.frameBytes();
            requestElementsUnderWay -= head.elements();
            elementBytesUnderWay -= head.elementBytes();
            if (head.isListing()) listingsUnderWay--;
            written |= conclude(head);
        }
        return written;
    }

    private boolean conclude(Call call) {
        Outcome outcome = call.outcome();
        call.releaseBytes();
        call.recordTimeIn(times);
        if (outcome instanceof Outcome.HangUp hangUp) {
            endConnection.accept(hangUp.why());
            abandonUnderWay();
        }
        if (!(outcome instanceof Outcome.Answer answer)) return false;
        if (!channel.isActive()) {
            call.freeAnswer();
            return false;
        }
        try {
            ThrottledCall throttled = call.throttled();
            regionBytesUnsent += encoder.write(
                    channel, call, throttled == null ? answer : throttled.conclude(answer), !unsentOfAll.isFull());
            return true;
        } catch (IOException | RuntimeException | OutOfMemoryError fault) {
            call.freeAnswer();
            LOG.error("the answer to a {} request could not be written", call.key().name, fault);
            endConnection.accept("the answer to its " + call.key().name + " request could not be written");
            abandonUnderWay();
            return false;
        }
    }

    private void regionSent(long bytes) {
        regionBytesUnsent -= bytes;
        sentBytes += bytes;
        liveness.active();
        if (stalled || !unsent.isEmpty() || !channel.config().isAutoRead()) scheduleDrain.run();
    }

    /**
     * Called when a response's write has completed or failed. The channel lowers its pending bytes right afterwards.
     */
    void answerSent() {
        if (!unsent.isEmpty()) scheduleDrain.run();
    }

    void countUnsent() {
        ChannelOutboundBuffer written = channel.unsafe().outboundBuffer();
        long pending = written == null ? 0 : written.totalPendingWriteBytes();
        sentBytes += Math.max(0, bufferBytesUnsent - pending);
        bufferBytesUnsent = pending;
        unsent.count(pending);
    }

    /** Direct memory of the requests under way and of unsent responses. */
    long heldBytes() {
        return requestBytesUnderWay + bufferBytesUnsent;
    }

    int size() {
        return underWay.size();
    }

    long heldElementBytes() {
        return elementBytesUnderWay;
    }

    /** The total of bytes that the client has read after they were queued for it. */
    long sentBytes() {
        return sentBytes;
    }

    /** Whether responses wait for the client to read. */
    boolean awaitsClient() {
        return stalled || bufferBytesUnsent > 0;
    }

    void abandonUnderWay() {
        List<Call> abandoned = List.copyOf(underWay);
        underWay.clear();
        abandoned.forEach(Call::abandon);
    }
}
