package akkord.sharding.node;

import akka.Done;
import akka.actor.typed.ActorSystem;
import akkord.persistence.journal.JournalSettings;
import akkord.persistence.journal.ReplicatedJournal;
import akkord.protocol.door.kafka.handler.JournalQuorum;
import akkord.sharding.membership.JournalVoters;
import akkord.sharding.node.NodeStop.Step;
import akkord.sharding.node.StartPlan.JournalStart;
import akkord.sharding.settings.NodeSettings;
import com.typesafe.config.Config;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Starts the replicated journal on a node that is a voter. */
final class JournalPlane {

    private JournalPlane() {}

    /**
     * Whether this node leads the journal.
     *
     * @param term increases with every new leader
     */
    record JournalLeader(boolean here, long term) {}

    /**
     * Completes when the journal is ready. Completes immediately if this node has none, because it is not a voter or
     * the operator has configured another journal. In that case a node with the controller role and no join list acts
     * as the leader.
     *
     * @param leadership called when this node gains or loses the journal's leadership
     */
    static CompletionStage<?> start(
            ActorSystem<?> system,
            NodeSettings settings,
            Config effective,
            @Nullable JournalStart start,
            Consumer<JournalLeader> leadership) {
        if (start == null) {
            if (settings.controllerRole() && settings.join().isEmpty()) leadership.accept(new JournalLeader(true, 1));
            return CompletableFuture.completedFuture(Done.getInstance());
        }
        JournalSettings journal = JournalSettings.of(
                start.folder(), settings.nodeId(), start.voters(), new JournalPeers(system), effective);
        ReplicatedJournal here = ReplicatedJournal.get(system);
        NodeStop.at(system, Step.STOP_JOURNAL, "journal", () -> CompletableFuture.runAsync(here::stop));
        here.onLeadership(leads -> leadership.accept(new JournalLeader(leads, here.term())));
        return ReplicatedJournal.start(system, journal);
    }

    /** The quorum in the form that the Kafka port reports. */
    static JournalQuorum quorum(ActorSystem<?> system) {
        ReplicatedJournal here = ReplicatedJournal.get(system);
        return new JournalQuorum(here.term(), here.voters(), here.logEnds(), here.committedBelow());
    }

    static JournalVoters.Votes votes(ActorSystem<?> system) {
        return new Votes(ReplicatedJournal.get(system));
    }

    private record Votes(ReplicatedJournal journal) implements JournalVoters.Votes {

        @Override
        public boolean leads() {
            return journal.isLeader();
        }

        @Override
        public Set<Integer> voters() {
            return journal.voters();
        }

        @Override
        public CompletionStage<Void> add(int nodeId) {
            return journal.addVoter(nodeId);
        }

        @Override
        public CompletionStage<Void> remove(int nodeId) {
            return journal.removeVoter(nodeId);
        }
    }
}
