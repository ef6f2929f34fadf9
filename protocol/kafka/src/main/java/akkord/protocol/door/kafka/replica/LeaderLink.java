package akkord.protocol.door.kafka.replica;

import akkord.protocol.domain.TopicId;
import akkord.protocol.door.kafka.peer.PeerChannel;
import akkord.protocol.door.kafka.replica.FollowedPartition.Stage;
import akkord.protocol.metadata.NodeImage;
import akkord.protocol.time.Backoff;
import io.netty.buffer.ByteBuf;
import io.netty.util.ReferenceCounted;
import java.net.InetAddress;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.IntConsumer;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.FetchResponseData.FetchableTopicResponse;
import org.apache.kafka.common.message.FetchResponseData.PartitionData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.protocol.Readable;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Fetches all partitions that this node follows on one leader node, over one connection, and delivers the responses.
 *
 * <pre>
 *   IDLE --connect--> CONNECTING --> CONNECTED
 *     ^                    |             |   closed, refused, silent
 *     '------- pause ------'-------------'
 * </pre>
 *
 * Normally one fetch is in flight, which the leader holds until a log grows. The next fetch waits briefly until the
 * followers have appended the last response, so that one request reports all their positions. A position that changes
 * later is sent at once in a second request, which makes the leader answer the first. Event loop only.
 */
final class LeaderLink implements PeerChannel.Listener {

    private static final Logger LOG = LoggerFactory.getLogger(LeaderLink.class);

    private static final int UNDER_WAY_MAX = 2;

    /** With backoff these retries take about 150 ms, by when all nodes have learned of an election. */
    private static final int EARLY_TRIES = 5;

    private final FetchEnvironment environment;
    private final ReplicaFetchSettings settings;
    private final int leader;
    private final IntConsumer lostUnused;
    private final FetchSessionState session;
    private final Map<FollowedPartition.Key, FollowedPartition> followed = new HashMap<>();
    private final Set<FollowedPartition> toAsk = new LinkedHashSet<>();
    private final Set<FollowedPartition> busy = new LinkedHashSet<>();

    /** When each fetch under way was sent. */
    private final Deque<Long> sentNanos = new ArrayDeque<>();

    private @Nullable PeerChannel channel;
    private @Nullable ScheduledFuture<?> gathering;
    private long sentCount;
    private long answeredCount;
    private boolean connecting;
    private boolean sendScheduled;
    private boolean ended;
    private int failures;

    /**
     * @param lostUnused called with the leader's id when the link ends because it lost its connection while it had no
     *     followers
     */
    LeaderLink(FetchEnvironment environment, int leader, IntConsumer lostUnused) {
        this.environment = environment;
        this.settings = environment.settings();
        this.leader = leader;
        this.lostUnused = lostUnused;
        this.session = new FetchSessionState(settings, environment.nodeId());
    }

    boolean isEmpty() {
        return followed.isEmpty();
    }

    /** Connects without followers and sends one empty fetch, which warms up the leader's side. */
    void standBy() {
        if (channel == null) sendSoon();
    }

    void follow(FollowedPartition follower) {
        // The leader evicts sessions that have been idle for long.
        if (followed.isEmpty()) session.restart();
        followed.put(follower.key(), follower);
        ask(follower);
    }

    /** Fetches from the follower's new or unchanged position. After an error it first waits out the backoff. */
    void moved(FollowedPartition follower) {
        busy.remove(follower);
        long leftNanos = follower.notBeforeNanos() - System.nanoTime();
        if (follower.stage() != Stage.PAUSED || leftNanos <= 0) ask(follower);
        else askIn(leftNanos, follower);
    }

    private void askIn(long nanos, FollowedPartition follower) {
        environment.loop().schedule(() -> askIfPaused(follower), nanos, TimeUnit.NANOSECONDS);
    }

    private void askIfPaused(FollowedPartition follower) {
        if (follower.stage() == Stage.PAUSED) ask(follower);
    }

    private void ask(FollowedPartition follower) {
        if (followed.get(follower.key()) != follower) return;
        follower.become(Stage.TO_ASK);
        if (!toAsk.contains(follower)) environment.throttle().admit(follower, this);
        else sendSoon();
    }

