package akkord.protocol.door.stomp.destination;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;

import akkord.protocol.door.stomp.frame.Frame;
import akkord.protocol.door.stomp.frame.StompException;
import akkord.protocol.grpc.v1.CreateTopicRequest;
import akkord.protocol.grpc.v1.CreateTopicResponse;
import akkord.protocol.grpc.v1.TopicDescription;
import akkord.protocol.grpc.v1.Topics;
import akkord.protocol.queue.QueueOptions;
import akkord.protocol.services.client.CallFailure;
import akkord.protocol.services.client.Client;
import akkord.protocol.services.queue.QueueInfo;
import akkord.protocol.services.queue.Queues;
import io.grpc.Status;
import java.util.concurrent.CompletionStage;

/** Finds the queue or topic of a destination, and creates it with the client's rights where the dialect says so. Any thread. */
public record Declarations(Client client, Queues queues) {

    /** Fails if the frame's headers contradict the options of an existing queue. Options that the frame omits are not compared. */
    public CompletionStage<QueueInfo> queue(Destination.Queue destination, Frame frame) {
        String name = destination.name();
        boolean declares = destination.ifMissing() == Destination.IfMissing.DECLARE;
        return queues.find(name).thenCompose(found -> {
            if (found.isEmpty() && declares)
                return queues.declare(name, QueueHeaders.applyTo(QueueOptions.DURABLE, frame));
            if (found.isEmpty())
                throw new StompException(Status.Code.NOT_FOUND, "there is no queue " + StompException.quoted(name));
            QueueOptions existing = found.get().options();
            if (declares && !QueueHeaders.applyTo(existing, frame).equals(existing))
                throw new StompException(
                        Status.Code.ALREADY_EXISTS,
                        "the queue " + StompException.quoted(name)
                                + " exists with other options than the headers ask for");
            return completedFuture(found.get());
        });
    }

    public CompletionStage<TopicDescription> topic(Destination.InTopic destination) {
        CompletionStage<TopicDescription> described = client.topics().describe(destination.topic());
        if (destination instanceof Destination.Log) return described;
        return described.exceptionallyCompose(
                failure -> is(Status.Code.NOT_FOUND, failure) ? create(destination.topic()) : failedFuture(failure));
    }

    private CompletionStage<TopicDescription> create(String topic) {
        return completedFuture(CreateTopicRequest.newBuilder().setName(topic).build())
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
