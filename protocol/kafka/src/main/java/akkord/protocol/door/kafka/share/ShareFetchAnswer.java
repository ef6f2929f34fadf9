package akkord.protocol.door.kafka.share;

import akkord.protocol.door.kafka.connection.Call;
import akkord.protocol.door.kafka.handler.CurrentLeaders;
import akkord.protocol.door.kafka.handler.Ids;
import akkord.protocol.door.kafka.handler.PartitionKey;
import java.util.HashMap;
import java.util.Map;
import org.apache.kafka.common.message.ShareFetchResponseData;
import org.apache.kafka.common.message.ShareFetchResponseData.PartitionData;
import org.apache.kafka.common.message.ShareFetchResponseData.ShareFetchableTopicResponse;
import org.apache.kafka.common.protocol.Errors;

/** Builds a ShareFetch response from the acquired records and the outcomes of the acknowledgements. */
final class ShareFetchAnswer {

    private final Call call;
    private final CurrentLeaders current;
    private final ShareFetchResponseData response = new ShareFetchResponseData();
    private final Map<PartitionKey, PartitionData> partitions = new HashMap<>();

    ShareFetchAnswer(Call call, CurrentLeaders current, int lockMillis) {
        this.call = call;
        this.current = current;
        response.setAcquisitionLockTimeoutMs(lockMillis);
    }

    /** Takes ownership of {@code round}'s reads, even if it throws. */
    void send(ShareFetchRound round, Map<PartitionKey, ShareAcknowledging.Outcome> acknowledged) {
        try {
            if (round.isBroken()) response.setErrorCode(Errors.UNKNOWN_SERVER_ERROR.code());
            if (round.lockMillis() > 0) response.setAcquisitionLockTimeoutMs(round.lockMillis());
            for (ShareFetchRound.Read read : round.reads()) add(read.key(), read.data());
            acknowledged.forEach(this::add);
        } catch (RuntimeException fault) {
            round.discard();
            throw fault;
        }
        call.answer(response, round::discard);
    }

    private void add(PartitionKey key, PartitionData data) {
        if (isLedElsewhere(data.errorCode())) addLeaderHint(key, data);
        topic(key).partitions().add(data);
        partitions.put(key, data);
    }

    private void add(PartitionKey key, ShareAcknowledging.Outcome outcome) {
        PartitionData data = partitions.get(key);
        if (data == null) {
            data = ShareFetchRound.data(key);
            add(key, data);
        }
        data.setAcknowledgeErrorCode(outcome.error().code()).setAcknowledgeErrorMessage(outcome.message());
        if (isLedElsewhere(outcome.error().code())) addLeaderHint(key, data);
    }

    private ShareFetchableTopicResponse topic(PartitionKey key) {
        ShareFetchableTopicResponse known = response.responses().find(Ids.wire(key.id()));
        if (known != null) return known;
        ShareFetchableTopicResponse topic = new ShareFetchableTopicResponse().setTopicId(Ids.wire(key.id()));
        response.responses().add(topic);
        return topic;
    }

    private static boolean isLedElsewhere(short error) {
        return error == Errors.NOT_LEADER_OR_FOLLOWER.code() || error == Errors.FENCED_LEADER_EPOCH.code();
    }

    /** Adds a leader hint (KIP-951). */
    private void addLeaderHint(PartitionKey key, PartitionData data) {
        current.find(call.listener(), key.topic(), key.id(), key.partition()).ifPresent(leader -> {
            data.currentLeader().setLeaderId(leader.node().id()).setLeaderEpoch(leader.epoch());
            leader.addTo(response.nodeEndpoints());
        });
    }
}
