package akkord.protocol.services.exchange.routing;

import static java.util.concurrent.CompletableFuture.completedFuture;

import akka.Done;
import akka.stream.KillSwitches;
import akka.stream.SharedKillSwitch;
import akka.stream.javadsl.Sink;
import akka.stream.javadsl.Source;
import akkord.protocol.codec.LogRecord;
import akkord.protocol.codec.RecordHeader;
import akkord.protocol.domain.TopicId;
import akkord.protocol.domain.TopicIdPartition;
import akkord.protocol.exchange.Endpoint;
import akkord.protocol.exchange.Instance;
import akkord.protocol.exchange.Link;
import akkord.protocol.grpc.v1.DescribeGroupRequest;
import akkord.protocol.grpc.v1.Groups;
import akkord.protocol.queue.CopyId;
import akkord.protocol.queue.MessageHeaders;
import akkord.protocol.queue.UserIds;
import akkord.protocol.services.client.Acknowledgement;
import akkord.protocol.services.client.ShareGroupEvent;
import akkord.protocol.services.client.TopicCalls;
import akkord.protocol.services.exchange.Routed;
import akkord.protocol.services.queue.QueueMessage;
import akkord.protocol.services.space.SpaceAccess;
import akkord.protocol.share.AckType;
import akkord.protocol.share.SubscriptionGroups;
import com.google.protobuf.ByteString;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Publishes the new records of a topic to the exchange that it is bound to. Destinations recognize a repeated one. It reads as the only member of a share group,
 * which keeps its position. Any thread.
 */
final class TopicForwarder {

    private static final Logger LOG = LoggerFactory.getLogger(TopicForwarder.class);

    /** Lists the topics that a message has come through, so that it cannot circle between topics and exchanges. */
    private static final String PATH_HEADER = "akkord-forwarded-from";

    private static final int RECORDS_MAX = 200;
    private static final int START_OFFSETS_EVERY_RECORDS = 2_000;
    private static final Duration RETRY_PAUSE = Duration.ofSeconds(1);

    private final NodeExchanges broker;
    private final Link link;
    private final String topic;
    private final String exchange;
    private final SharedKillSwitch leave = KillSwitches.shared("topic-forwarder");
    private volatile boolean isStopped;

    /** By partition, for the leader epoch of its last record. */
    private final Map<Integer, Progress> progress = new ConcurrentHashMap<>();

    private final AtomicLong forwarded = new AtomicLong();

    /** The group has finished the epoch's records below the start offset, so destinations need not remember those. */
    private record Progress(int leaderEpoch, long startOffset) {}

    TopicForwarder(NodeExchanges broker, Link link) {
        this.broker = broker;
        this.link = link;
        this.topic = link.binding().source().name();
        this.exchange = link.binding().destination().name();
    }

    /** Such a group has no delivery limit, and a released record pauses without holding up the others. */
    static String group(Link link) {
        return SubscriptionGroups.FORWARDER_PREFIX
                + Long.toHexString(Objects.requireNonNull(link.instance()).number());
    }

    void start() {
        if (isStopped) return;
        completedFuture(link).thenCompose(same -> read()).whenComplete((done, failure) -> {
            if (failure != null)
                LOG.debug("topic {} is not forwarded to exchange {} now: {}", topic, exchange, failure.toString());
            broker.context.after(RETRY_PAUSE).thenRun(this::start);
        });
    }

    void stop() {
        isStopped = true;
        leave.shutdown();
    }

    private CompletionStage<Done> read() {
        var acknowledgements = Source.<List<Acknowledgement>>queue(RECORDS_MAX).preMaterialize(broker.context.system());
        return acknowledgements
                .second()
                .via(broker.context
                        .ownClient()
                        .get()
                        .shareGroup(group(link), List.of(topic), Optional.of(TopicCalls.LATEST), RECORDS_MAX))
                .via(leave.<ShareGroupEvent>flow())
                .collectType(ShareGroupEvent.Delivery.class)
                .groupedWeightedWithin(
                        1 << 20, RECORDS_MAX, delivery -> delivery.record().storedBytes(), Duration.ofMillis(2))
                .mapAsync(1, this::forward)
                .runWith(Sink.foreach(acknowledgements.first()::offer), broker.context.system());
    }

