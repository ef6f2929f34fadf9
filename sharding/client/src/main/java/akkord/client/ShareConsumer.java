package akkord.client;

import akkord.protocol.grpc.v1.AcknowledgeRecords;
import akkord.protocol.grpc.v1.AcknowledgedRange;
import akkord.protocol.grpc.v1.ConsumeRequest;
import akkord.protocol.grpc.v1.ConsumeResponse;
import akkord.protocol.grpc.v1.Delivered;
import akkord.protocol.grpc.v1.Delivery;
import akkord.protocol.grpc.v1.DeliveryCount;
import akkord.protocol.grpc.v1.FetchedRecord;
import akkord.protocol.grpc.v1.Outcome;
import akkord.protocol.grpc.v1.PartitionRecords;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * A member of a share group: each record goes to one member, which acknowledges it. A record is redelivered
 * if its lock expires or the member leaves before it is acknowledged. Acknowledgements are sent by the next poll,
 * commit or close. Used by one thread; interrupt it to end a poll.
 */
public final class ShareConsumer implements AutoCloseable {

    private static final Comparator<ConsumerRecord> BY_POSITION = Comparator.comparing(ConsumerRecord::topic)
            .thenComparingInt(ConsumerRecord::partition)
            .thenComparingLong(ConsumerRecord::offset);

    private final MemberStream member;
    private final Map<ConsumerRecord, Outcome> unsent = new TreeMap<>(BY_POSITION);

    ShareConsumer(Failover cluster, Subscription subscription) {
        member = new MemberStream(cluster, subscription.join(Delivery.DELIVERY_SHARE_GROUP), unsent::clear);
    }

    /** Returns the next records, or none on timeout. */
    public List<ConsumerRecord> poll(Duration timeout) throws InterruptedException {
        Deadline deadline = Deadline.after(timeout);
        sendAcknowledgements();
        List<ConsumerRecord> records = new ArrayList<>();
        FurtherAnswers further = new FurtherAnswers();
        ConsumeResponse answer = member.poll(deadline);
        while (answer != null) {
            Delivered delivered = answer.getDelivered();
            for (PartitionRecords part : delivered.getRecords().getPartitionsList())
                take(part, delivered.getCountsList(), records);
            answer = records.isEmpty()
                    ? member.poll(deadline)
                    : member.pollMore(ConsumeResponse.SayCase.DELIVERED, further);
        }
        return records;
    }

    private void take(PartitionRecords part, List<DeliveryCount> counts, List<ConsumerRecord> records) {
        TopicPartition source = new TopicPartition(part.getTopic(), part.getPartition());
        TreeMap<Long, Integer> countFrom = new TreeMap<>();
        for (DeliveryCount count : counts)
            if (count.getPartition() == source.partition() && count.getTopic().equals(source.topic()))
                countFrom.put(count.getFirstOffset(), count.getCount());
        for (FetchedRecord record : part.getRecordsList()) {
            int count = countFrom.floorEntry(record.getOffset()).getValue();
            records.add(new ConsumerRecord(source, record, count, member.session()));
        }
    }

    /** Acknowledges the record as processed. */
    public void accept(ConsumerRecord record) {
        acknowledge(record, Outcome.OUTCOME_ACCEPT);
    }

    /** Releases the record for redelivery to any member, up to the group's {@code share.delivery.count.limit}. */
    public void release(ConsumerRecord record) {
        acknowledge(record, Outcome.OUTCOME_RELEASE);
    }

    /** Rejects the record. It is not redelivered, and goes to the group's dead-letter topic if there is one. */
    public void reject(ConsumerRecord record) {
        acknowledge(record, Outcome.OUTCOME_REJECT);
    }

    /** Renews the record's lock. The request is sent immediately. */
    public void renew(ConsumerRecord record) {
        acknowledge(record, Outcome.OUTCOME_RENEW);
        sendAcknowledgements();
    }

    private void acknowledge(ConsumerRecord record, Outcome outcome) {
        if (record.deliveryCount() == 0)
            throw new IllegalArgumentException("Record " + record + " is not from a share group.");
        // replace the map key too: this record may be from a later delivery
        unsent.remove(record);
        unsent.put(record, outcome);
    }

    /**
     * Sends the acknowledgements made since the last poll, and waits for the response.
     *
     * @return false if some records may be redelivered, because their locks expired or the node went away
     */
    public boolean commit() throws InterruptedException {
        boolean sentAll = sendAcknowledgements();
        return member.awaitCommits() && sentAll;
    }

    /**
     * Drops acknowledgements from an earlier session, which would make the node refuse all those of their partition.
     *
     * @return true if none was dropped
     */
    private boolean sendAcknowledgements() {
        boolean hadStale = unsent.keySet().removeIf(record -> record.session() != member.session());
        AcknowledgeRecords.Builder ranges = AcknowledgeRecords.newBuilder();
        AcknowledgedRange.Builder range = null;
        for (Map.Entry<ConsumerRecord, Outcome> entry : unsent.entrySet()) {
            ConsumerRecord record = entry.getKey();
            if (range == null || range.getOutcome() != entry.getValue() || !follows(record, range))
                range = ranges.addRangesBuilder()
                        .setTopic(record.topic())
                        .setPartition(record.partition())
                        .setFirstOffset(record.offset())
                        .setOutcome(entry.getValue());
            range.setLastOffset(record.offset());
        }
        unsent.clear();
        if (range != null) member.send(ConsumeRequest.newBuilder().setAcknowledge(ranges));
        return !hadStale;
    }

    private static boolean follows(ConsumerRecord record, AcknowledgedRange.Builder range) {
        return record.offset() == range.getLastOffset() + 1
                && record.partition() == range.getPartition()
                && record.topic().equals(range.getTopic());
    }

    /** Sends the acknowledgements and leaves the group. Unacknowledged records go to other members. */
    @Override
    public void close() {
        sendAcknowledgements();
        member.close();
    }
}
