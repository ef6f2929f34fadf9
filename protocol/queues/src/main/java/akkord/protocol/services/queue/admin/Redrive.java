package akkord.protocol.services.queue.admin;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;

import akka.Done;
import akka.NotUsed;
import akka.stream.javadsl.Source;
import akkord.protocol.domain.ErrorCode;
import akkord.protocol.domain.RefusedException;
import akkord.protocol.domain.TopicId;
import akkord.protocol.grpc.v1.RedriveQueueRequest;
import akkord.protocol.grpc.v1.RedriveQueueResponse;
import akkord.protocol.metadata.TopicImage;
import akkord.protocol.queue.Deaths;
import akkord.protocol.queue.Outcome;
import akkord.protocol.queue.QueueConfig;
import akkord.protocol.queue.QueueName;
import akkord.protocol.services.client.BrokerFailure;
import akkord.protocol.services.exchange.Routed;
import akkord.protocol.services.exchange.Transaction;
import akkord.protocol.services.exchange.VirtualHost;
import akkord.protocol.services.queue.ConsumeOptions;
import akkord.protocol.services.queue.DeadLetter;
import akkord.protocol.services.queue.DeliveryBuffer;
import akkord.protocol.services.queue.DeliveryListener;
import akkord.protocol.services.queue.QueueDelivery;
import akkord.protocol.services.queue.QueueDescription;
import akkord.protocol.services.queue.QueueMessage;
import akkord.protocol.services.queue.Queues;
import akkord.protocol.services.queue.Subscription;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * One call of {@code QueueAdmin.Redrive}. It pulls the letters in rounds, and skips those that stay. It looks at no more messages than
 * were ready at its start, so it ends although the moved ones may die again. One step runs at a time.
 */
final class Redrive {
    private static final int REASONS_MAX = 10;

    private record Letter(QueueDelivery delivery, QueueMessage revived) {}

    private final RedriveQueueRequest request;
    private final Queues queues;
    private final VirtualHost host;
    private final Subscription consumer;
    private final PulledMessages pulled;
    private final String hostName;

    /** Empty if the source is a temporary queue. */
    private final Optional<TopicId> sourceTopic;

    private final Set<Long> sought;
    private final RedriveQueueResponse.Builder totals = RedriveQueueResponse.newBuilder();
    private long unseen;
    private volatile CompletionStage<?> round = completedFuture(null);

    private Redrive(
            RedriveQueueRequest request,
            Queues queues,
            VirtualHost host,
            QueueDescription source,
            Subscription consumer,
            CallerQueues caller) {
        this.request = request;
        this.queues = queues;
        this.host = host;
        this.consumer = consumer;
        pulled = new PulledMessages(consumer, caller.memory());
        sourceTopic = caller.metadata().image().topic(source.queue().topic()).map(TopicImage::id);
        hostName = new QueueConfig(source.queue().name(), source.queue().options()).host();
        sought = new TreeSet<>(request.getIdsList());
        unseen = source.counts().ready();
    }

    static Source<RedriveQueueResponse, NotUsed> run(CallerQueues caller, RedriveQueueRequest request) {
        return Source.unfoldResourceAsync(() -> open(caller, request), Redrive::next, Redrive::close);
    }

    private static CompletionStage<Redrive> open(CallerQueues caller, RedriveQueueRequest request) {
        Queues queues = caller.open().get();
        DeliveryListener unused = new DeliveryBuffer(Runnable::run, () -> {}, reason -> {});
        return queues.describe(request.getName())
                .thenCompose(source -> queues.consume(request.getName(), ConsumeOptions.ONLY_PULLS, unused)
                        .thenCompose(consumer -> caller.defaultHost()
                                .get()
                                .thenApply(host -> new Redrive(request, queues, host, source, consumer, caller))))
                .whenComplete((opened, failure) -> {
                    if (failure != null) queues.close();
                });
    }

    private CompletionStage<Optional<RedriveQueueResponse>> next() {
        if (totals.getDone()) return completedFuture(Optional.empty());
        CompletionStage<Void> moved = pulled.next(unseen).thenCompose(this::moveAll);
        round = moved;
        return moved.thenApply(done -> {
            totals.setDone(unseen == 0 || (request.getIdsCount() > 0 && sought.isEmpty()));
            if (totals.getDone()) sought.forEach(id -> leave(1, "no ready message has the id " + id));
            return Optional.of(totals.build());
        });
    }

