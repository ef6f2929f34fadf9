package akkord.protocol.services.fetch;

import akka.NotUsed;
import akka.japi.Pair;
import akka.stream.javadsl.Source;
import akkord.protocol.domain.Refusal;
import akkord.protocol.domain.RefusedException;
import akkord.protocol.grpc.v1.FetchRequest;
import akkord.protocol.grpc.v1.FetchResponse;
import akkord.protocol.partition.FetchWait;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** A streaming fetch, which reads each response only when the client has demand. */
final class FetchStreamCall {

    private final FetchReads reads;

    FetchStreamCall(FetchReads reads) {
        this.reads = reads;
    }

    Source<FetchResponse, NotUsed> fetchStream(FetchRequest request) {
        return Source.fromMaterializer((materializer, attributes) -> {
                    OneStream stream = new OneStream(request);
                    return Source.unfoldAsync(List.<FetchPosition>of(), stream::next)
                            .map(stream::arrived)
                            .watchTermination((ignored, ended) -> {
                                ended.whenComplete((done, failure) -> stream.end());
                                return NotUsed.getInstance();
                            });
                })
                .mapMaterializedValue(ignored -> NotUsed.getInstance());
    }

    /** Read by the stream, one answer at a time; ended by any thread. */
    private final class OneStream {

        private final FetchRequest request;
        private final int bytesMax;
        private final FetchBytes.Share share = reads.share();
        private final FetchWait wait = reads.newWait(FetchWait.FOREVER);
        private volatile CompletableFuture<Void> turn = new CompletableFuture<>();
        private volatile boolean ended;
        private boolean begun;

        OneStream(FetchRequest request) {
            this.request = request;
            this.bytesMax = reads.bytesMax(request);
        }

        /** Releases the stream's turn, memory and wait. */
        void end() {
            ended = true;
            turn.complete(null);
            share.end();
            wait.end();
        }

        FetchResponse arrived(FetchResponse answer) {
            turn.complete(null);
            return answer;
        }

        private CompletionStage<FetchRound> readInTurn(List<FetchPosition> positions) {
            CompletableFuture<Void> over = new CompletableFuture<>();
            turn = over;
            if (ended) over.complete(null);
            return reads.turnUntil(over).thenCompose(mine -> reads.read(positions, share, bytesMax));
        }

        CompletionStage<Optional<Pair<List<FetchPosition>, FetchResponse>>> next(List<FetchPosition> positions) {
            // The client has taken the previous response.
            share.giveBack();
            wait.found();
            if (begun) return positions.isEmpty() ? over() : look(positions, List.of());
            begun = true;
            return reads.start(request).thenCompose(started -> look(started.positions(), started.refused()));
        }

        private CompletionStage<Optional<Pair<List<FetchPosition>, FetchResponse>>> look(
                List<FetchPosition> positions, List<PartitionRead> refused) {
            return readInTurn(positions).thenCompose(round -> {
                boolean isOnlyPassed = round.bytes() == 0 && round.isFull();
                if ((round.hasMoved() && !isOnlyPassed) || round.isNews() || !refused.isEmpty())
                    return CompletableFuture.completedFuture(Optional.of(answer(round, refused)));
                turn.complete(null);
                share.giveBack();
                if (round.isFull()) return wait.isOver() ? over() : look(round.again(), refused);
                return reads.await(wait, round, 1)
                        .thenCompose(again -> wait.isOver() ? over() : look(round.again(), refused));
            });
        }

        private Pair<List<FetchPosition>, FetchResponse> answer(FetchRound round, List<PartitionRead> refused) {
            List<PartitionRead> all = new ArrayList<>(round.reads());
            all.addAll(refused);
            Refusal refusal = round.refusalOfAll();
            if (refusal != null) throw new RefusedException(refusal);
            List<FetchPosition> nextPositions = new ArrayList<>(round.nextPositions());
            // Each partition gets its turn to be the first, whose batches fill the answer.
            if (nextPositions.size() > 1) Collections.rotate(nextPositions, -1);
            FetchResponse response = new FetchRound(all).response();
            round.countAsSent();
            share.keep(response);
            return Pair.create(nextPositions, response);
        }

        private CompletionStage<Optional<Pair<List<FetchPosition>, FetchResponse>>> over() {
            return CompletableFuture.completedFuture(Optional.empty());
        }
    }
}
