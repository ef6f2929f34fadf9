package akkord.actors.partition;

import akkord.actors.partition.core.DamagedReplica;
import akkord.actors.partition.core.ReplicaEvent;
import akkord.actors.partition.storage.ReplicaLogs;
import akkord.actors.partition.storage.StorageRefusals;
import akkord.protocol.metadata.PartitionImage;
import akkord.protocol.partition.PartitionCommand.Assign;
import akkord.protocol.partition.PartitionCommand.ReportBadBatch;
import akkord.protocol.time.Backoff;
import akkord.protocol.time.SteadyTime;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Repairs a damaged log. The controller removes the replica from the in-sync replicas. Once other replicas have all
 * records, the log is set aside and copied again from the leader. The old files are deleted when the copy is in sync.
 * The core decides when each step is safe.
 *
 * <p>The pause between repairs doubles if the disk damages one copy after another.
 */
final class SelfRepair {

    private static final Logger LOG = LoggerFactory.getLogger(Partition.class);

    private static final Backoff BACKOFF = new Backoff(TimeUnit.MINUTES.toMillis(1), TimeUnit.DAYS.toMillis(1));

    private final Replica replica;

    /** Describes the damage; null if none is known. */
    private @Nullable String damage;

    private long offset;
    private boolean waitingAnnounced;
    private long pauseMillis;
    private long notBeforeMillis = Long.MIN_VALUE;

    /** When the log was set aside; -1: not by this process. */
    private long begunMillis = -1;

    /** The end offset of the log that was set aside; {@link Long#MAX_VALUE} if unknown. */
    private long formerEnd = Long.MAX_VALUE;

    SelfRepair(Replica replica) {
        this.replica = replica;
    }

    /**
     * Handles a corrupt batch in a log that is still usable. An offset beyond the log end is ignored: it refers to the
     * log before the last repair.
     */
    void found(ReportBadBatch bad) {
        if (bad.offset() >= replica.state().logEndOffset()) return;
        if (damage == null) tell("replica-damaged", "is damaged: " + bad.message());
        begin(bad.message(), bad.offset());
    }

    /**
     * Whether the log is the still empty replacement of one that was set aside. A report of damage then refers to the
     * old log.
     */
    boolean isEmptyReplacement() {
        boolean isEmpty = replica.state().logEndOffset() == replica.state().logStartOffset();
        return isEmpty && replica.context.logs().isSetAside(replica.partition, replica.assignment.topicId());
    }

    /**
     * Handles damage that has taken the log offline, which has been announced already.
     *
     * @param what describes the damage and its location
     */
    void found(String what) {
        begin(what, DamagedReplica.EVERYWHERE);
    }

    private void begin(String what, long at) {
        if (damage == null) waitingAnnounced = false;
        damage = what;
        offset = at;
        advance();
    }

    /** Continues the repair. Call it periodically, and after each assignment that arrives while the log is closed. */
    void advance() {
        Assign assigned = replica.assignment.latest();
        if (damage == null || assigned == null || SteadyTime.millis() < notBeforeMillis) return;
        replica.step(new ReplicaEvent.DamageFound(assigned.image(), offset));
        if (!replica.core().damage().isFound()) damage = null;
        else if (assigned.image().inSyncReplicas().equals(List.of(replica.context.nodeId()))) announceWaiting();
    }

    /**
     * Takes the controller's response to the report of damage. Returns the assignment with which the log is to be copied again, or
     * null if it must stay for now.
     */
    @Nullable
    Assign answered(@Nullable PartitionImage decided) {
        Assign known = replica.assignment.latest();
        if (known == null) return null;
        if (decided == null) {
            replica.step(new ReplicaEvent.DamageAnswered(null));
            return null;
        }
        boolean isNews = decided.partitionEpoch() > known.image().partitionEpoch();
        replica.step(new ReplicaEvent.DamageAnswered(isNews ? decided : known.image()));
        if (replica.core().damage().isDispensable()) {
            Assign latest = isNews ? replica.assignment.answered(decided) : null;
            return latest == null ? known : latest;
        }
        if (decided.leader() == replica.context.nodeId()) announceWaiting();
        return null;
    }

