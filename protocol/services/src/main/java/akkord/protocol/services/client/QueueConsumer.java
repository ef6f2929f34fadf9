package akkord.protocol.services.client;

import akka.NotUsed;
import akka.stream.KillSwitches;
import akka.stream.SharedKillSwitch;
import akka.stream.javadsl.Flow;
import akka.stream.javadsl.Source;
import akkord.protocol.domain.TopicPartition;
import akkord.protocol.grpc.v1.AcknowledgeRecords;
import akkord.protocol.grpc.v1.ConsumeRequest;
import akkord.protocol.grpc.v1.ConsumeResponse;
import akkord.protocol.grpc.v1.Consumer;
import akkord.protocol.grpc.v1.Delivered;
import akkord.protocol.grpc.v1.DeliveryCount;
import akkord.protocol.grpc.v1.FetchedRecord;
import akkord.protocol.grpc.v1.JoinConsumers;
import akkord.protocol.grpc.v1.Outcome;
import akkord.protocol.grpc.v1.PartitionRecords;
import akkord.protocol.memory.MemoryAccount;
import akkord.protocol.memory.MemoryBudget;
import akkord.protocol.memory.core.Pool;
import akkord.protocol.share.AckType;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Optional;
import java.util.Queue;

/**
 * One member of a share group, on a Consume stream. It holds the records of one response at a time, and counts them in the memory
 * budget until the door has taken the last. If the client stalls while others wait for memory, the stream fails, which releases the
 * member's records to its group.
 */
final class QueueConsumer {

    private final SharedKillSwitch eviction = KillSwitches.shared("queue");
    private final MemoryAccount account;
    /** Deliveries of the current response that the door has not taken yet. */
    private int held;

    private QueueConsumer(MemoryBudget memory) {
        account = memory.open(Pool.IN_FLIGHT, () -> eviction.abort(MemoryAccount.refusal()));
    }

    static Flow<List<Acknowledgement>, QueueEvent, NotUsed> flow(
            Consumer service, JoinConsumers join, MemoryBudget memory) {
        Source<ConsumeRequest, NotUsed> first =
                Source.single(ConsumeRequest.newBuilder().setJoin(join).build());
        return Flow.<List<Acknowledgement>>create()
                .map(QueueConsumer::request)
                // The service takes its requests as a source.
                .prefixAndTail(0)
                .flatMapConcat(
                        requests -> new QueueConsumer(memory).events(service.consume(first.concat(requests.second()))));
    }

    private Source<QueueEvent, ?> events(Source<ConsumeResponse, NotUsed> responses) {
        return responses
                .map(this::hold)
                .via(QueuedElements.<QueueEvent>oneByOne())
                .map(this::taken)
                .via(eviction.<QueueEvent>flow())
                .watchTermination((ignored, ended) -> ended.whenComplete((done, failure) -> account.close()));
    }

    private Queue<QueueEvent> hold(ConsumeResponse response) {
        Queue<QueueEvent> events = new ArrayDeque<>();
        if (response.hasCommitted())
            events.add(new QueueEvent.Confirmation(
                    Optional.of(response.getCommitted().getRefusal()).filter(refusal -> !refusal.isEmpty())));
        Delivered delivered = response.getDelivered();
        long bytes = 0;
        for (PartitionRecords partition : delivered.getRecords().getPartitionsList())
            for (FetchedRecord record : partition.getRecordsList()) {
                events.add(delivery(delivered, TopicCalls.partition(partition), record));
                bytes += HeldRecords.weight(record);
                held++;
            }
        if (bytes == 0) return events;
        if (!account.addUnlessOverdrawn(bytes)) throw MemoryAccount.refusal();
        account.awaitClient();
        return events;
    }

    private QueueEvent taken(QueueEvent event) {
        if (event instanceof QueueEvent.Delivery delivery) {
            account.clientTransferred(delivery.record().getSerializedSize());
            if (--held > 0) account.awaitClient();
            else account.set(0);
        }
        return event;
    }

    private static QueueEvent delivery(Delivered delivered, TopicPartition partition, FetchedRecord record) {
        for (DeliveryCount range : delivered.getCountsList())
            if (range.getFirstOffset() <= record.getOffset()
                    && record.getOffset() <= range.getLastOffset()
                    && range.getPartition() == partition.partition()
                    && range.getTopic().equals(partition.topic()))
                return new QueueEvent.Delivery(
                        partition, record, range.getCount(), Duration.ofMillis(delivered.getLockTimeoutMs()));
        throw new IllegalStateException("no delivery count for offset " + record.getOffset() + " of " + partition);
    }

    private static ConsumeRequest request(List<Acknowledgement> acknowledgements) {
        AcknowledgeRecords.Builder request = AcknowledgeRecords.newBuilder();
        for (Acknowledgement each : acknowledgements)
            request.addRangesBuilder()
                    .setTopic(each.partition().topic())
                    .setPartition(each.partition().partition())
                    .setFirstOffset(each.firstOffset())
                    .setLastOffset(each.lastOffset())
                    .setOutcome(outcome(each.type()));
        return ConsumeRequest.newBuilder().setAcknowledge(request).build();
    }

    private static Outcome outcome(AckType type) {
        return switch (type) {
            case ACCEPT -> Outcome.OUTCOME_ACCEPT;
            case RELEASE -> Outcome.OUTCOME_RELEASE;
            case REJECT -> Outcome.OUTCOME_REJECT;
            case RENEW -> Outcome.OUTCOME_RENEW;
            case GAP -> throw new IllegalStateException("Acknowledgement refuses gaps");
        };
    }
}
