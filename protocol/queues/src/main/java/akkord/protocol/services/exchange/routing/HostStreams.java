package akkord.protocol.services.exchange.routing;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;

import akkord.protocol.domain.ErrorCode;
import akkord.protocol.domain.RefusedException;
import akkord.protocol.exchange.Endpoint;
import akkord.protocol.exchange.TopologyChange;
import akkord.protocol.exchange.TopologyRules;
import akkord.protocol.grpc.v1.CreateTopicRequest;
import akkord.protocol.grpc.v1.Topics;
import akkord.protocol.metadata.Feature;
import akkord.protocol.metadata.TopicImage;
import akkord.protocol.queue.QueueConfig;
import akkord.protocol.queue.QueueName;
import akkord.protocol.queue.QueueOptions;
import akkord.protocol.queue.StreamName;
import akkord.protocol.security.Operation;
import akkord.protocol.security.QuotaKind;
import akkord.protocol.security.Resource;
import akkord.protocol.services.client.CallFailure;
import akkord.protocol.services.exchange.Streams;
import akkord.protocol.services.queue.DeliveryListener;
import akkord.protocol.services.queue.StreamStart;
import akkord.protocol.services.queue.Subscription;
import akkord.protocol.services.queue.guard.QueueGuard;
import io.grpc.Status;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/** One connection's access to the streams of a virtual host. Any thread. */
final class HostStreams implements Streams {
    /** The smallest segment of a topic. */
    private static final long SIZE_BYTES_MIN = 1 << 20;

    private final NodeExchanges broker;
    private final String host;
    private final QueueGuard guard;
    private final Set<StreamConsumer> consumers = ConcurrentHashMap.newKeySet(0);
    private volatile boolean isClosed;

    HostStreams(NodeExchanges broker, String host, QueueGuard guard) {
        this.broker = broker;
        this.host = host;
        this.guard = guard;
    }

    @Override
    public CompletionStage<Optional<String>> find(String name) {
        if (QueueName.hasHost(name)) return completedFuture(Optional.empty());
        String stream = QueueName.in(host, name);
        return broker.streams
                .find(stream)
                .thenApply(topic -> topic.filter(found -> guard.rights("Find").sees(resource(stream))));
    }

    @Override
    public CompletionStage<Void> declare(String name, Map<String, @Nullable Object> arguments) {
        if (QueueName.hasHost(name)) return failedFuture(HostQueues.foreign(name));
        String stream = QueueName.in(host, name);
        return find(name).thenCompose(existing -> {
            Map<String, String> config = topicConfig(arguments);
            if (existing.isPresent()) return completedFuture(null);
            QueueName.refusal(stream).ifPresent(why -> {
                throw new RefusedException(why);
            });
            QueueName.requireUnreserved(stream);
            guard.requireOnResourceOrCluster("Declare", Operation.CREATE, resource(stream));
            broker.context.space().requireOtherTopic(guard.rights("Declare"), stream);
            if (broker.context.metadata().image().allows(Feature.OWNERS)) config.put(StreamName.KEY, stream);
            return broker.queues
                    .find(stream)
                    .thenCompose(queue -> queue.isEmpty()
                            ? create(QueueName.topic(stream), config)
                            : failedFuture(new RefusedException(
                                    ErrorCode.TOPIC_ALREADY_EXISTS, "'" + name + "' is a queue, and not a stream")));
        });
    }

    /** The guard applies the client's rights and quota, as for a queue. */
    @Override
    public CompletionStage<Subscription> consume(
            String name, StreamStart start, int prefetch, DeliveryListener listener) {
        String stream = QueueName.in(host, name);
        return guard.consume(
                stream, resource(stream), listener, guarded -> find(name).thenCompose(found -> {
                    TopicImage topic = found.flatMap(broker.context.metadata().image()::topic)
                            .orElseThrow(() -> TopologyRules.missing(host, Endpoint.topic(name)));
                    return new StreamConsumer(broker.context, topic, prefetch, guarded, consumers::remove)
                            .start(start)
                            .thenApply(started -> {
                                consumers.add(started);
                                if (isClosed) close();
                                return started;
                            });
                }));
    }

    private Resource resource(String stream) {
        return StreamName.resource(stream, broker.context.metadata().image());
    }

    void close() {
        isClosed = true;
        consumers.forEach(consumer -> consumer.cancel(
                Status.CANCELLED.withDescription("the connection has ended").asRuntimeException()));
    }

    /** Waits until all nodes know the topic, so that none confirms a message for it as unroutable. */
    private CompletionStage<Void> create(String topic, Map<String, String> config) {
        return completedFuture(CreateTopicRequest.newBuilder()
                        .setName(topic)
                        .setPartitions(1)
                        .setGrowReplicas(true)
                        .putAllConfig(config)
                        .build())
                .thenCompose(broker.context.ownClient().get().service(Topics.class)::create)
                .exceptionallyCompose(failure -> CallFailure.of(failure).code() == Status.Code.ALREADY_EXISTS
                        ? completedFuture(null)
                        : failedFuture(failure))
                .thenCompose(created -> broker.context.currentImage())
                .thenCompose(image -> broker.topology.change(new TopologyChange.RequireImage(image.version())))
                .thenCompose(known -> guard.use(QuotaKind.CONTROLLER_MUTATION_RATE, () -> 1));
    }

    /** A stream keeps its messages unless its arguments limit them, and takes messages as large as a queue does. */
    private Map<String, String> topicConfig(Map<String, @Nullable Object> arguments) {
        Map<String, String> config =
                new HashMap<>(broker.context.durable().topicConfig(new QueueConfig("stream", QueueOptions.DURABLE)));
        config.keySet().retainAll(Set.of("max.message.bytes"));
        Object age = arguments.get("x-max-age");
        config.put(
                "retention.ms",
                age == null
                        ? "-1"
                        : Long.toString(StreamStart.interval(age.toString())
                                .orElseThrow(() -> invalid("x-max-age", "an age such as 12h or 7D"))
                                .toMillis()));
        Map.of("x-max-length-bytes", "retention.bytes", "x-stream-max-segment-size-bytes", "segment.bytes")
                .forEach((argument, setting) -> {
                    Object bytes = arguments.get(argument);
                    if (bytes instanceof Number number && number.longValue() >= 0)
                        config.put(setting, Long.toString(Math.max(SIZE_BYTES_MIN, number.longValue())));
                    else if (bytes != null) throw invalid(argument, "a number of bytes");
                });
        return config;
    }

    private static RefusedException invalid(String argument, String expected) {
        return new RefusedException(ErrorCode.INVALID_CONFIG, "invalid arg '" + argument + "': it must be " + expected);
    }
}
