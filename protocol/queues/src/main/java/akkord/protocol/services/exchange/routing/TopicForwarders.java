package akkord.protocol.services.exchange.routing;

import akkord.protocol.domain.ErrorCode;
import akkord.protocol.domain.RefusedException;
import akkord.protocol.exchange.Link;
import akkord.protocol.services.client.SubscriptionGroup;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.function.IntSupplier;

/** Runs a {@link TopicForwarder} for each binding from a topic, while this node is the one that forwards. Any thread. */
final class TopicForwarders {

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
                group(link).delete(broker.settings.requestTimeout());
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
        IntSupplier partitions = () -> broker.context
                .metadata()
                .image()
                .topic(link.binding().source().name())
                .map(topic -> topic.partitions().size())
                .orElse(0);
        return group(link)
                .awaitStart(partitions, broker.settings.requestTimeout())
                .thenAccept(hasStarted -> {
                    if (!hasStarted)
                        throw new RefusedException(
                                ErrorCode.COORDINATOR_NOT_AVAILABLE,
                                "the binding exists, but its topic is not being read yet; bind it again to wait for that");
                });
    }

    private SubscriptionGroup group(Link link) {
        return new SubscriptionGroup(
                broker.context.ownClient().get(), TopicForwarder.group(link), broker.context.executor());
    }
}
