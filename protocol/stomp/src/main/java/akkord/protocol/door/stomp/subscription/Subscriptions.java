package akkord.protocol.door.stomp.subscription;

import static akkord.protocol.door.stomp.frame.StompException.quoted;

import akkord.protocol.door.stomp.destination.Declarations;
import akkord.protocol.door.stomp.destination.Destination;
import akkord.protocol.door.stomp.destination.HeaderMapping;
import akkord.protocol.door.stomp.destination.SessionHost;
import akkord.protocol.door.stomp.frame.Command;
import akkord.protocol.door.stomp.frame.Frame;
import akkord.protocol.door.stomp.frame.StompException;
import akkord.protocol.door.stomp.frame.Version;
import akkord.protocol.queue.Outcome;
import akkord.protocol.queue.QueueName;
import akkord.protocol.queue.QueueOptions;
import akkord.protocol.roster.ClientReport;
import akkord.protocol.services.client.SubscriptionGroup;
import akkord.protocol.services.exchange.Transaction;
import akkord.protocol.services.queue.QueueInfo;
import akkord.protocol.services.queue.Queues;
import akkord.protocol.services.queue.StreamStart;
import akkord.protocol.services.space.Space;
import akkord.protocol.share.SubscriptionGroups;
import com.google.common.primitives.Longs;
import io.grpc.Status;
import io.netty.channel.Channel;
import java.time.Duration;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** The subscriptions of one connection. They take turns at its socket. Methods throw {@link StompException}. Event loop only. */
public final class Subscriptions {

    /** A durable subscription that still has a member after this time is in use by another connection. */
    private static final Duration LEAVE_TIME_MAX = Duration.ofSeconds(3);

    private static final long SUBSCRIPTION_BYTES = 1 << 10;

    /** A pattern may need a node of the reader's trie for each of its characters. */
    private static final long DESTINATION_CHAR_BYTES = 64;

    /** The actor and the streams of a share group's member. */
    private static final long DURABLE_BYTES = 32 << 10;

    private static final QueueOptions REPLY_QUEUE =
            QueueOptions.builder().kind(QueueOptions.Kind.EXCLUSIVE).build();

    private final SubscriptionContext context;
    private final Executor eventLoop;
    private final Queues queues;
    /** By id, or by destination for a subscription of STOMP 1.0 that has no id. */
    private final Map<String, OpenSubscription> byName = new HashMap<>();

    private final Map<Long, OpenSubscription> byNumber = new HashMap<>();
    /** The {@code /reply-queue/} destination of each {@code /temp-queue/}. */
    private final Map<String, String> replyQueues = new HashMap<>();

    private final Set<OpenSubscription> mayHaveMessages = new LinkedHashSet<>();
    /** The queues of the durable subscriptions to the space, by the names of {@link #byName}. */
    private final Map<String, String> durableQueues = new HashMap<>(0);

    private boolean awaitsJoin;
    private boolean isClosed;
    private long lastNumber;
    private boolean isDeliveryScheduled;

    public Subscriptions(SubscriptionContext context) {
        this.context = context;
        eventLoop = context.connection().executor();
        queues = context.declarations().queues();
    }

