package akkord.protocol.door.kafka.produce;

import akkord.protocol.domain.TopicPartition;
import akkord.protocol.door.kafka.connection.Call;
import akkord.protocol.door.kafka.handler.Leaders;
import org.apache.kafka.common.protocol.Errors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Routes a batch: appends it if this node leads the partition, queues it if this node is about to lead, and otherwise
 * refuses it with an error that redirects the client. The door's only handling of leader changes for producers. Event
 * loop only.
 */
final class BatchRoute {

    private static final Logger LOG = LoggerFactory.getLogger(BatchRoute.class);

    private final Leaders leaders;

    BatchRoute(Leaders leaders) {
        this.leaders = leaders;
    }

    void send(Call call, SentBatch batch) {
        Leaders.Found found = find(batch.to());
        if (EarlyBatches.areWaiting(call, batch.to().place()) || isEarly(batch.to(), found)) await(call, batch);
        else settle(batch, found);
    }

    private Leaders.Found find(ProduceTarget to) {
        TopicPartition partition = to.partition();
        if (partition == null) return new Leaders.Found.Refused(Errors.UNKNOWN_TOPIC_ID);
        return leaders.find(partition, to.id(), Leaders.ANY_EPOCH);
    }

    private boolean isEarly(ProduceTarget to, Leaders.Found found) {
        return found instanceof Leaders.Found.Refused refused
                && refused.why() == Errors.NOT_LEADER_OR_FOLLOWER
                && to.partition() != null
                && leaders.mayBeAboutToLead(to.partition());
    }

    private void await(Call call, SentBatch batch) {
        Runnable releaseBytes = batch.answer().holdBytes();
        batch.answer().asked();
        EarlyBatches.await(call, batch.to().place(), () -> isEarly(batch.to(), find(batch.to())), () -> {
            try {
                settle(batch, find(batch.to()));
            } catch (RuntimeException fault) {
                LOG.error(
                        "a batch for {} that waited for its leader could not be taken",
                        batch.to().place(),
                        fault);
                batch.refuse(Errors.UNKNOWN_SERVER_ERROR, "the batch could not be taken; the node's log says why");
            } finally {
                releaseBytes.run();
                batch.answer().allAsked();
            }
        });
    }

    private static void settle(SentBatch batch, Leaders.Found found) {
        if (found instanceof Leaders.Found.Leader leader) batch.append(leader.partition());
        else if (found instanceof Leaders.Found.Refused refused) batch.refuse(refused.why(), null);
    }
}
