package akkord.protocol.door.stomp.destination;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;

import akkord.protocol.door.stomp.frame.Frame;
import akkord.protocol.door.stomp.frame.StompException;
import akkord.protocol.exchange.Binding;
import akkord.protocol.exchange.Exchange;
import akkord.protocol.grpc.v1.Batches;
import akkord.protocol.grpc.v1.CreateTopicRequest;
import akkord.protocol.grpc.v1.CreateTopicResponse;
import akkord.protocol.grpc.v1.LocateTopicRequest;
import akkord.protocol.grpc.v1.TopicDescription;
import akkord.protocol.grpc.v1.Topics;
import akkord.protocol.queue.QueueName;
import akkord.protocol.queue.QueueOptions;
import akkord.protocol.services.client.CallFailure;
import akkord.protocol.services.client.Client;
import akkord.protocol.services.queue.QueueInfo;
import akkord.protocol.services.queue.Queues;
import akkord.protocol.services.space.Space;
import io.grpc.Status;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/** Finds the queue or topic of a destination, and creates it with the client's rights where the dialect says so. Any thread, unless stated. */
public record Declarations(Client client, Queues queues, SessionHost host) {

    /** The time also removes a queue whose connection has ended before it could subscribe. */
    private static final QueueOptions SUBSCRIPTION_QUEUE = QueueOptions.builder()
            .kind(QueueOptions.Kind.TEMPORARY)
            .autoDelete(true)
            .unusedMillis(60_000)
            .build();

    /** Declares the queue of a subscription to an exchange, and binds it. Event loop only. */
    public CompletionStage<QueueInfo> boundQueue(Destination.InExchange destination, Frame frame) {
        String name = frame.header("x-queue-name");
        if (name == null && frame.flag("durable", frame.flag("persistent", false)))
            throw StompException.invalid("a durable subscription to an exchange needs the header x-queue-name");
        if (frame.flag("exclusive", false))
            throw StompException.invalid(
                    "a subscription to an exchange cannot be exclusive; without x-queue-name it has a queue of its own");
        QueueOptions unnamed = QueueHeaders.applyTo(SUBSCRIPTION_QUEUE, frame);
        return host.call(opened -> opened.exchanges()
                .find(destination.exchange())
                .thenCompose(exchange -> {
                    if (exchange.isEmpty())
                        throw new StompException(
                                Status.Code.NOT_FOUND,
                                "there is no exchange " + StompException.quoted(destination.exchange()));
                    return name == null
                            ? opened.queues().declare("", unnamed)
                            : queue(new Destination.Queue(name, Destination.IfMissing.DECLARE), frame);
                })
                .thenCompose(queue -> opened.exchanges()
                        .bind(Binding.toQueue(destination.exchange(), queue.name(), destination.key()))
                        .thenApply(bound -> queue)));
    }

    /** Declares the queue of a durable subscription to the space, and binds it. Event loop only. */
    public CompletionStage<QueueInfo> subscriptionQueue(String name, String pattern, Frame frame) {
        Space space = host.space();
        return host.call(opened -> space.loaded()
                .thenRun(() -> space.permissions(client.login()).requireBinding(pattern))
                .thenCompose(allowed -> opened.owners().claimQueue(name))
                .thenCompose(claimed -> queue(new Destination.Queue(name, Destination.IfMissing.DECLARE), frame))
                .thenCompose(queue -> opened.exchanges()
                        .bind(Binding.toQueue(Exchange.AMQ_TOPIC, name, pattern))
                        .thenApply(bound -> queue)));
    }

    /** Fails if the frame's headers contradict the options of an existing queue. Options that the frame omits are not compared. */
    public CompletionStage<QueueInfo> queue(Destination.Queue destination, Frame frame) {
        String name = destination.name();
        boolean declares = destination.ifMissing() == Destination.IfMissing.DECLARE;
        return queues.find(name).thenCompose(found -> {
            if (found.isEmpty() && declares) {
                QueueName.requireUnreserved(name);
                return queues.declare(name, QueueHeaders.applyTo(QueueOptions.DURABLE, frame));
            }
            if (found.isEmpty())
                throw new StompException(Status.Code.NOT_FOUND, "there is no queue " + StompException.quoted(name));
            Optional<String> conflict =
                    declares ? QueueHeaders.conflict(found.get().own(), frame) : Optional.empty();
            if (conflict.isPresent())
                throw new StompException(
                        Status.Code.ALREADY_EXISTS,
                        "the queue " + StompException.quoted(name) + " exists with other options: " + conflict.get());
            return completedFuture(found.get());
        });
    }

    public CompletionStage<TopicDescription> topic(Destination.InTopic destination) {
        CompletionStage<TopicDescription> described = client.topics().describe(destination.topic());
        if (destination instanceof Destination.Log) return described;
        return described.exceptionallyCompose(
                failure -> is(Status.Code.NOT_FOUND, failure) ? create(destination.topic()) : failedFuture(failure));
    }

    /** Creates a missing topic if a producer's write would create it. */
    CompletionStage<Void> topicForWriting(String topic) {
        return completedFuture(LocateTopicRequest.newBuilder().setTopic(topic).build())
                .thenCompose(client.service(Batches.class)::locate)
                .thenAccept(layout -> {});
    }

    private CompletionStage<TopicDescription> create(String topic) {
        return completedFuture(CreateTopicRequest.newBuilder()
                        .setName(topic)
                        .setGrowReplicas(true)
                        .build())
                .thenCompose(client.service(Topics.class)::create)
                .thenApply(CreateTopicResponse::getTopic)
                .exceptionallyCompose(failure -> is(Status.Code.ALREADY_EXISTS, failure)
                        ? client.topics().describe(topic)
                        : failedFuture(failure));
    }

    private static boolean is(Status.Code code, Throwable failure) {
        return CallFailure.of(failure).code() == code;
    }
}
