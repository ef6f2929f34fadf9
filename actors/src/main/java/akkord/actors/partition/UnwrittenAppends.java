package akkord.actors.partition;

import akkord.actors.partition.append.AppendQueue;
import akkord.actors.partition.append.JoiningProducers;
import akkord.actors.partition.append.PendingAppend;
import akkord.actors.partition.append.PreparationQueue;
import akkord.protocol.domain.Refusal;

/**
 * The appends a replica has taken on and not written yet: those that can be written, those that must be prepared first, or wait
 * behind such, and those whose producer has yet to join its transaction.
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

    /** In the order they came in: producers hear of it in the order they sent. */
    void refuseAll(Refusal why) {
        for (PendingAppend append : ready.take()) {
            append.refuse(why);
            append.release();
        }
        preparations.refuseAll(why);
        joining.refuseAll(why);
    }
}
