package akkord.protocol.services.mirror.source;

import akkord.protocol.domain.TopicPartition;
import akkord.protocol.metadata.MirrorImage;
import akkord.protocol.services.mirror.core.SourceRead;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.apache.kafka.clients.ClientResponse;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsPartition;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsTopic;
import org.apache.kafka.common.requests.ListOffsetsRequest;
import org.apache.kafka.common.requests.ListOffsetsResponse;
import org.apache.kafka.common.requests.MetadataRequest;
import org.apache.kafka.common.requests.MetadataResponse;
import org.jspecify.annotations.Nullable;

/**
 * Reads metadata, offsets and batches from a source without blocking. Replies run in {@link #poll}, and have a result for every
 * partition that was named. One thread uses it; only {@link #wakeUp} is for others.
 */
public final class SourceClient implements AutoCloseable {

    /** Metadata has connections of its own, so that it does not wait behind a fetch. */
    private static final int METADATA_IDS = -10_000;

    /** An offset that the source knows for each partition. */
    public enum Bound {
        START,
        HIGH_WATERMARK,
        LAST_STABLE
    }

    /** @param partitionBytesMax the first batch of a response may be larger than both limits */
    public record FetchLimits(int waitMillis, int bytesMax, int partitionBytesMax) {}

    final SourceConnections connections;
    private final List<Node> servers;
    private final String clusterId;
    private final Map<Integer, SourceSession> sessions = new HashMap<>();
    private List<Node> contacts;
    private int contact;

    /** @param clusterId the id that the source must have; empty for any */
    public SourceClient(String mirror, MirrorImage.Source source, String clusterId, SourceLimits limits)
            throws SourceException {
        this.servers = SourceProperties.servers(source);
        this.contacts = servers;
        this.clusterId = clusterId;
        this.connections = new SourceConnections(mirror, source, limits);
    }

    /**
     * Asks one server. After a failure the next call asks another.
     *
     * @param topics null for all
     */
    public void metadata(@Nullable Collection<String> topics, Consumer<SourceResult<SourceMetadata>> reply) {
        Node server = contacts.get(contact % contacts.size());
        MetadataRequest.Builder request =
                new MetadataRequest.Builder(topics == null ? null : List.copyOf(topics), false);
        connections.send(server, request, result -> {
            SourceResult<SourceMetadata> metadata = metadata(server, result);
            if (metadata.value() == null) contact++;
            reply.accept(metadata);
        });
    }

    /** The number of servers that {@link #metadata} asks in turn. */
    int contactCount() {
        return contacts.size();
    }

    private SourceResult<SourceMetadata> metadata(Node server, SourceResult<ClientResponse> result) {
        ClientResponse response = result.value();
        if (response == null) return result.asFailure();
        SourceMetadata metadata = new SourceMetadata((MetadataResponse) response.responseBody());
        String name = "the server at " + server.host() + ":" + server.port();
        if (metadata.brokers().isEmpty()) return SourceResult.failed(name + " knows no broker yet");
        if (!clusterId.isEmpty() && !clusterId.equals(metadata.clusterId()))
            return SourceResult.failed(
                    name + " is of cluster " + metadata.clusterId() + ", not of the mirror's source " + clusterId);
        List<Node> known = new ArrayList<>(servers);
        for (Node broker : metadata.brokers())
            known.add(new Node(METADATA_IDS - broker.id(), broker.host(), broker.port()));
        contact = Math.max(0, known.indexOf(server));
        contacts = known;
        return SourceResult.of(metadata);
    }

    /** @param partitions all led by {@code broker} in {@code metadata} */
    public void offsets(
            SourceMetadata metadata,
            int broker,
            Collection<TopicPartition> partitions,
            Bound bound,
            Consumer<Map<TopicPartition, SourceResult<Long>>> reply) {
        Map<String, ListOffsetsTopic> topics = new HashMap<>();
        for (TopicPartition partition : partitions)
            topics.computeIfAbsent(partition.topic(), name -> new ListOffsetsTopic().setName(name))
                    .partitions()
                    .add(new ListOffsetsPartition()
                            .setPartitionIndex(partition.partition())
                            .setCurrentLeaderEpoch(metadata.epoch(partition))
                            .setTimestamp(
                                    bound == Bound.START
                                            ? ListOffsetsRequest.EARLIEST_TIMESTAMP
                                            : ListOffsetsRequest.LATEST_TIMESTAMP));
        IsolationLevel isolation =
                bound == Bound.LAST_STABLE ? IsolationLevel.READ_COMMITTED : IsolationLevel.READ_UNCOMMITTED;
        ListOffsetsRequest.Builder request =
                ListOffsetsRequest.Builder.forConsumer(true, isolation).setTargetTimes(List.copyOf(topics.values()));
        connections.send(metadata.broker(broker), request, result -> reply.accept(offsets(partitions, result)));
    }

    private static Map<TopicPartition, SourceResult<Long>> offsets(
            Collection<TopicPartition> asked, SourceResult<ClientResponse> result) {
        Map<TopicPartition, SourceResult<Long>> offsets = new HashMap<>();
        ClientResponse response = result.value();
        for (TopicPartition partition : asked)
            offsets.put(
                    partition,
                    response == null ? result.asFailure() : SourceResult.failed("the source tells no offset"));
        if (response == null) return offsets;
        for (var topic : ((ListOffsetsResponse) response.responseBody()).topics())
            for (var partition : topic.partitions()) {
                TopicPartition key = new TopicPartition(topic.name(), partition.partitionIndex());
                if (partition.errorCode() != 0) offsets.replace(key, SourceResult.failed(partition.errorCode()));
                else if (partition.offset() >= 0) offsets.replace(key, SourceResult.of(partition.offset()));
            }
        return offsets;
    }

    /**
     * One fetch at a time for each broker. A partition without a result has to be fetched again.
     *
     * @param offsets of partitions that {@code broker} leads in {@code metadata}
     */
    public void fetch(
            SourceMetadata metadata,
            int broker,
            Map<TopicPartition, Long> offsets,
            FetchLimits limits,
            Consumer<Map<TopicPartition, SourceResult<SourceRead>>> reply) {
        SourceSession session = sessions.computeIfAbsent(broker, SourceSession::new);
        connections.send(
                metadata.broker(broker),
                session.request(metadata, offsets, limits),
                result -> reply.accept(session.results(offsets.keySet(), result)));
    }

    public void poll(long waitMillis) {
        connections.poll(waitMillis);
    }

    /** Ends the wait of {@link #poll}. */
    public void wakeUp() {
        connections.wakeUp();
    }

    @Override
    public void close() {
        connections.close();
    }
}
