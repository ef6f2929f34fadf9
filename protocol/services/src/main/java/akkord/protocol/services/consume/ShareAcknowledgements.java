package akkord.protocol.services.consume;

import akkord.protocol.domain.ErrorCode;
import akkord.protocol.domain.Refusal;
import akkord.protocol.domain.TopicPartition;
import akkord.protocol.grpc.v1.AcknowledgeRecords;
import akkord.protocol.grpc.v1.AcknowledgedRange;
import akkord.protocol.grpc.v1.Outcome;
import akkord.protocol.share.AckBatch;
import akkord.protocol.share.AckRules;
import akkord.protocol.share.AckType;
import akkord.protocol.share.ShareKeepers;
import akkord.protocol.share.ShareKey;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/** Checks a member's acknowledgements and passes them to the keepers of their partitions. The member's actor only. */
final class ShareAcknowledgements {

    static final Refusal UNANSWERED = new Refusal(
            ErrorCode.COORDINATOR_NOT_AVAILABLE,
            "no keeper of the records has answered: they may or may not be acknowledged");

    private final ShareKeepers keepers;
    private final String memberId;
    private final ShareReading reading;
    private final UnacknowledgedRecords given;

    ShareAcknowledgements(ShareKeepers keepers, String memberId, ShareReading reading, UnacknowledgedRecords given) {
        this.keepers = keepers;
        this.memberId = memberId;
        this.reading = reading;
        this.given = given;
    }

    /**
     * Completes with the first refusal, or empty when all is persisted. Nothing of a malformed request counts.
     *
     * @param here runs in the actor
     */
    CompletionStage<Optional<Refusal>> acknowledge(AcknowledgeRecords request, Executor here) {
        Map<TopicPartition, List<AckBatch>> byPartition = new LinkedHashMap<>();
        for (AcknowledgedRange range : request.getRangesList()) {
            AckType type = type(range.getOutcome());
            if (type == null)
                return refused(new Refusal(
                        ErrorCode.INVALID_REQUEST,
                        "there is no outcome " + range.getOutcomeValue()
                                + ": expected accept (0), release (1), reject (2) or renew (3)"));
            byPartition
                    .computeIfAbsent(
                            new TopicPartition(range.getTopic(), range.getPartition()), partition -> new ArrayList<>())
                    .add(AckBatch.of(range.getFirstOffset(), range.getLastOffset(), type));
        }
        for (Map.Entry<TopicPartition, List<AckBatch>> each : byPartition.entrySet()) {
            if (reading.key(each.getKey()) == null)
                return refused(new Refusal(
                        ErrorCode.INVALID_RECORD_STATE,
                        "nothing of " + each.getKey() + " was delivered to this member"));
            Refusal malformed = AckRules.WITH_RENEWALS.check(each.getValue());
            if (malformed != null) return refused(in(each.getKey(), malformed));
        }
        CompletionStage<Optional<Refusal>> all = CompletableFuture.completedFuture(Optional.empty());
        for (Map.Entry<TopicPartition, List<AckBatch>> each : byPartition.entrySet())
            all = all.thenCombine(
                    acknowledge(each.getKey(), each.getValue(), here), (first, next) -> first.or(() -> next));
        return all;
    }

    private CompletionStage<Optional<Refusal>> acknowledge(
            TopicPartition partition, List<AckBatch> batches, Executor here) {
        ShareKey key = Objects.requireNonNull(reading.key(partition), "the partition was checked");
        return keepers.acknowledge(memberId, key, batches)
                .handleAsync(
                        (acknowledged, failure) -> {
                            Refusal why = acknowledged == null ? UNANSWERED : acknowledged.why();
                            if (why != null) return Optional.of(in(partition, why));
                            batches.forEach(batch -> count(key, batch));
                            return Optional.empty();
                        },
                        here);
    }

    private void count(ShareKey key, AckBatch batch) {
        if (batch.typeOf(batch.first()) == AckType.RENEW) given.renewed(key, batch.first(), batch.last());
        else given.done(key, batch.first(), batch.last());
    }

    private static @Nullable AckType type(Outcome outcome) {
        return switch (outcome) {
            case OUTCOME_ACCEPT -> AckType.ACCEPT;
            case OUTCOME_RELEASE -> AckType.RELEASE;
            case OUTCOME_REJECT -> AckType.REJECT;
            case OUTCOME_RENEW -> AckType.RENEW;
            case UNRECOGNIZED -> null;
        };
    }

    private static Refusal in(TopicPartition partition, Refusal why) {
        return new Refusal(why.code(), partition + ": " + why.message());
    }

    private static CompletionStage<Optional<Refusal>> refused(Refusal why) {
        return CompletableFuture.completedFuture(Optional.of(why));
    }
}
