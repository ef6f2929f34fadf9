package akkord.protocol.door.kafka.fetch;

import akkord.protocol.door.kafka.connection.Call;
import akkord.protocol.door.kafka.handler.CurrentLeaders;
import akkord.protocol.door.kafka.handler.Leaders;
import akkord.protocol.door.kafka.handler.PartitionKey;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.FetchResponseData.PartitionData;
import org.apache.kafka.common.protocol.Errors;

/** Builds a Fetch response from a round's reads. An incremental response has only the changed partitions. */
final class FetchAnswer {

    private static final int LEADER_FROM = 12;
    private static final int ENDPOINTS_FROM = 16;

    private final Call call;
    private final FetchPlan plan;
    private final CurrentLeaders current;

    FetchAnswer(Call call, FetchPlan plan, CurrentLeaders current) {
        this.call = call;
        this.plan = plan;
        this.current = current;
    }

    /** Takes ownership of {@code round}'s slices, even if it throws. */
    void send(FetchRound round) {
        FetchResponseData response;
        try {
            response = response(round);
        } catch (RuntimeException fault) {
            round.discard();
            throw fault;
        }
        call.answer(response, round::discard);
    }

    private FetchResponseData response(FetchRound round) {
        FetchResponseData response = new FetchResponseData().setSessionId(plan.sessionId());
        FetchSession session = plan.session();
        for (FetchRound.Read read : round.reads()) {
            if (read.found() instanceof Leaders.Found.Leader leader)
                leader.partition().traffic().fetched(read.data().records().sizeInBytes());
            boolean news = session == null || read.target().isNews(read.data());
            if (plan.incremental() && !news) continue;
            if (session != null && hasRecords(read.data())) session.toTheEnd(read.target());
            if (isLedElsewhere(read.data().errorCode())) addLeaderHint(response, read);
            read.target().key().topicIn(response).partitions().add(read.data());
        }
        return response;
    }

    private static boolean isLedElsewhere(short error) {
        return error == Errors.NOT_LEADER_OR_FOLLOWER.code() || error == Errors.FENCED_LEADER_EPOCH.code();
    }

    private static boolean hasRecords(PartitionData data) {
        return data.records() != null && data.records().sizeInBytes() > 0;
    }

    /** Adds a leader hint (KIP-951). */
    private void addLeaderHint(FetchResponseData response, FetchRound.Read read) {
        if (call.version() < LEADER_FROM) return;
        PartitionKey key = read.target().key();
        current.find(call.listener(), key.topic(), key.id(), key.partition()).ifPresent(leader -> {
            read.data().currentLeader().setLeaderId(leader.node().id()).setLeaderEpoch(leader.epoch());
            if (call.version() >= ENDPOINTS_FROM) leader.addTo(response.nodeEndpoints());
        });
    }
}
