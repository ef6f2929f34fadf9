package akkord.protocol.door.kafka.handler;

import akkord.protocol.domain.TopicId;
import akkord.protocol.domain.TopicPartition;
import akkord.protocol.metadata.MetadataImage;
import akkord.protocol.metadata.PartitionImage;
import akkord.protocol.metadata.TopicImage;
import akkord.protocol.partition.LocalPartition;
import akkord.protocol.partition.LogAnswer;
import akkord.protocol.partition.LogReader;
import akkord.protocol.partition.PartitionView;
import java.util.function.Predicate;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/** Finds the partitions that this node leads, or says with the protocol's error why it does not serve one. */
public final class Leaders {

    /** A client that knows no leader epoch, or does not care. */
    public static final int ANY_EPOCH = -1;

    private final NodeState context;

    /** The result of looking up a partition's leader on this node. */
    public sealed interface Found {

        /**
         * The leader or, only for a consumer's fetch by rack, an in-sync follower. A follower is never confirmed.
         *
         * @param view the partition's view at the time of the lookup
         */
        record Leader(LocalPartition partition, PartitionView view, LogReader log) implements Found {

            /** Reads its log. */
            public <T> LogAnswer<T> ask(LogAnswer.Question<T> question) {
                return LogAnswer.of(partition, question);
            }

            /** {@code error}, which clients take as final, or a retriable one if another node may lead by now. */
            public Errors finalError(Errors error) {
                return isConfirmed() ? error : Errors.NOT_LEADER_OR_FOLLOWER;
            }

            /** See {@link akkord.protocol.partition.LeaderLease#hasExpired}. */
            public boolean hasExpired() {
                return partition.lease().hasExpired(view);
            }

            /** See {@link akkord.protocol.partition.LeaderLease#confirms}. */
            public boolean isConfirmed() {
                return view.role() == PartitionView.Role.LEADER
                        && partition.lease().confirms(view);
            }
        }

        record Refused(Errors why) implements Found {}
    }

    public Leaders(NodeState context) {
        this.context = context;
    }

    /** @param epoch the leader epoch the client knows, or {@link #ANY_EPOCH} */
    public Found find(TopicPartition partition, int epoch) {
        LocalPartition local = context.partitions().find(partition);
        if (local == null) return new Found.Refused(notHere(partition));
        PartitionView view = local.view();
        if (epoch != ANY_EPOCH && epoch > view.leaderEpoch()) return new Found.Refused(Errors.UNKNOWN_LEADER_EPOCH);
        if (epoch != ANY_EPOCH && epoch < view.leaderEpoch()) return new Found.Refused(Errors.FENCED_LEADER_EPOCH);
        if (view.role() == PartitionView.Role.OFFLINE) return new Found.Refused(offline(view));
        LogReader log = view.log();
        if (view.role() != PartitionView.Role.LEADER || log == null)
            return new Found.Refused(Errors.NOT_LEADER_OR_FOLLOWER);
        return new Found.Leader(local, view, log);
    }

    /** As {@link #find(TopicPartition, int)}, for requests whose response is wrong if another node leads by now. */
    public Found findConfirmed(TopicPartition partition, int epoch) {
        Found found = find(partition, epoch);
        boolean unconfirmed = found instanceof Found.Leader leader && !leader.isConfirmed();
        return unconfirmed ? new Found.Refused(Errors.NOT_LEADER_OR_FOLLOWER) : found;
    }

    /** As {@link #find(TopicPartition, int)}, and the replica must be of the topic with this id, if one is given. */
    public Found find(TopicPartition partition, @Nullable TopicId id, int epoch) {
        Found found = find(partition, epoch);
        boolean another = id != null
                && found instanceof Found.Leader leader
                && !leader.view().topicId().equals(id);
        return another ? new Found.Refused(Errors.INCONSISTENT_TOPIC_ID) : found;
    }

    /** As {@link #find(TopicPartition, TopicId, int)}, of a partition as a fetch names it. */
    public Found find(PartitionKey key, int epoch) {
        return find(key, epoch, topic -> true);
    }

    /** @param usable whether the caller may use a topic; a denial does not reveal whether the topic exists */
    public Found find(PartitionKey key, int epoch, Predicate<String> usable) {
        boolean byId = key.topic().isEmpty();
        String name = byId ? name(key.id()) : key.topic();
        if (name == null) return new Found.Refused(Errors.UNKNOWN_TOPIC_ID);
        if (!usable.test(name)) return new Found.Refused(Errors.TOPIC_AUTHORIZATION_FAILED);
        return find(new TopicPartition(name, key.partition()), byId ? key.id() : null, epoch);
    }

    /** The name of the topic with this id, or null when there is none. */
    @Nullable
    public String name(TopicId id) {
        return context.metadata().image().topicNames().get(id);
    }

    /**
     * Whether this node may be about to lead the partition. A client can learn of an election before the new leader
     * does.
     */
    public boolean mayBeAboutToLead(TopicPartition partition) {
        LocalPartition local = context.partitions().find(partition);
        if (local != null) return local.view().mayBeAboutToLead();
        return context.metadata()
                .image()
                .partition(partition)
                .filter(decided -> decided.leader() == context.nodeId())
                .isPresent();
    }

    private static Errors offline(PartitionView view) {
        return view.offlineReason() == null
                ? Errors.NOT_LEADER_OR_FOLLOWER
                : Errors.forCode(view.offlineReason().code().number());
    }

    private Errors notHere(TopicPartition partition) {
        boolean known = context.metadata().image().partition(partition).isPresent();
        return known ? Errors.NOT_LEADER_OR_FOLLOWER : Errors.UNKNOWN_TOPIC_OR_PARTITION;
    }

    /**
     * The leader to announce to clients, or {@link PartitionImage#NO_LEADER} while it does not serve yet: a
     * leader of this node is announced when its replica says that it leads in that epoch or a later one.
     */
    public int announced(MetadataImage image, TopicImage topic, int partition) {
        PartitionImage decided = topic.partitions().get(partition);
        if (!image.nodes().containsKey(decided.leader())) return PartitionImage.NO_LEADER;
        if (decided.leader() != context.nodeId()) return decided.leader();
        LocalPartition local = context.partitions().find(new TopicPartition(topic.name(), partition));
        if (local == null) return PartitionImage.NO_LEADER;
        PartitionView view = local.view();
        boolean serves = view.role() == PartitionView.Role.LEADER
                && view.leaderEpoch() >= decided.leaderEpoch()
                && view.topicId().equals(topic.id());
        return serves ? decided.leader() : PartitionImage.NO_LEADER;
    }
}
