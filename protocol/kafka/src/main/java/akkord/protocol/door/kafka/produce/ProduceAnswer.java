package akkord.protocol.door.kafka.produce;

import akkord.protocol.door.kafka.connection.Call;
import akkord.protocol.door.kafka.handler.CurrentLeaders;
import akkord.protocol.door.kafka.handler.Ids;
import akkord.protocol.partition.Acks;
import akkord.protocol.partition.AppendResult;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.kafka.common.message.ProduceRequestData.TopicProduceData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.message.ProduceResponseData.BatchIndexAndErrorMessage;
import org.apache.kafka.common.message.ProduceResponseData.PartitionProduceResponse;
import org.apache.kafka.common.message.ProduceResponseData.TopicProduceResponse;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/** Gathers the partitions' outcomes; the last one sends the answer. Slots are filled by the partitions' threads. */
final class ProduceAnswer {

    private static final int LEADER_FROM = 10;

    private final Call call;
    private final CurrentLeaders current;
    private final @Nullable Acks acks;
    private final ProduceResponseData response = new ProduceResponseData();

    /** Pending partition results, plus one until {@link #allAsked}. */
    private final AtomicInteger open = new AtomicInteger(1);

    private @Nullable TopicProduceData lastTopic;
    private TopicProduceResponse topic = new TopicProduceResponse();
    private volatile boolean failed;

    /** @param acks null if the request's acks value is invalid */
    ProduceAnswer(Call call, CurrentLeaders current, @Nullable Acks acks) {
        this.call = call;
        this.current = current;
        this.acks = acks;
    }

    short version() {
        return call.version();
    }

    Object connectionId() {
        return call.connectionId();
    }

    Runnable holdBytes() {
        return call.holdBytes();
    }

    /** Adds a partition's entry to the response. Call in request order. */
    @SuppressWarnings("ReferenceEquality") // the same topic of the request, not an equal one
    PartitionProduceResponse slot(TopicProduceData asked, int partition) {
        if (lastTopic != asked) {
            lastTopic = asked;
            topic = new TopicProduceResponse().setName(asked.name()).setTopicId(asked.topicId());
            response.responses().add(topic);
        }
        PartitionProduceResponse slot =
                new PartitionProduceResponse().setIndex(partition).setBaseOffset(-1);
        topic.partitionResponses().add(slot);
        return slot;
    }

    /** Registers one more pending partition result. */
    void asked() {
        open.incrementAndGet();
    }

    void allAsked() {
        countDown();
    }

    void refuse(PartitionProduceResponse slot, Errors why, @Nullable String message) {
        slot.setErrorCode(why.code()).setErrorMessage(message);
        failed = true;
    }

    void appended(PartitionProduceResponse slot, AppendResult result) {
        if (result instanceof AppendResult.Appended appended) {
            // A duplicate whose offset is no longer known; this code tells the client that the batch was written.
            if (appended.baseOffset() < 0) slot.setErrorCode(Errors.DUPLICATE_SEQUENCE_NUMBER.code());
            slot.setBaseOffset(appended.baseOffset())
                    .setLogAppendTimeMs(appended.logAppendTimeMillis())
                    .setLogStartOffset(appended.logStartOffset());
        } else if (result instanceof AppendResult.NotAppended refused) {
            slot.setErrorCode(refused.why().code().number())
                    .setErrorMessage(refused.why().message());
            for (AppendResult.RecordFault fault : refused.records())
                slot.recordErrors()
                        .add(new BatchIndexAndErrorMessage()
                                .setBatchIndex(fault.index())
                                .setBatchIndexErrorMessage(fault.what()));
            failed = true;
        }
        countDown();
    }

    private void countDown() {
        if (open.decrementAndGet() > 0) return;
        if (acks != Acks.NONE) {
            if (failed && version() >= LEADER_FROM) addLeaderHints();
            call.answer(response);
        } else if (failed) {
            // With acks=0 there is no response: closing the connection makes the client refresh its metadata.
            call.hangUp("records sent with acks=0 could not be written");
        } else {
            call.answerNothing();
        }
    }

    /** Adds leader hints, which save the client a Metadata request (KIP-951). */
    private void addLeaderHints() {
        for (TopicProduceResponse of : response.responses())
            for (PartitionProduceResponse slot : of.partitionResponses())
                if (slot.errorCode() == Errors.NOT_LEADER_OR_FOLLOWER.code()) addLeaderHint(of, slot);
    }

    private void addLeaderHint(TopicProduceResponse of, PartitionProduceResponse slot) {
        current.find(call.listener(), of.name(), Ids.ours(of.topicId()), slot.index())
                .ifPresent(leader -> {
                    slot.currentLeader().setLeaderId(leader.node().id()).setLeaderEpoch(leader.epoch());
                    leader.addTo(response.nodeEndpoints());
                });
    }
}
