package akkord.actors.partition;

import akkord.actors.partition.core.ReplicaEvent;
import akkord.actors.partition.storage.ReplicaLog;
import akkord.persistence.folders.PlacedLog.Outcome;
import java.io.IOException;
import java.nio.file.Path;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Moves an open log to another folder of its node while it is in use. */
final class LogRelocation {

    private static final Logger LOG = LoggerFactory.getLogger(LogRelocation.class);

    private final Replica replica;
    private final ReplicaLog log;

    LogRelocation(Replica replica, ReplicaLog log) {
        this.replica = replica;
        this.log = log;
    }

    void begin(Path folder) {
        OwnMessage turn = new OwnMessage.LogCopied(replica.log.opening());
        try {
            log.moveTo(folder, () -> replica.actor.getSelf().tell(turn));
        } catch (IOException trouble) {
            stays(folder, trouble);
        }
    }

    /** @throws IOException the log cannot be used any more */
    void continueMove() throws IOException {
        Path before = log.folder();
        Outcome outcome = log.moveOn();
        if (outcome instanceof Outcome.Failed failed) stays(failed.folder(), failed.why());
        if (!(outcome instanceof Outcome.Moved)) return;
        replica.publish();
        // The move closed the log, which flushed it.
        replica.step(new ReplicaEvent.Flushed(log.flushedOffset()));
        replica.announce(
                "log-moved",
                replica.partition + " on node " + replica.context.nodeId() + " is now in " + log.folder() + ", was in "
                        + before);
    }

    private void stays(Path folder, IOException why) {
        LOG.atWarn()
                .addKeyValue("partition", replica.partition)
                .setCause(why)
                .log("could not move a log to another folder");
        replica.announce(
                "log-not-moved",
                replica.partition + " on node " + replica.context.nodeId() + " stays in " + log.folder()
                        + ", as it could not be copied to " + folder + ": " + why.getMessage());
    }
}
