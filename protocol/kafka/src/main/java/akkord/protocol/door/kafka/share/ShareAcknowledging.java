package akkord.protocol.door.kafka.share;

import akkord.protocol.domain.Refusal;
import akkord.protocol.door.kafka.handler.Failures;
import akkord.protocol.door.kafka.handler.Leaders;
import akkord.protocol.door.kafka.handler.PartitionKey;
import akkord.protocol.share.AckBatch;
import akkord.protocol.share.AckRules;
import akkord.protocol.share.ShareKeepers;
import akkord.protocol.share.ShareKey;
import com.google.common.primitives.Bytes;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Sends a member's acknowledgements to the share-partition keepers and collects the outcome for each partition. */
final class ShareAcknowledging {

    private static final Logger LOG = LoggerFactory.getLogger(ShareAcknowledging.class);

    private final Leaders leaders;
    private final ShareKeepers keepers;

    /** @param message null on success */
    record Outcome(Errors error, @Nullable String message) {

        static final Outcome DONE = new Outcome(Errors.NONE, null);

        static Outcome refused(Errors error) {
            return new Outcome(error, error.message());
        }
    }

    ShareAcknowledging(Leaders leaders, ShareKeepers keepers) {
        this.leaders = leaders;
        this.keepers = keepers;
    }

    /** @param renews the request's flag for renewals (KIP-1222), which is false in versions without it */
    static AckRules rules(boolean renews) {
        return renews ? AckRules.WITH_RENEWALS : AckRules.WITHOUT_RENEWALS;
    }

    static AckBatch batch(long first, long last, List<Byte> types) {
        return new AckBatch(first, last, Bytes.toArray(types));
    }

    /**
     * Never fails: errors are reported for each partition.
     *
     * @param batches by partition, in request order
     */
    CompletionStage<Map<PartitionKey, Outcome>> acknowledge(
            ShareMember member, Map<PartitionKey, List<AckBatch>> batches, AckRules rules, Predicate<String> readable) {
        Map<PartitionKey, CompletableFuture<Outcome>> outcomes = new LinkedHashMap<>();
        batches.forEach((key, named) -> outcomes.put(key, acknowledge(member, key, named, rules, readable)));
        return CompletableFuture.allOf(outcomes.values().toArray(CompletableFuture[]::new))
                .thenApply(all -> {
                    Map<PartitionKey, Outcome> done = new LinkedHashMap<>();
                    outcomes.forEach((key, outcome) -> done.put(key, outcome.join()));
                    return done;
                });
    }

    private CompletableFuture<Outcome> acknowledge(
            ShareMember member, PartitionKey key, List<AckBatch> batches, AckRules rules, Predicate<String> readable) {
        Refusal malformed = rules.check(batches);
        if (malformed != null) return CompletableFuture.completedFuture(outcome(malformed));
        Errors problem = problem(key, readable);
        if (problem != Errors.NONE) return CompletableFuture.completedFuture(Outcome.refused(problem));
        if (batches.isEmpty()) return CompletableFuture.completedFuture(Outcome.DONE);
        ShareKey share = member.share(key);
        return keepers.acknowledge(member.id(), share, batches)
                .handle((acknowledged, failure) ->
                        failure == null ? outcome(acknowledged.why()) : failed(share, failure))
                .toCompletableFuture();
    }

    private Errors problem(PartitionKey key, Predicate<String> readable) {
        String name = leaders.name(key.id());
        if (name == null) return Errors.UNKNOWN_TOPIC_ID;
        return leaders.find(key, Leaders.ANY_EPOCH, readable) instanceof Leaders.Found.Refused refused
                ? refused.why()
                : Errors.NONE;
    }

    private static Outcome outcome(@Nullable Refusal why) {
        return why == null
                ? Outcome.DONE
                : new Outcome(Errors.forCode(why.code().number()), why.message());
    }

    private static Outcome failed(ShareKey share, Throwable failure) {
        Refusal why = Failures.refusal(failure);
        if (Errors.forCode(why.code().number()) == Errors.UNKNOWN_SERVER_ERROR)
            LOG.error("{} could not be acknowledged", share, failure);
        return outcome(why);
    }
}