    private void announceWaiting() {
        if (waitingAnnounced) return;
        waitingAnnounced = true;
        tell(
                "replica-repair-waits",
                "is damaged, and nothing of it is removed, for no other replica has everything: it is copied anew as soon as one"
                        + " has; if none can, restore the file from a backup");
    }

    /** Stops serving and closes the damaged log. Returns the description of the damage. */
    String closeDamagedLog() {
        String what = Objects.requireNonNull(damage);
        rememberLogEnd();
        replica.stopServing(StorageRefusals.copiedAnew(replica.partition));
        replica.log.abandon();
        long nowMillis = SteadyTime.millis();
        boolean again = notBeforeMillis != Long.MIN_VALUE && nowMillis - notBeforeMillis < BACKOFF.maxMillis();
        pauseMillis = BACKOFF.after(again ? pauseMillis : 0);
        notBeforeMillis = nowMillis + pauseMillis;
        return what;
    }

    /** Moves the closed log out of the way, so that the next opening finds an empty one. */
    void setAside(Assign decided, String what) throws IOException {
        long nowMillis = SteadyTime.millis();
        long bytes = replica.context.logs().setAside(replica.partition, decided.topicId());
        tell(
                "replica-repair-begun",
                "is copied anew from node " + decided.image().leader() + "; " + bytes
                        + " bytes are set aside until that is done: " + what);
        replica.context.lostRecords().countsNoMore(replica.partition);
        begunMillis = nowMillis;
    }

    /** The log could not be set aside, so it will be opened again with its damage. */
    void stillDamaged(String what) {
        damage = what;
    }

    /** Remembers the log end offset, unless the log is itself a damaged copy of one that is already set aside. */
    private void rememberLogEnd() {
        if (replica.context.logs().isSetAside(replica.partition, replica.assignment.topicId())) return;
        formerEnd =
                replica.log.opening() == 0 ? Long.MAX_VALUE : replica.state().logEndOffset();
    }

    /** The log was deleted or replaced. */
    void forget() {
        damage = null;
    }

    /**
     * An open log has applied an assignment. Once the replica is in sync, the log that was set aside is no longer
     * needed.
     */
    void decided(PartitionImage image) {
        ReplicaLogs logs = replica.context.logs();
        int self = replica.context.nodeId();
        if (!image.inSyncReplicas().contains(self)) return;
        if (!logs.isSetAside(replica.partition, replica.assignment.topicId())) return;
        if (image.leader() == self && replica.state().logEndOffset() < formerEnd) {
            keepSetAside();
            return;
        }
        long seconds = TimeUnit.MILLISECONDS.toSeconds(SteadyTime.millis() - begunMillis);
        dropSetAside("replica-repaired", "is whole again" + (begunMillis < 0 ? "" : ", after " + seconds + " s"));
        begunMillis = -1;
    }

    /** After an unclean election of this replica, the old log may hold the only copy of some records. */
    private void keepSetAside() {
        try {
            Path where = replica.context.logs().keepSetAside(replica.partition, replica.assignment.topicId());
            tell(
                    "replica-repair-overtaken",
                    "was elected before its log was copied whole; what it had before may be all that is left of some records, and"
                            + " is kept in " + where);
        } catch (IOException trouble) {
            stays(trouble);
        }
    }

    /** Deletes the old log to make space for the copy, if at least two other replicas are in sync. */
    void diskIsFull() {
        boolean othersHaveAll = replica.state().inSyncReplicas().size() > 1
                && !replica.state().inSyncReplicas().contains(replica.context.nodeId());
        if (othersHaveAll && replica.context.logs().isSetAside(replica.partition, replica.assignment.topicId()))
            dropSetAside("replica-repair-goes-on", "needs the space of what was set aside, which others have");
    }

    private void dropSetAside(String kind, String what) {
        try {
            long bytes = replica.context.logs().dropSetAside(replica.partition, replica.assignment.topicId());
            tell(kind, what + "; " + bytes + " bytes that were set aside are removed");
        } catch (IOException trouble) {
            stays(trouble);
        }
    }

    private void stays(IOException trouble) {
        LOG.atWarn()
                .addKeyValue("partition", replica.partition)
                .setCause(trouble)
                .log("could not delete or keep the files set aside from a damaged log");
    }

    private void tell(String kind, String what) {
        replica.announce(kind, replica.partition + " on node " + replica.context.nodeId() + " " + what);
    }
}
