package akkord.protocol.services.exchange.routing;

import static java.util.concurrent.CompletableFuture.completedFuture;

import akkord.protocol.domain.ErrorCode;
import akkord.protocol.domain.RefusedException;
import akkord.protocol.exchange.Link;
import akkord.protocol.grpc.v1.DeleteGroupRequest;
import akkord.protocol.grpc.v1.DescribeGroupRequest;
import akkord.protocol.grpc.v1.Groups;
import akkord.protocol.services.client.CallFailure;
import io.grpc.Status;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletionStage;

/** Runs a {@link TopicForwarder} for each binding from a topic, while this node is the one that forwards. Any thread. */
final class TopicForwarders {

    private static final Duration POLL_PAUSE = Duration.ofMillis(50);

    private final NodeExchanges broker;
    private final Map<Link, TopicForwarder> running = new HashMap<>();

    TopicForwarders(NodeExchanges broker) {
        this.broker = broker;
    }

    /** @param links all bindings from topics */
    synchronized void follow(Set<Link> links, boolean forwards) {
        if (!forwards) stop();
        for (Link link : List.copyOf(running.keySet()))
            if (!links.contains(link)) {
                Objects.requireNonNull(running.remove(link)).stop();
                deleteGroup(link, deadlineNanos());
            }
        for (Link link : links)
            if (forwards && !running.containsKey(link))
                running.computeIfAbsent(link, first -> new TopicForwarder(broker, link))
                        .start();
    }

    synchronized void stop() {
        running.values().forEach(TopicForwarder::stop);
        running.clear();
    }

    /** Completes when the binding's group has an offset in each partition. Records that are written before that are skipped. */
    CompletionStage<Void> awaitStart(Link link) {
        return awaitStart(link, deadlineNanos());
    }

    private CompletionStage<Void> awaitStart(Link link, long deadlineNanos) {
        int partitions = broker.context
                .metadata()
                .image()
                .topic(link.binding().source().name())
                .map(topic -> topic.partitions().size())
                .orElse(0);
        return completedFuture(DescribeGroupRequest.newBuilder()
                        .setName(TopicForwarder.group(link))
                        .build())
                .thenCompose(groups()::describe)
                .handle((group, failure) -> (failure == null ? group.getOffsetsCount() : 0) >= partitions)
                .thenCompose(hasStarted -> {
                    if (hasStarted) return completedFuture(null);
                    if (System.nanoTime() - deadlineNanos > 0)
                        throw new RefusedException(
                                ErrorCode.COORDINATOR_NOT_AVAILABLE,
                                "the binding exists, but its topic is not being read yet; bind it again to wait for that");
                    return broker.context.after(POLL_PAUSE).thenCompose(paused -> awaitStart(link, deadlineNanos));
                });
    }

    /** The group cannot be deleted until its member has left. */
    private void deleteGroup(Link link, long deadlineNanos) {
        completedFuture(DeleteGroupRequest.newBuilder()
                        .setName(TopicForwarder.group(link))
                        .build())
                .thenCompose(groups()::delete)
                .whenComplete((deleted, failure) -> {
                    if (failure != null
                            && CallFailure.of(failure).code() != Status.Code.NOT_FOUND
                            && System.nanoTime() - deadlineNanos < 0)
                        broker.context.after(POLL_PAUSE).thenRun(() -> deleteGroup(link, deadlineNanos));
                });
    }

    private Groups groups() {
        return broker.context.ownClient().get().service(Groups.class);
    }

    private long deadlineNanos() {
        return System.nanoTime() + broker.settings.requestTimeout().toNanos();
    }
}