    /** Called by the throttle when it admits the follower. */
    void askNow(FollowedPartition follower) {
        toAsk.add(follower);
        sendSoon();
    }

    void unfollow(FollowedPartition follower) {
        if (!followed.remove(follower.key(), follower)) return;
        toAsk.remove(follower);
        busy.remove(follower);
        environment.throttle().forget(follower);
        session.forget(follower.key());
        sendSoon();
    }

    /** See {@link PeerChannel#abortIfTo}; the link then connects anew. */
    void disconnect(InetAddress abandoned) {
        if (channel != null) channel.abortIfTo(abandoned);
    }

    /** Ends the link and closes its connection. */
    void end() {
        ended = true;
        if (channel != null) channel.close("nothing is followed there any more");
    }

    /** Sends after the event loop's pending tasks, so that their changes share one request. */
    private void sendSoon() {
        if (sendScheduled || ended) return;
        sendScheduled = true;
        environment.loop().execute(this::send);
    }

    private void send() {
        sendScheduled = false;
        if (ended || (followed.isEmpty() && sentCount > 0)) return;
        PeerChannel open = channel;
        if (open == null) {
            connect();
            return;
        }
        boolean second = !sentNanos.isEmpty();
        long nodeEpoch = environment.nodeEpoch();
        if (session.hasStaleNodeEpoch(nodeEpoch)) {
            if (second) return;
            session.restart();
            askAllAgain();
        }
        if (second && (sentNanos.size() == UNDER_WAY_MAX || toAsk.isEmpty() || !session.isOpen())) return;
        if (!second && !busy.isEmpty() && gather()) return;
        stopGathering();
        List<FollowedPartition> asked = takeToAsk();
        open.send(session.next(asked, nodeEpoch)
                .setMaxBytes(HeldResponse.bytesToAsk(environment.memory(), settings.answerBytesMax())));
        sentCount++;
        for (FollowedPartition follower : asked) follower.askedIn(sentCount);
        sentNanos.add(System.nanoTime());
        if (!toAsk.isEmpty()) sendSoon();
    }

    /** As many as fit one request, those first that have waited longest. */
    private List<FollowedPartition> takeToAsk() {
        List<FollowedPartition> taken = new ArrayList<>();
        for (var waiting = toAsk.iterator(); waiting.hasNext() && taken.size() < settings.partitionsMax(); ) {
            taken.add(waiting.next());
            waiting.remove();
        }
        return taken;
    }

    /** Waits for the followers that are still appending. Returns false once that has taken too long. */
    private boolean gather() {
        if (gathering == null)
            gathering =
                    environment.loop().schedule(this::send, settings.gatherMax().toNanos(), TimeUnit.NANOSECONDS);
        return !gathering.isDone() && !isDue(gathering);
    }

    private static boolean isDue(ScheduledFuture<?> timer) {
        return timer.getDelay(TimeUnit.NANOSECONDS) <= 0;
    }

    private void stopGathering() {
        if (gathering != null) gathering.cancel(false);
        gathering = null;
    }

    @Override
    public void answered(Readable body, ByteBuf frame) {
        FetchResponseData answer = new FetchResponseData(body, FetchEnvironment.FETCH_VERSION);
        sentNanos.poll();
        answeredCount++;
        if (answer.errorCode() != Errors.NONE.code() || answer.sessionId() == 0) {
            refused(answer);
            return;
        }
        failures = 0;
        session.opened(answer.sessionId());
        ReferenceCounted held = HeldResponse.retain(frame, environment.memory());
        try {
            for (FetchableTopicResponse topic : answer.responses())
                for (PartitionData data : topic.partitions()) deliver(topic.topicId(), data, held);
        } finally {
            held.release();
        }
        sendSoon();
    }

    /** The leader has lost the session, or has no room for one. */
    private void refused(FetchResponseData answer) {
        PeerChannel open = channel;
        if (open != null)
            open.close("it has no fetch session for this node: "
                    + Errors.forCode(answer.errorCode()).message());
    }

