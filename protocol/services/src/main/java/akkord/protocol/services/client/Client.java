package akkord.protocol.services.client;

import akka.NotUsed;
import akka.stream.javadsl.Flow;
import akka.stream.javadsl.Source;
import akkord.protocol.grpc.v1.Consumer;
import akkord.protocol.grpc.v1.Delivery;
import akkord.protocol.grpc.v1.JoinConsumers;
import akkord.protocol.grpc.v1.Start;
import akkord.protocol.grpc.v1.TopicDescription;
import akkord.protocol.metadata.Feature;
import akkord.protocol.services.access.CallerServices;
import akkord.protocol.services.access.Login;
import akkord.protocol.services.exchange.Connection;
import akkord.protocol.services.exchange.VirtualHost;
import akkord.protocol.services.queue.Queues;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;

/**
 * Everything that a door does for one logged-in client. Each operation is checked against the client's rights and counted against
 * its quotas, at the time of the call. {@link CallFailure#of(Throwable)} explains any failure. Holds no resources. Any thread.
 */
public final class Client implements CallerServices {

    private final CallerServices services;
    private final Clients shared;

    Client(CallerServices services, Clients shared) {
        this.services = services;
        this.shared = shared;
    }

    @Override
    public Login login() {
        return services.login();
    }

    /** For administration: {@code Topics}, {@code Groups}, {@code Security} and the other services of the {@code .proto} files. */
    @Override
    public <S> S service(Class<S> service) {
        return services.service(service);
    }

    public TopicCalls topics() {
        return new TopicCalls(services);
    }

    /** The door closes the publisher when the request or connection ends. */
    public Publisher publisher() {
        return new Publisher(shared.producers(), services, shared.memory());
    }

    /** Opens access to the work queues. The door calls this once for each connection, and closes the result when it ends. */
    public Queues queues() {
        return shared.queues(services);
    }

    /**
     * Opens access to a virtual host's queues and exchanges, instead of {@link #queues}. The door calls this once for each connection,
     * and closes the result when it ends. Fails as NOT_FOUND if there is no such virtual host.
     */
    public CompletionStage<VirtualHost> virtualHost(String name, Connection connection) {
        return shared.virtualHosts().open(login(), name, connection);
    }

    /**
     * Follows a topic's committed records from a position, across leader changes. Run the source once.
     *
     * @param partitions if empty, all, including those that are added later
     */
    public CompletionStage<Source<TailEvent, NotUsed>> follow(
            TopicDescription topic, Set<Integer> partitions, StreamPosition position) {
        return tail(topic, partitions, position).fromPosition(topic);
    }

    /** As {@link #follow}, from the topic's present end. */
    public CompletionStage<Source<TailEvent, NotUsed>> followFromEnd(TopicDescription topic, Set<Integer> partitions) {
        return tail(topic, partitions, new StreamPosition(topic.getId())).fromEnd(topic);
    }

    /**
     * Takes records as a member of a share group: acknowledgements go in, deliveries and confirmations come out. The
     * member leaves when either side ends, and its unacknowledged records are delivered again.
     *
     * @param start where the group begins in a partition that it has never read; if empty, the group's setting decides
     * @param unacknowledgedMax how many records the member may hold; 0 for the default
     */
    public Flow<List<Acknowledgement>, ShareGroupEvent, NotUsed> shareGroup(
            String group, List<String> topics, Optional<Start> start, int unacknowledgedMax) {
        JoinConsumers.Builder join = JoinConsumers.newBuilder()
                .setDelivery(Delivery.DELIVERY_SHARE_GROUP)
                .setGroup(group)
                .addAllTopics(topics)
                .setMaxRecords(unacknowledgedMax);
        start.ifPresent(join::setStart);
        return ShareGroupConsumer.flow(service(Consumer.class), join.build(), shared.memory());
    }

    private TopicTail tail(TopicDescription topic, Set<Integer> partitions, StreamPosition position) {
        return new TopicTail(
                topics(),
                shared.followSettings(),
                shared.heldRecords().share(),
                shared.memory(),
                topic.getName(),
                partitions,
                position,
                shared.allows(Feature.POSITION_EPOCHS));
    }
}