    /** Completes when the subscription gets every message that is sent from then on. */
    public CompletionStage<?> subscribe(Frame frame) {
        String text = frame.required("destination");
        Destination destination = context.declarations().host().destination(text);
        String id = context.version() == Version.V1_0 ? frame.header("id") : frame.required("id");
        if (frame.header("selector") != null)
            throw new StompException(
                    Status.Code.UNIMPLEMENTED, "subscriptions have no selectors; use a pattern of /topic/");
        AckMode ackMode = AckMode.of(frame);
        int asked = (int) frame.number("prefetch-count", Integer.MAX_VALUE, 0);
        int prefetchMax = context.settings().prefetchMax();
        int prefetch = asked == 0 ? prefetchMax : Math.min(asked, prefetchMax);
        if (!(destination instanceof Destination.InTopic topic)) {
            OpenSubscription.Terms terms = admit(id, text, ackMode, prefetch, null);
            CompletionStage<QueueInfo> queue = destination instanceof Destination.InExchange exchange
                    ? context.declarations().boundQueue(exchange, frame)
                    : context.declarations().queue((Destination.Queue) destination, frame);
            return start(
                    terms,
                    new QueueFeed(
                            queues,
                            queue,
                            key -> destination instanceof Destination.InExchange from ? from.withKey(key, text) : text,
                            prefetch,
                            eventLoop,
                            context.connection()::paced));
        }
        String offset = frame.header(StreamStart.ARGUMENT);
        boolean keepsPosition = isDurable(frame) && !frame.flag("auto-delete", false);
        if (offset != null && (keepsPosition || !(topic instanceof Destination.Log)))
            throw StompException.invalid(
                    StreamStart.ARGUMENT + " is only for a subscription to /log/ that is not durable");
        if (!keepsPosition) {
            TopicFeed feed = new TopicFeed(context, topic, offset);
            if (!feed.isInSpace()
                    && topic instanceof Destination.Routed
                    && topic.topic().equals(Destination.DEFAULT_TOPIC)
                    && !awaitsJoin) endAtJoin(topic);
            return start(admit(id, text, ackMode, prefetch, null), feed);
        }
        SubscriptionGroup group = group(frame, text);
        return isGroup(topic, group)
                .thenComposeAsync(
                        isGroup -> {
                            if (isClosed) throw new StompException(Status.Code.UNAVAILABLE, "the connection has ended");
                            OpenSubscription.Terms terms = admit(id, text, ackMode, prefetch, isGroup ? group : null);
                            // Without prefetch-count, the group's default applies.
                            return start(
                                    terms,
                                    isGroup
                                            ? new DurableFeed(context, topic, group, asked == 0 ? 0 : prefetch)
                                            : durableQueue(frame, (Destination.Routed) topic, terms));
                        },
                        eventLoop);
    }

    /** A durable subscription to the space is a queue, unless it is from before the spaces were joined. */
    private CompletionStage<Boolean> isGroup(Destination destination, SubscriptionGroup group) {
        SessionHost host = context.declarations().host();
        if (!host.isInSpace(destination)) return CompletableFuture.completedFuture(true);
        return host.hasFormerTopic() ? group.exists() : CompletableFuture.completedFuture(false);
    }

    private Feed durableQueue(Frame frame, Destination.Routed topic, OpenSubscription.Terms terms) {
        Declarations declarations = context.declarations();
        String name = queueName(frame, topic);
        durableQueues.put(Objects.requireNonNullElse(terms.id(), terms.destination()), name);
        Space.Permissions permissions =
                declarations.host().space().permissions(declarations.client().login());
        return new QueueFeed(
                queues,
                declarations.subscriptionQueue(name, topic.key(), frame),
                key -> {
                    if (key != null && !permissions.mayReceive(key.toStringUtf8()))
                        throw new StompException(
                                Status.Code.PERMISSION_DENIED,
                                "not authorized: the client may no longer receive all messages of "
                                        + quoted(terms.destination()));
                    return key != null && HeaderMapping.isText(key)
                            ? topic.prefix() + key.toStringUtf8()
                            : terms.destination();
                },
                terms.prefetch(),
                eventLoop,
                context.connection()::paced);
    }

    private static String queueName(Frame frame, Destination.Routed topic) {
        String given = frame.header("x-queue-name");
        String name = "stomp.durable." + (given == null ? frame.required("id") : given) + "|" + topic.key();
        return QueueName.refusal(name).isEmpty() ? name : QueueName.mapped(name);
    }

    /** A subscriber of the topic {@code amq.topic} would miss MQTT's messages, so its connection ends when the spaces are joined. */
    private void endAtJoin(Destination topic) {
        awaitsJoin = true;
        context.connection()
                .channel()
                .eventLoop()
                .schedule(
                        () -> {
                            if (isClosed) return;
                            if (context.declarations().host().isInSpace(topic))
                                context.onFailure()
                                        .accept(new StompException(
                                                Status.Code.UNAVAILABLE,
                                                "/topic/ has been joined with MQTT's topics; connect again"));
                            else endAtJoin(topic);
                        },
                        1,
                        TimeUnit.SECONDS);
    }

    private static boolean isDurable(Frame frame) {
        return frame.flag("durable", frame.flag("persistent", false));
    }

    /** The destination is part of the name, so two subscriptions with one id and different patterns do not share their records. */
    private SubscriptionGroup group(Frame frame, String destination) {
        String name = frame.header("x-queue-name");
        return new SubscriptionGroup(
                context.declarations().client(),
                SubscriptionGroups.PREFIX + (name == null ? frame.required("id") : name) + ":" + destination,
                context.system().executionContext());
    }

