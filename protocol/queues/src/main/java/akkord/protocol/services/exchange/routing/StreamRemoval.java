package akkord.protocol.services.exchange.routing;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;

import akkord.protocol.domain.ErrorCode;
import akkord.protocol.domain.RefusedException;
import akkord.protocol.grpc.v1.DeleteTopicRequest;
import akkord.protocol.grpc.v1.Topics;
import akkord.protocol.metadata.TopicImage;
import akkord.protocol.queue.QueueName;
import akkord.protocol.queue.StreamName;
import akkord.protocol.services.client.CallFailure;
import io.grpc.Status;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletionStage;

/** Deletes the streams of a virtual host with it, so that a new one of that name does not deliver them. It checks no rights. Any thread. */
record StreamRemoval(NodeExchanges node, String host) {

    /** Returns the topics of the streams. The default virtual host, which cannot be deleted, has none to remove. */
    List<TopicImage> topics() {
        if (host.equals(QueueName.DEFAULT_HOST)) return List.of();
        return node.context.metadata().image().topics().values().stream()
                .filter(topic -> StreamName.of(topic)
                        .map(name -> QueueName.host(name).equals(host))
                        .orElseGet(() -> StreamName.isUnnamedIn(host, topic)))
                .toList();
    }

    /** Refuses the deletion if a topic's name fits another virtual host too, as {@code shop} and {@code shop-eu} begin alike. */
    void requireUnambiguous(Set<String> hosts) {
        for (TopicImage topic : topics())
            for (String other : hosts)
                if (!other.equals(host)
                        && !other.equals(QueueName.DEFAULT_HOST)
                        && StreamName.isUnnamedIn(other, topic))
                    throw new RefusedException(
                            ErrorCode.POLICY_VIOLATION,
                            "the topic " + topic.name() + " may be a stream of '" + host + "' or of '" + other
                                    + "': delete it, or give it the setting " + StreamName.KEY + "=vhost:HOST:NAME");
    }

    /** Refuses a new virtual host while the cluster has a stream of a former one of that name. A mirror's streams wait for their host. */
    void requireNoneLeft() {
        for (TopicImage topic : topics())
            if (topic.mirror() == null
                    && !topic.config().containsKey(StreamName.KEY)
                    && StreamName.of(topic).isPresent())
                throw new RefusedException(
                        ErrorCode.POLICY_VIOLATION,
                        "the topic " + topic.name() + " is a stream of a former virtual host '" + host
                                + "': delete that virtual host again, which removes its streams");
    }

    CompletionStage<?> deleteAll() {
        return node.context.currentImage().thenCompose(current -> {
            CompletionStage<?> deleted = completedFuture(null);
            for (TopicImage topic : topics()) deleted = deleted.thenCompose(earlier -> delete(topic));
            return deleted.thenApply(done -> host);
        });
    }

    private CompletionStage<?> delete(TopicImage topic) {
        return completedFuture(
                        DeleteTopicRequest.newBuilder().setName(topic.name()).build())
                .thenCompose(node.context.ownClient().get().service(Topics.class)::delete)
                .exceptionallyCompose(failure -> CallFailure.of(failure).code() == Status.Code.NOT_FOUND
                        ? completedFuture(null)
                        : failedFuture(failure));
    }
}
