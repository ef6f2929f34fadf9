package akkord.client;

import akkord.protocol.grpc.v1.BatchesMethods;
import akkord.protocol.grpc.v1.LeaderAddress;
import akkord.protocol.grpc.v1.LocateTopicRequest;
import akkord.protocol.grpc.v1.TopicLayout;
import akkord.sharding.client.AkkordClient;
import akkord.sharding.client.AnswerStream;
import akkord.sharding.client.ServerAddress;
import akkord.sharding.client.ServerRefusedException;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A producer's direct connections to leaders. A connection is made in the background, and is used only once the node at its address
 * has proved to be that leader. Until then, and for a while after a failure, there is no link, and the producer's own node forwards.
 */
final class LeaderLinks {

    private static final Duration CONNECT_WITHIN = Duration.ofSeconds(10);
    private static final Duration RECONNECT_AFTER = Duration.ofSeconds(10);

    private final Map<Integer, Leader> leaders = new HashMap<>();

    /**
     * @param own the connection that gave {@code layout}
     * @return null if the leader is that connection's node, or cannot be written to directly now
     */
    @Nullable
    BatchLink to(int leader, AkkordClient own, String topic, TopicLayout layout) throws InterruptedException {
        if (leader == layout.getNode()) return null;
        for (LeaderAddress address : layout.getAddressesList())
            if (address.getNode() == leader && address.getGrpcPort() > 0)
                return leaders.computeIfAbsent(leader, first -> new Leader())
                        .link(address, own, topic, layout.getClusterId());
        return null;
    }

    void failed(BatchLink link, ServerRefusedException why) {
        for (Leader leader : leaders.values()) if (link.equals(leader.link)) leader.failed(why.getMessage());
    }

    void close() {
        leaders.values().forEach(Leader::close);
    }

    private static final class Leader {

        private @Nullable BatchLink link;

        /** The call that asks the node who it is. Null once that is known. */
        private @Nullable AnswerStream<LocateTopicRequest, TopicLayout> probe;

        /** With a probe, its timeout. Without a link, the time of the next attempt. */
        private Deadline deadline = Deadline.after(Duration.ZERO);

        @Nullable
        BatchLink link(LeaderAddress address, AkkordClient own, String topic, String clusterId)
                throws InterruptedException {
            try {
                if (link == null && deadline.isOver())
                    connect(own.at(new ServerAddress(address.getHost(), address.getGrpcPort())), topic);
                if (probe != null && (probe.hasNext() || deadline.isOver()))
                    verify(probe, address.getNode(), clusterId);
            } catch (ServerRefusedException | IllegalArgumentException unusable) {
                failed(unusable.getMessage());
            }
            return probe == null ? link : null;
        }

        private void connect(AkkordClient node, String topic) {
            link = new BatchLink(node);
            probe = node.stream(
                    BatchesMethods.LOCATE,
                    LocateTopicRequest.newBuilder()
                            .setTopic(topic)
                            .setExistingTopic(true)
                            .build());
            deadline = Deadline.after(CONNECT_WITHIN);
        }

        /** From another network, the address that a node advertises may lead to some other node. */
        private void verify(AnswerStream<LocateTopicRequest, TopicLayout> asked, int node, String clusterId)
                throws InterruptedException {
            TopicLayout answer = asked.hasNext() ? asked.next() : null;
            if (answer != null
                    && answer.getNode() == node
                    && answer.getClusterId().equals(clusterId)) probe = null;
            else failed("Node " + node + " does not answer at its address.");
        }

        void failed(@Nullable String why) {
            Failover.LOG.log(Level.DEBUG, "Writing through another node instead of the leader: {0}", why);
            close();
            deadline = Deadline.after(RECONNECT_AFTER);
        }

        void close() {
            if (link != null) link.node().close();
            link = null;
            probe = null;
        }
    }
}