    private OpenSubscription.Terms admit(
            @Nullable String id, String destination, AckMode ackMode, int prefetch, @Nullable SubscriptionGroup group) {
        String name = Objects.requireNonNullElse(id, destination);
        if (byName.containsKey(name))
            throw new StompException(
                    Status.Code.ALREADY_EXISTS, "the connection has the subscription " + quoted(name) + " already");
        if (byName.size() >= context.settings().subscriptionsMax())
            throw StompException.tooLarge(
                    "the connection has " + byName.size() + " subscriptions (akkord.stomp.subscriptions-max)");
        long bytes = (group == null ? SUBSCRIPTION_BYTES : DURABLE_BYTES)
                + 2L * name.length()
                + DESTINATION_CHAR_BYTES * destination.length();
        context.memory().reserve(bytes);
        return new OpenSubscription.Terms(++lastNumber, id, destination, ackMode, prefetch, bytes, group);
    }

    private CompletionStage<?> start(OpenSubscription.Terms terms, Feed feed) {
        OpenSubscription subscription = new OpenSubscription(context, terms, feed);
        byName.put(Objects.requireNonNullElse(terms.id(), terms.destination()), subscription);
        byNumber.put(terms.number(), subscription);
        Feed.Listener listener = new Feed.Listener() {
            @Override
            public void onAvailable() {
                wake(subscription);
            }

            @Override
            public void onFailed(Throwable reason) {
                context.onFailure().accept(reason);
            }
        };
        return feed.start(listener)
                .thenRunAsync(
                        () -> {
                            subscription.startDelivering();
                            wake(subscription);
                        },
                        eventLoop);
    }

    /** The destination for replies to a {@code /temp-queue/}; null until {@link #openReplyQueue} has completed. */
    public @Nullable String replyQueue(String tempQueue) {
        return replyQueues.get(tempQueue);
    }

    /** Declares an exclusive queue, and subscribes to it with {@code tempQueue} as the id. */
    public CompletionStage<?> openReplyQueue(String tempQueue) {
        int prefetch = context.settings().prefetchMax();
        OpenSubscription.Terms terms = admit(tempQueue, tempQueue, AckMode.AUTO, prefetch, null);
        CompletionStage<QueueInfo> queue = queues.declare("", REPLY_QUEUE);
        return start(
                        terms,
                        new QueueFeed(
                                queues, queue, key -> tempQueue, prefetch, eventLoop, context.connection()::paced))
                .thenCompose(started -> queue)
                .thenAcceptAsync(
                        declared -> replyQueues.put(tempQueue, Destination.REPLY_QUEUE + declared.name()), eventLoop);
    }

    /** With {@code durable:true} it also deletes a durable subscription, which need not be active if the frame has its destination. */
    public CompletionStage<?> unsubscribe(Frame frame) {
        boolean byDestination = context.version() == Version.V1_0 && frame.header("id") == null;
        String name = frame.required(byDestination ? "destination" : "id");
        boolean deletes = isDurable(frame);
        OpenSubscription subscription = replyQueues.containsKey(name) ? null : byName.remove(name);
        if (subscription == null && deletes && frame.header("destination") != null) return deleteInactive(frame);
        if (subscription == null)
            throw new StompException(Status.Code.NOT_FOUND, "the connection has no subscription " + quoted(name));
        SubscriptionGroup group = subscription.terms().group();
        String queue = durableQueues.remove(name);
        return subscription
                .finish()
                .thenRunAsync(() -> byNumber.remove(subscription.terms().number()), eventLoop)
                .thenCompose(closed -> deletes && queue != null
                        ? queues.delete(queue, Queues.Precondition.UNUSED)
                        : CompletableFuture.completedFuture(0L))
                .thenCompose(
                        closed -> deletes && group != null ? delete(group) : CompletableFuture.completedFuture(null));
    }

    private CompletionStage<?> deleteInactive(Frame frame) {
        String text = frame.required("destination");
        Destination destination = context.declarations().host().destination(text);
        SubscriptionGroup group = group(frame, text);
        return isGroup(destination, group)
                .thenComposeAsync(
                        isGroup -> isGroup ? delete(group) : delete(queueName(frame, (Destination.Routed) destination)),
                        eventLoop);
    }

    private CompletionStage<Void> delete(String queue) {
        return context.declarations()
                .host()
                .withOwners(owners -> owners.claimQueue(queue))
                .thenCompose(claimed -> queues.delete(queue, Queues.Precondition.UNUSED))
                .thenRun(() -> {});
    }

