package akkord.client;

import akkord.protocol.grpc.v1.CreateTopicRequest;
import akkord.protocol.grpc.v1.DeleteTopicRequest;
import akkord.protocol.grpc.v1.DescribeTopicRequest;
import akkord.protocol.grpc.v1.ListTopicsRequest;
import akkord.protocol.grpc.v1.TopicDescription;
import akkord.protocol.grpc.v1.TopicSummary;
import akkord.protocol.grpc.v1.TopicsMethods;
import akkord.sharding.client.ServerRefusedException;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import java.util.List;
import java.util.Map;

/** Creates, describes and deletes topics, and makes any other gRPC call. Thread-safe; calls run one at a time. */
public final class Admin implements AutoCloseable {

    private final Failover cluster;

    Admin(Failover cluster) {
        this.cluster = cluster;
    }

    /** Creates a topic with the cluster's default replication factor and settings. */
    public boolean createTopic(String name, int partitions) throws InterruptedException {
        return createTopic(name, partitions, 0, Map.of());
    }

    /** @return false if the topic already exists; it is left unchanged */
    public boolean createTopic(String name, int partitions, int replicationFactor, Map<String, String> settings)
            throws InterruptedException {
        CreateTopicRequest request = CreateTopicRequest.newBuilder()
                .setName(name)
                .setPartitions(partitions)
                .setReplicationFactor(replicationFactor)
                .putAllConfig(settings)
                .build();
        return changes(TopicsMethods.CREATE, request, Status.Code.ALREADY_EXISTS);
    }

    /** @return false if there is no such topic */
    public boolean deleteTopic(String name) throws InterruptedException {
        return changes(
                TopicsMethods.DELETE,
                DeleteTopicRequest.newBuilder().setName(name).build(),
                Status.Code.NOT_FOUND);
    }

    public List<String> listTopics() throws InterruptedException {
        return call(TopicsMethods.LIST, ListTopicsRequest.getDefaultInstance()).getTopicsList().stream()
                .map(TopicSummary::getName)
                .toList();
    }

    public TopicDescription describeTopic(String name) throws InterruptedException {
        return call(
                        TopicsMethods.DESCRIBE,
                        DescribeTopicRequest.newBuilder().setName(name).build())
                .getTopic();
    }

    /** Makes any unary call of {@link Methods}. If the response is lost, the call is retried on another node. */
    public synchronized <Q, R> R call(MethodDescriptor<Q, R> method, Q request) throws InterruptedException {
        return cluster.call(method, request);
    }

    private <Q> boolean changes(MethodDescriptor<Q, ?> method, Q request, Status.Code doneBefore)
            throws InterruptedException {
        try {
            call(method, request);
            return true;
        } catch (ServerRefusedException refused) {
            if (refused.code() != doneBefore) throw refused;
            return false;
        }
    }

    @Override
    public synchronized void close() {
        cluster.close();
    }
}
