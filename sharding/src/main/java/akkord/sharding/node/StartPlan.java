package akkord.sharding.node;

import akkord.persistence.journal.JournalFolder;
import akkord.sharding.data.RememberedNodes;
import akkord.sharding.membership.Formation;
import akkord.sharding.settings.HostPort;
import akkord.sharding.settings.NodeSettings;
import com.typesafe.config.Config;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * How a node becomes part of a cluster, derived from its settings and its data folder before anything is started.
 *
 * @param others the nodes to contact
 * @param journal null if this node has no replica of the journal
 * @param votesAnew whether this node has no record of its earlier votes in the journal, if there were any
 */
record StartPlan(
        List<HostPort> others,
        Formation formation,
        @Nullable JournalStart journal,
        boolean votesAnew) {

    /** Under the data folder. */
    static final String JOURNAL_FOLDER = "journal";

    private static final String COPIED =
            " Or, while most of the other nodes that vote in the journal are up, remove that folder"
                    + " and start again: the node copies it from them.";

    private static final String JOURNAL_PLUGIN = "akkord.journal";

    /**
     * @param voters the initial voters of a new journal; empty if this node will be added to a running one
     * @param isNew whether the folder is still empty
     */
    record JournalStart(Path folder, Set<Integer> voters, boolean isNew) {

        /** Whether this node bootstraps the journal, unless it finds a cluster that has one. */
        boolean isBegunHere() {
            return isNew && !voters.isEmpty();
        }
    }

    private StartPlan(List<HostPort> others, Formation formation, JournalStart journal) {
        this(others, formation, journal, journal.isNew());
    }

    static boolean usesOwnJournal(Config effective) {
        return effective.getString("akka.persistence.journal.plugin").equals(JOURNAL_PLUGIN);
    }

    /**
     * @param clusterId the cluster id in the data folder
     * @throws StartFailedException if the folder has lost its journal, or this node can neither join nor form a cluster
     */
    static StartPlan of(
            NodeSettings settings, Config effective, @Nullable String clusterId, RememberedNodes remembered) {
        List<HostPort> others = new ArrayList<>(settings.join());
        others.remove(self(settings));
        remembered.addresses().forEach((node, address) -> {
            if (node != settings.nodeId() && !others.contains(address)) others.add(address);
        });
        if (others.isEmpty() && !settings.controllerRole())
            throw new StartFailedException("a node without the role controller (akkord.cluster.roles) cannot form a"
                    + " cluster: name nodes of one with --join");
        if (!settings.controllerRole()) refuseIfVotes(settings);
        if (!settings.controllerRole() || !usesOwnJournal(effective)) {
            boolean mayForm = settings.controllerRole() && settings.join().isEmpty();
            boolean mayHaveVoted = !settings.controllerRole() && usesOwnJournal(effective);
            return new StartPlan(others, mayForm ? alone(others) : new Formation.Never(), null, mayHaveVoted);
        }
        Path folder = settings.dataFolder().resolve(JOURNAL_FOLDER);
        try {
            return withJournal(settings, clusterId, others, folder);
        } catch (IOException e) {
            throw unreadable(folder, e, others.isEmpty() ? "" : COPIED);
        }
    }

    /**
     * Refuses a voter without the controller role: it would keep its vote but not run the journal, like a dead voter.
     */
    private static void refuseIfVotes(NodeSettings settings) {
        Path folder = settings.dataFolder().resolve(JOURNAL_FOLDER);
        try {
            if (!JournalFolder.voters(folder).contains(settings.nodeId())) return;
        } catch (IOException e) {
            throw unreadable(folder, e, "");
        }
        throw new StartFailedException("node " + settings.nodeId() + " votes in the journal, and cannot do without the"
                + " role controller (akkord.cluster.roles): give it back, or remove the node from the cluster"
                + " (bin/akkord cluster remove-node " + settings.nodeId() + ") and start it with an empty data folder");
    }

    private static StartFailedException unreadable(Path folder, IOException e, String remedy) {
        return new StartFailedException("cannot read the journal in " + folder + ": " + e.getMessage() + remedy, e);
    }

    private static StartPlan withJournal(
            NodeSettings settings, @Nullable String clusterId, List<HostPort> others, Path folder) throws IOException {
        // check the journal first: a node that cannot read it must not join
        JournalFolder.heal(folder);
        if (JournalFolder.isEmpty(folder)) {
            refuseIfLost(settings, clusterId, others);
            if (clusterId == null && isNamedFirst(settings) && !others.isEmpty())
                return new StartPlan(
                        others, new Formation.NamedFirst(), new JournalStart(folder, Set.of(settings.nodeId()), true));
            return others.isEmpty()
                    ? forming(settings, others, folder, true)
                    : new StartPlan(others, new Formation.Never(), new JournalStart(folder, Set.of(), true));
        }
        Set<Integer> voters = JournalFolder.voters(folder);
        if (voters.size() > 1)
            return new StartPlan(
                    others,
                    voters.contains(settings.nodeId()) ? new Formation.ByMajority(voters) : new Formation.Never(),
                    new JournalStart(folder, Set.of(), false));
        boolean isSole = voters.contains(settings.nodeId()) || others.isEmpty();
        // a sole voter that was in a cluster is all that is left of it, whatever its join list says
        if (isSole && (settings.join().isEmpty() || isNamedFirst(settings) || clusterId != null))
            return forming(settings, others, folder, false);
        return new StartPlan(
                others, new Formation.Never(), new JournalStart(folder, isSole ? voters : Set.of(), false));
    }

    private static StartPlan forming(NodeSettings settings, List<HostPort> others, Path folder, boolean isNew) {
        return new StartPlan(others, alone(others), new JournalStart(folder, Set.of(settings.nodeId()), isNew));
    }

    /** All nodes of a new cluster may have the same join list; the first in it forms the cluster. */
    private static boolean isNamedFirst(NodeSettings settings) {
        return !settings.join().isEmpty() && settings.join().get(0).equals(self(settings));
    }

    private static HostPort self(NodeSettings settings) {
        return new HostPort(settings.advertisedHost(), settings.clusterPort());
    }

    private static Formation alone(List<HostPort> others) {
        return others.isEmpty() ? new Formation.AtOnce() : new Formation.UnlessFound();
    }

    /**
     * Refuses a used data folder without a journal, unless other nodes can supply it. A new journal would start a new
     * cluster that knows nothing of the records here.
     */
    private static void refuseIfLost(NodeSettings settings, @Nullable String clusterId, List<HostPort> others) {
        if (clusterId == null || !others.isEmpty()) return;
        throw new StartFailedException("the data folder " + settings.dataFolder() + " belongs to cluster " + clusterId
                + ", but its folder '" + JOURNAL_FOLDER + "', where that cluster's topics are kept, is missing: bring"
                + " it back, or start with an empty data folder");
    }
}