    /** Drops the data if the follower's position has changed since the request that this response belongs to. */
    private void deliver(Uuid topic, PartitionData data, ReferenceCounted frame) {
        FollowedPartition.Key key = new FollowedPartition.Key(
                new TopicId(topic.getMostSignificantBits(), topic.getLeastSignificantBits()), data.partitionIndex());
        FollowedPartition follower = followed.get(key);
        if (follower == null || follower.stage() != Stage.ASKED || follower.askedIn() > answeredCount) return;
        environment.throttle().answered(follower, data);
        if (isEarly(follower, data)) {
            askIn(pause(follower), follower);
            return;
        }
        Stage next = AnswerDelivery.deliver(follower, data, frame);
        follower.become(next);
        if (next == Stage.GIVEN) busy.add(follower);
        if (next == Stage.PAUSED) pause(follower);
        else follower.succeeded();
    }

    /**
     * Whether the new leader has not yet learned of its election. The fetch is then retried here, without involving the
     * replica, because producers wait for it.
     */
    private static boolean isEarly(FollowedPartition follower, PartitionData data) {
        return data.errorCode() == Errors.UNKNOWN_LEADER_EPOCH.code() && follower.failures() < EARLY_TRIES;
    }

    private long pause(FollowedPartition follower) {
        long nanos = TimeUnit.MILLISECONDS.toNanos(pauseMillis(follower.failed()));
        follower.become(Stage.PAUSED);
        follower.pauseFor(nanos);
        return nanos;
    }

    private long pauseMillis(int failuresInRow) {
        return Backoff.of(settings.pauseMin(), settings.pauseMax()).afterFailures(failuresInRow);
    }

    private void connect() {
        if (connecting) return;
        connecting = true;
        NodeImage node = environment.node(leader);
        if (node == null) {
            lost("it is not known");
            return;
        }
        environment.connect(node, this, (opened, failure) -> connected(opened, failure));
    }

    private void connected(@Nullable PeerChannel opened, @Nullable Throwable failure) {
        if (opened == null) {
            String why = failure == null ? "no connection" : String.valueOf(failure.getMessage());
            lost(why);
        } else if (ended) {
            opened.close("nothing is followed there any more");
        } else {
            connecting = false;
            channel = opened;
            LOG.debug("following {} partitions of node {}", followed.size(), leader);
            awaitAnswers(opened);
            send();
        }
    }

    @Override
    public void closed(PeerChannel which, String why) {
        if (which != channel) return;
        channel = null;
        connecting = true;
        lost(why);
    }

    /** Reconnects and resends all positions. The first attempt is immediate. */
    private void lost(String why) {
        if (ended) return;
        if (followed.isEmpty()) {
            ended = true;
            lostUnused.accept(leader);
            return;
        }
        session.restart();
        sentNanos.clear();
        answeredCount = sentCount;
        stopGathering();
        askAllAgain();
        if (failures == 0) LOG.info("cannot fetch from node {}: {}; trying again", leader, why);
        long pauseMillis = failures == 0 ? 0 : pauseMillis(failures);
        failures++;
        environment
                .loop()
                .schedule(
                        () -> {
                            connecting = false;
                            send();
                        },
                        pauseMillis,
                        TimeUnit.MILLISECONDS);
    }

    private void askAllAgain() {
        for (FollowedPartition follower : followed.values())
            if (follower.stage() == Stage.ASKED) {
                follower.become(Stage.TO_ASK);
                toAsk.add(follower);
            }
    }

    /** Periodically checks the oldest fetch for a timeout, until the connection closes. */
    private void awaitAnswers(PeerChannel watched) {
        long timeoutNanos = settings.answerTimeout().toNanos();
        environment
                .loop()
                .schedule(
                        () -> {
                            if (watched != channel) return;
                            Long oldest = sentNanos.peek();
                            if (oldest != null && System.nanoTime() - oldest > timeoutNanos)
                                watched.close("no answer for " + TimeUnit.NANOSECONDS.toMillis(timeoutNanos) + " ms");
                            else awaitAnswers(watched);
                        },
                        Math.max(TimeUnit.MILLISECONDS.toNanos(1), timeoutNanos / 4),
                        TimeUnit.NANOSECONDS);
    }
}
