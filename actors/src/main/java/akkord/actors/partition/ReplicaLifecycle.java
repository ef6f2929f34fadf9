package akkord.actors.partition;

import akka.actor.typed.Behavior;
import akkord.protocol.partition.PartitionMessage;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The state that the phases of a replica's actor hand on to each other: the phase itself, a full disk, and a repair. */
final class ReplicaLifecycle {

    private static final Logger LOG = LoggerFactory.getLogger(Partition.class);

    final Replica replica;
    final MissingSpace space;
    final SelfRepair repair;
    private PartitionPhase phase = PartitionPhase.OPENING;

    ReplicaLifecycle(Replica replica) {
        this.replica = replica;
        this.space = new MissingSpace(replica);
        this.repair = new SelfRepair(replica);
        replica.context.registry().count(phase, 1);
    }

    boolean isOffline() {
        return phase == PartitionPhase.OFFLINE;
    }

    /** The one place where the phase changes. */
    Behavior<PartitionMessage> become(PartitionPhase next, String why, Behavior<PartitionMessage> behavior) {
        LOG.atDebug()
                .addKeyValue("partition", replica.partition)
                .addKeyValue("from", phase)
                .addKeyValue("to", next)
                .log(why);
        replica.context.registry().count(phase, -1);
        replica.context.registry().count(next, 1);
        phase = next;
        return behavior;
    }

    /** The log is deleted or set aside. The next one that this actor opens is a new replica. */
    void forgetState() {
        space.over();
        replica.resetCore();
        repair.forget();
    }

    /** The actor has stopped. */
    void ended() {
        replica.context.registry().count(phase, -1);
    }
}
