package akkord.sharding.node;

import akka.actor.typed.ActorSystem;
import akkord.persistence.journal.ReplicatedJournal;
import akkord.protocol.door.kafka.handler.JournalQuorum;
import akkord.protocol.metadata.MetadataCache;
import akkord.protocol.metrics.Family;
import akkord.protocol.metrics.Metric;
import akkord.protocol.metrics.Metric.Kind;
import akkord.protocol.metrics.Reporter;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;

/** The journal under the names of KRaft's metrics. A node that does not vote has no copy of the journal, and so no offsets. */
final class RaftMetrics implements Reporter {

    private static final int NO_LEADER = -1;

    private final int nodeId;
    private final ReplicatedJournal journal;
    private final Supplier<JournalQuorum> quorum;
    private final MetadataCache metadata;

    RaftMetrics(int nodeId, ActorSystem<?> system, Supplier<JournalQuorum> quorum, MetadataCache metadata) {
        this.nodeId = nodeId;
        this.journal = ReplicatedJournal.get(system);
        this.quorum = quorum;
        this.metadata = metadata;
    }

    @Override
    public List<Family> report() {
        boolean votes = journal.voters().contains(nodeId);
        int leader = votes
                ? journal.currentLeader().orElse(NO_LEADER)
                : metadata.image().controllerNode();
        List<Family> families = new ArrayList<>(List.of(
                gauge("current_leader", "The node id of the journal's leader; -1 if it is unknown.")
                        .is(leader),
                gauge("current_epoch", "The journal's term.")
                        .is((double) quorum.get().term()),
                gauge("current_state", "1, with this node's role in the journal.", "current_state")
                        .over(List.of(votes ? role(leader) : "observer"), List::of, state -> 1)));
        Long logEnd = journal.logEnds().get(nodeId);
        if (logEnd == null) return families;
        families.add(gauge("high_watermark", "Entries that this node knows to be committed.")
                .is((double) journal.committedBelow()));
        families.add(gauge("log_end_offset", "The index of the next entry on this node.")
                .is(logEnd.doubleValue()));
        return families;
    }

    private String role(int leader) {
        if (leader == NO_LEADER) return "unattached";
        return leader == nodeId ? "leader" : "follower";
    }

    private static Metric gauge(String name, String help, String... labels) {
        return Metric.withoutBean(Kind.GAUGE, "kafka_server_raftmetrics_" + name, help, labels);
    }
}