    private CompletionStage<Void> moveAll(List<QueueDelivery> messages) {
        if (messages.isEmpty() && unseen > 0 && request.getIdsCount() == 0)
            leave(unseen, "taken by a consumer, expired, or waiting behind an earlier message of its key");
        unseen = messages.isEmpty() ? 0 : unseen - messages.size();
        Map<String, List<Letter>> byTarget = new LinkedHashMap<>();
        List<Long> staying = new ArrayList<>();
        for (QueueDelivery each : messages) {
            boolean isChosen = request.getIdsCount() == 0 || sought.remove(each.id());
            if (!isChosen || !assign(each, byTarget)) staying.add(each.id());
        }
        CompletionStage<Void> all = staying.isEmpty() ? completedFuture(null) : consumer.settle(staying, Outcome.SKIP);
        for (Map.Entry<String, List<Letter>> target : byTarget.entrySet())
            all = all.thenCompose(earlier ->
                    move(target.getKey(), target.getValue(), target.getValue().size()));
        return all;
    }

    /** Adds the message to the letters of its target. False if it has none. */
    private boolean assign(QueueDelivery delivery, Map<String, List<Letter>> byTarget) {
        QueueMessage message = delivery.message();
        Optional<Deaths.Death> death =
                Deaths.of(message.headers()).stream().findFirst().filter(Redrive::namesLocalQueue);
        String target = request.getTo().isEmpty()
                ? death.map(last -> QueueName.in(hostName, last.queue())).orElse("")
                : request.getTo();
        if (target.isEmpty() || target.equals(request.getName())) {
            leave(1, target.isEmpty() ? "not a dead letter" : "already in the queue that it would move to");
            return false;
        }
        byTarget.computeIfAbsent(target, first -> new ArrayList<>())
                .add(new Letter(
                        delivery,
                        death.map(last -> DeadLetter.revived(message, last)).orElse(message)));
        return true;
    }

    /** Any producer can write a history, which must not lead into another virtual host. */
    private static boolean namesLocalQueue(Deaths.Death death) {
        return !QueueName.hasHost(death.queue())
                && QueueName.refusal(death.queue()).isEmpty();
    }

    /**
     * Moves the letters in their order, and leaves those that the target refuses. Any other failure ends the call.
     *
     * @param batchMax halved at each refusal of a queue that limits its length or bytes, since that refuses a whole batch
     */
    private CompletionStage<Void> move(String target, List<Letter> letters, int batchMax) {
        if (letters.isEmpty()) return completedFuture(null);
        int count = Math.min(batchMax, letters.size());
        Transaction work = host.transaction();
        return commit(work, target, letters.subList(0, count))
                .handle((moved, failure) -> {
                    if (failure == null) {
                        totals.setMoved(totals.getMoved() + count);
                        return move(target, letters.subList(count, letters.size()), count);
                    }
                    work.rollback();
                    BrokerFailure why = BrokerFailure.of(failure);
                    if (work.isInDoubt()
                            || why.kind() == BrokerFailure.Kind.UNAVAILABLE
                            || why.kind() == BrokerFailure.Kind.INTERNAL)
                        return CompletableFuture.<Void>failedFuture(failure);
                    if (why.isAtMaximumLength() && count > 1) return move(target, letters, count / 2);
                    leave(letters.size(), why.message());
                    return consumer.settle(ids(letters), Outcome.SKIP);
                })
                .thenCompose(rest -> rest);
    }

    /** Moves one batch if it fits. Unlike a publish, it neither pushes messages out of a full queue nor makes dead letters there. */
    private CompletionStage<Void> commit(Transaction work, String target, List<Letter> letters) {
        return queues.describe(target).thenCompose(found -> {
            String source = sourceTopic.map(TopicId::toString).orElse(request.getName());
            if (found.queue().options().hasLimit()) work.requireRoom();
            boolean isAtomic = sourceTopic.isPresent() && !found.queue().topic().isEmpty();
            for (Letter letter : letters)
                work.publishToQueue(
                        target, isAtomic ? letter.revived : letter.revived.asCopy(letter.delivery.redriveId(source)));
            // A commit would settle before a temporary queue has the messages.
            if (found.queue().topic().isEmpty())
                return work.commit()
                        .thenCompose(routed -> routed.contains(Routed.UNROUTABLE)
                                ? failedFuture(new RefusedException(
                                        ErrorCode.UNKNOWN_TOPIC_OR_PARTITION,
                                        "the queue " + target + " was deleted during the redrive"))
                                : consumer.settle(ids(letters), Outcome.ACK));
            work.settle(consumer, ids(letters), Outcome.ACK);
            return work.commit().thenRun(() -> {});
        });
    }

    private static List<Long> ids(List<Letter> letters) {
        return letters.stream().map(letter -> letter.delivery.id()).toList();
    }

    private void leave(long count, String reason) {
        totals.setLeft(totals.getLeft() + count);
        if (totals.getReasonsCount() < REASONS_MAX && !totals.getReasonsList().contains(reason))
            totals.addReasons(reason);
    }

    /** A cancelled call completes its round first. */
    private CompletionStage<Done> close() {
        return round.handle((done, failure) -> consumer)
                .thenCompose(Subscription::closeAndRelease)
                .handle((closed, failure) -> {
                    pulled.close();
                    queues.close();
                    host.close();
                    return Done.done();
                });
    }
}
