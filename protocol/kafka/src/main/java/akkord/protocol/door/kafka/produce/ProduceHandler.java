package akkord.protocol.door.kafka.produce;

import akkord.protocol.domain.Refusal;
import akkord.protocol.domain.TopicId;
import akkord.protocol.door.kafka.connection.Call;
import akkord.protocol.door.kafka.connection.RequestHandler;
import akkord.protocol.door.kafka.handler.CurrentLeaders;
import akkord.protocol.door.kafka.handler.Ids;
import akkord.protocol.door.kafka.handler.Leaders;
import akkord.protocol.door.kafka.produce.ProduceTarget.Place;
import akkord.protocol.metadata.InternalTopics;
import akkord.protocol.partition.Acks;
import akkord.protocol.queue.UserIds;
import akkord.protocol.time.SteadyTime;
import akkord.protocol.transaction.TransactionalProducer;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceRequestData.PartitionProduceData;
import org.apache.kafka.common.message.ProduceRequestData.TopicProduceData;
import org.apache.kafka.common.message.ProduceResponseData.PartitionProduceResponse;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.jspecify.annotations.Nullable;

/**
 * Passes record batches to their partitions without copying them. Checks only the protocol's rules for the request; the
 * partition validates a batch's contents.
 */
final class ProduceHandler implements RequestHandler<ProduceRequestData> {

    private static final int BY_ID_FROM = 13;

    private final ProduceContext context;
    private final Leaders leaders;
    private final CurrentLeaders current;
    private final ValidatedBatches route;

    ProduceHandler(ProduceContext context, Leaders leaders, CurrentLeaders current) {
        this.context = context;
        this.leaders = leaders;
        this.current = current;
        this.route = new ValidatedBatches(context, new BatchRoute(leaders));
    }

    @Override
    public void handle(Call call, ProduceRequestData request) {
        Acks acks = acks(request.acks());
        TransactionalBatches.Problem problem = TransactionalBatches.problem(request);
        if (acks == null || problem != null) {
            refuseAll(call, request, acks, problem);
            return;
        }
        TransactionalProducer transaction = TransactionalBatches.producer(request, call.version());
        ProduceAnswer answer = new ProduceAnswer(call, current, acks);
        long deadlineMillis = SteadyTime.millis() + Math.max(0, request.timeoutMs());
        for (TopicProduceData topic : request.topicData()) {
            TopicId id = call.version() >= BY_ID_FROM ? Ids.ours(topic.topicId()) : null;
            String name = id == null ? topic.name() : leaders.name(id);
            boolean denied = name != null && !call.mayUse(name);
            Refusal internal = name == null
                    ? null
                    : InternalTopics.refusalOfChange(context.metadata().image(), name, call.clientId())
                            .orElse(null);
            for (PartitionProduceData data : topic.partitionData()) {
                PartitionProduceResponse slot = answer.slot(topic, data.index());
                Place place = new Place(topic.name(), Ids.ours(topic.topicId()), data.index());
                if (denied) answer.refuse(slot, Errors.TOPIC_AUTHORIZATION_FAILED, null);
                else if (internal != null) answer.refuse(slot, Errors.INVALID_TOPIC_EXCEPTION, internal.message());
                else
                    append(
                            call,
                            new ProduceTarget(place, name, id, acks, deadlineMillis, transaction),
                            data,
                            slot,
                            answer);
            }
        }
        answer.allAsked();
    }

    private void append(
            Call call,
            ProduceTarget to,
            PartitionProduceData data,
            PartitionProduceResponse slot,
            ProduceAnswer answer) {
        MemoryRecords records = (MemoryRecords) data.records();
        String problem = ProducedBatch.problem(records);
        if (problem != null || records == null) {
            answer.refuse(slot, to.name() == null ? Errors.UNKNOWN_TOPIC_ID : Errors.INVALID_RECORD, problem);
            return;
        }
        SentBatch batch = new SentBatch(to, records.buffer(), slot, answer, null);
        if (ProducedBatch.isZstd(batch.bytes()) && answer.version() < ProducedBatch.ZSTD_FROM_VERSION) {
            batch.refuse(Errors.UNSUPPORTED_COMPRESSION_TYPE, "zstd needs Produce version 7 or newer");
            return;
        }
        String invalid = OffsetDeltaCheck.problem(call, batch.bytes());
        if (invalid == null
                && to.name() != null
                && UserIds.areChecked(context.metadata().image(), to.name(), call.caller()))
            invalid = UserIds.problem(call.caller().name(), batch.bytes()).orElse(null);
        if (invalid != null) batch.refuse(Errors.INVALID_RECORD, invalid);
        else route.send(call, batch);
    }

    private static @Nullable Acks acks(short number) {
        return switch (number) {
            case 0 -> Acks.NONE;
            case 1 -> Acks.LEADER;
            case -1 -> Acks.ALL;
            default -> null;
        };
    }

    /** @param problem null if the acks value is the problem */
    private void refuseAll(
            Call call,
            ProduceRequestData request,
            @Nullable Acks acks,
            TransactionalBatches.@Nullable Problem problem) {
        Errors why = problem == null ? Errors.INVALID_REQUIRED_ACKS : problem.why();
        String sentence = problem == null ? "acks is " + request.acks() + ", expected -1, 0 or 1" : problem.sentence();
        ProduceAnswer answer = new ProduceAnswer(call, current, acks);
        for (TopicProduceData topic : request.topicData())
            for (PartitionProduceData data : topic.partitionData())
                answer.refuse(answer.slot(topic, data.index()), why, sentence);
        answer.allAsked();
    }
}
