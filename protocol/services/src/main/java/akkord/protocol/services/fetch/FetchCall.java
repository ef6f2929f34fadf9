package akkord.protocol.services.fetch;

import akkord.protocol.domain.Refusal;
import akkord.protocol.domain.RefusedException;
import akkord.protocol.grpc.v1.FetchRequest;
import akkord.protocol.grpc.v1.FetchResponse;
import akkord.protocol.partition.FetchWait;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;

/** A unary fetch: returns the available records, or waits for some until the timeout. */
final class FetchCall {

    private final FetchReads reads;
    private final Duration waitMax;

    FetchCall(FetchReads reads, Duration waitMax) {
        this.reads = reads;
        this.waitMax = waitMax;
    }

    CompletionStage<FetchResponse> fetch(FetchRequest request) {
        long waitMillis = Math.min(Integer.toUnsignedLong(request.getMaxWaitMs()), waitMax.toMillis());
        FetchWait wait = reads.newWait(TimeUnit.MILLISECONDS.toNanos(waitMillis));
        FetchBytes.Share share = reads.share();
        CompletableFuture<FetchResponse> result = new CompletableFuture<>();
        reads.start(request)
                .thenCompose(started -> look(request, started, started.positions(), share, wait))
                .whenComplete((response, failure) -> {
                    // The caller serializes and counts the response within complete(). Until then it counts here.
                    if (failure == null) {
                        share.keep(response);
                        result.complete(response);
                    } else result.completeExceptionally(failure);
                    share.end();
                });
        return result;
    }

    private CompletionStage<FetchResponse> look(
            FetchRequest request,
            FetchReads.StartPositions started,
            List<FetchPosition> positions,
            FetchBytes.Share share,
            FetchWait wait) {
        int bytesMax = reads.bytesMax(request);
        return reads.read(positions, share, bytesMax).thenCompose(round -> {
            long missing =
                    Math.min(bytesMax, Math.max(1, Integer.toUnsignedLong(request.getMinBytes()))) - round.bytes();
            boolean enough = missing <= 0
                    || (round.isFull() && round.bytes() > 0)
                    || round.isNews()
                    || !started.refused().isEmpty();
            // Records that exist are returned also to a caller that waits for no new ones.
            CompletionStage<?> remoteRead = !enough && round.bytes() == 0 && wait.isOver() ? round.remoteRead() : null;
            if (remoteRead != null) {
                share.giveBack();
                return remoteRead.thenCompose(ready -> look(request, started, round.again(), share, wait));
            }
            if (enough || wait.isOver()) return CompletableFuture.completedFuture(answer(round, started.refused()));
            share.giveBack();
            if (round.isFull()) return look(request, started, round.again(), share, wait);
            return reads.await(wait, round, missing)
                    .thenCompose(again -> look(request, started, round.again(), share, wait));
        });
    }

    private static FetchResponse answer(FetchRound round, List<PartitionRead> refused) {
        List<PartitionRead> all = new ArrayList<>(round.reads());
        all.addAll(refused);
        FetchRound whole = new FetchRound(all);
        Refusal refusal = whole.refusalOfAll();
        if (refusal != null) throw new RefusedException(refusal);
        round.countAsSent();
        return whole.response();
    }
}
