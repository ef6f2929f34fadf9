package akkord.actors.partition;

import akkord.actors.partition.append.AppendQueue;
import akkord.actors.partition.append.JoiningProducers;
import akkord.actors.partition.append.PendingAppend;
import akkord.actors.partition.append.PreparationQueue;
import akkord.protocol.domain.Refusal;

/**
 * The appends that a replica has accepted but not written: those ready to write, those in the preparation queue, and
 * those waiting for a transaction coordinator.
 */
final class UnwrittenAppends {

    final AppendQueue ready;
    final PreparationQueue preparations;
    final JoiningProducers joining;

    UnwrittenAppends(PartitionSettings bounds) {
        this.ready = new AppendQueue(bounds.appendsPerWriteMax(), bounds.bytesPerWriteMax());
        this.preparations = new PreparationQueue(bounds.preparationsMax());
        this.joining = new JoiningProducers(bounds.preparationsMax());
    }

    /** Refuses in order of arrival, so that producers get responses in the order of their requests. */
    void refuseAll(Refusal why) {
        for (PendingAppend append : ready.take()) {
            append.refuse(why);
            append.release();
        }
        preparations.refuseAll(why);
        joining.refuseAll(why);
    }
}