    private CompletionStage<List<Acknowledgement>> forward(List<ShareGroupEvent.Delivery> deliveries) {
        List<CompletableFuture<Acknowledgement>> outcomes = deliveries.stream()
                .map(delivery -> publish(delivery.record(), copyId(delivery))
                        .handle((routed, failure) -> failure == null ? AckType.ACCEPT : AckType.RELEASE)
                        .thenApply(delivery::acknowledgement)
                        .toCompletableFuture())
                .toList();
        return CompletableFuture.allOf(outcomes.toArray(CompletableFuture[]::new))
                .thenApply(all -> outcomes.stream().map(CompletableFuture::join).toList());
    }

    /** A record that the exchange itself has written to the topic does not return to it. */
    private CompletionStage<Routed> publish(LogRecord record, CopyId id) {
        // The group reads by name, so until the binding is removed it also gets the records of a new topic.
        if (!Objects.requireNonNull(link.instance())
                .existsIn(broker.context.metadata().image())) return completedFuture(Routed.UNROUTABLE);

        SpaceAccess space = broker.context.space();
        // The records of the space's own topics reach its bindings anyway.
        if (space.includes(link.host(), exchange) && space.get().isStoredIn(topic))
            return completedFuture(Routed.UNROUTABLE);
        List<RecordHeader> headers =
                new ArrayList<>(record.withoutHeader(CopyId.HEADER_NAME).headers());
        UserIds.markUnchecked(headers);
        String path = MessageHeaders.text(headers, PATH_HEADER)
                .map(earlier -> earlier + "," + topic)
                .orElse(topic);
        headers.removeIf(header -> header.name().toStringUtf8().equals(PATH_HEADER));
        headers.add(MessageHeaders.of(PATH_HEADER, path));
        if (record.key() != null && record.value() == null) headers.add(MessageRouting.TOMBSTONE);
        QueueMessage message = new QueueMessage(
                record.key() != null
                        ? record.keyOrEmpty()
                        : ByteString.copyFromUtf8(link.binding().key()),
                record.valueOrEmpty(),
                headers,
                id);
        if (broker.routing.hasWritten(link.host(), exchange, topic, message)) return completedFuture(Routed.UNROUTABLE);
        return broker.forward(
                        link.host(),
                        exchange,
                        message,
                        List.of(),
                        to -> to.kind() == Endpoint.Kind.TOPIC && ("," + path + ",").contains("," + to.name() + ","))
                .whenComplete((routed, failure) -> {
                    if (failure != null)
                        broker.routing.reportIfRefused(
                                failure,
                                "a destination of exchange " + exchange,
                                "offset " + record.offset() + " of topic " + topic);
                });
    }

    /** The id names the record's leader epoch, because a log that has lost records gives their offsets to others. */
    private CopyId copyId(ShareGroupEvent.Delivery delivery) {
        int partition = delivery.partition().partition();
        int epoch = delivery.leaderEpoch();
        Progress known = progress.compute(
                partition, (same, last) -> last != null && last.leaderEpoch == epoch ? last : new Progress(epoch, 0));
        if (forwarded.getAndIncrement() % START_OFFSETS_EVERY_RECORDS == 0) readStartOffsets();
        Instance bound = Objects.requireNonNull(link.instance());
        String source = CopyId.sourceIn(
                new TopicIdPartition(TopicId.parse(bound.owner()), partition),
                Long.toHexString(bound.number()) + "." + epoch);
        return new CopyId(source, delivery.record().offset(), known.startOffset);
    }

    /** A start offset counts only for an epoch that the group had reached before the request. After a failure the older offsets stay. */
    private void readStartOffsets() {
        Map<Integer, Progress> before = Map.copyOf(progress);
        completedFuture(DescribeGroupRequest.newBuilder().setName(group(link)).build())
                .thenCompose(broker.context.ownClient().get().service(Groups.class)::describe)
                .thenAccept(group -> group.getOffsetsList().forEach(start -> {
                    Progress known = before.get(start.getPartition());
                    if (known != null)
                        progress.replace(
                                start.getPartition(),
                                known,
                                new Progress(known.leaderEpoch, Math.max(0, start.getOffset())));
                }));
    }
}