    private CompletionStage<Void> delete(SubscriptionGroup group) {
        SessionHost host = context.declarations().host();
        return group.delete(LEAVE_TIME_MAX)
                .thenComposeAsync(deleted -> host.withOwners(owners -> owners.releaseGroup(group.name())), eventLoop)
                .thenRun(() -> {});
    }

    private record Held(OpenSubscription subscription, long delivery, Outcome outcome) {}

    /** Throws unless {@link #acknowledge} would accept these frames in this order. */
    public void checkAcknowledgements(List<Frame> frames) {
        Map<OpenSubscription, NavigableSet<Long>> settled = new HashMap<>();
        for (Frame frame : frames) {
            Held held = held(frame);
            NavigableSet<Long> earlier = settled.computeIfAbsent(held.subscription(), first -> new TreeSet<>());
            boolean isCovered =
                    held.subscription().terms().ackMode() == AckMode.CLIENT && earlier.higher(held.delivery()) != null;
            if (isCovered || !earlier.add(held.delivery()))
                throw StompException.outOfOrder("the transaction acknowledges a message twice");
        }
    }

    /** Completes when the ACK or NACK is durable. */
    public CompletionStage<?> acknowledge(Frame frame) {
        Held held = held(frame);
        wake(held.subscription());
        return held.subscription().settle(held.delivery(), held.outcome());
    }

    /** Whether the ACK or NACK is for a message of a queue, and not of a topic. */
    public boolean isOfQueue(Frame frame) {
        return held(frame).subscription().isOfQueue();
    }

    /** Adds an ACK or NACK that {@link #isOfQueue} to a commit. */
    public void acknowledgeIn(Transaction work, Frame frame) {
        Held held = held(frame);
        wake(held.subscription());
        held.subscription().settleIn(work, held.delivery(), held.outcome());
    }

    /** A message id is the session, the subscription's number and the delivery's number. */
    private Held held(Frame frame) {
        String id = frame.required(context.version() == Version.V1_2 ? "id" : "message-id");
        String[] parts = id.split("-", 3);
        boolean isOwn = parts.length == 3 && parts[0].equals(context.session());
        OpenSubscription subscription = isOwn ? byNumber.get(Longs.tryParse(parts[1])) : null;
        Long delivery = isOwn ? Longs.tryParse(parts[2]) : null;
        if (subscription == null || delivery == null || !subscription.holds(delivery))
            throw new StompException(
                    Status.Code.NOT_FOUND,
                    "no message " + quoted(id)
                            + " waits for an acknowledgement on this connection: it is unknown or settled,"
                            + " or its subscription has ended or has ack:auto");
        if (frame.command() == Command.ACK) return new Held(subscription, delivery, Outcome.ACK);
        return new Held(subscription, delivery, frame.flag("requeue", true) ? Outcome.REQUEUE : Outcome.REJECT);
    }

    private void wake(OpenSubscription subscription) {
        mayHaveMessages.add(subscription);
        if (context.connection().channel().isWritable()) deliverSoon();
    }

    /** Call it when the socket is writable again. */
    public void deliverSoon() {
        if (isDeliveryScheduled || mayHaveMessages.isEmpty()) return;
        isDeliveryScheduled = true;
        eventLoop.execute(() -> context.connection().deliverWithinBudget(this::deliver));
    }

    /** Fills the outbound buffer once, and then lets the event loop serve other connections. */
    private void deliver() {
        isDeliveryScheduled = false;
        Channel channel = context.connection().channel();
        try {
            while (!mayHaveMessages.isEmpty() && channel.isWritable()) {
                Iterator<OpenSubscription> first = mayHaveMessages.iterator();
                OpenSubscription next = first.next();
                first.remove();
                if (next.takeTurn()) mayHaveMessages.add(next);
            }
        } catch (RuntimeException failure) {
            context.onFailure().accept(failure);
        }
        channel.flush();
    }

    /** For DISCONNECT: completes when all unacknowledged messages are back in their queues. */
    public CompletionStage<?> finish() {
        return CompletableFuture.allOf(byNumber.values().stream()
                .map(subscription -> subscription.finish().toCompletableFuture())
                .toArray(CompletableFuture[]::new));
    }

    public void describe(ClientReport report) {
        byNumber.values().forEach(subscription -> report.consumer(subscription.state()));
    }

    public void close() {
        isClosed = true;
        byNumber.values().forEach(OpenSubscription::close);
        mayHaveMessages.clear();
    }
}
