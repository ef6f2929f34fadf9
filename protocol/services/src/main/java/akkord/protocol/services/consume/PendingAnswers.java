package akkord.protocol.services.consume;

import akkord.protocol.domain.Refusal;
import akkord.protocol.domain.RefusedException;
import akkord.protocol.grpc.v1.Assigned;
import akkord.protocol.grpc.v1.Committed;
import akkord.protocol.grpc.v1.ConsumeResponse;
import akkord.protocol.grpc.v1.Delivered;
import akkord.protocol.grpc.v1.FetchResponse;
import akkord.protocol.grpc.v1.Revoked;
import java.util.ArrayDeque;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** A stream's queued responses and its client's demand. Changed by the member's actor only. */
final class PendingAnswers {

    private final Queue<ConsumeResponse> waiting = new ArrayDeque<>();
    private @Nullable CompletableFuture<Optional<ConsumeResponse>> room;
    private @Nullable Refusal why;
    private @Nullable Assigned assignment;
    private boolean over;

    void assigned(Assigned assigned) {
        waiting.add(ConsumeResponse.newBuilder().setAssigned(assigned).build());
    }

    void assignedIfNew(Assigned assigned) {
        if (!assigned.equals(assignment)) assigned(assigned);
        assignment = assigned;
    }

    void records(FetchResponse records) {
        waiting.add(ConsumeResponse.newBuilder().setRecords(records).build());
    }

    void delivered(Delivered delivered) {
        waiting.add(ConsumeResponse.newBuilder().setDelivered(delivered).build());
    }

    void revoked() {
        assignment = null;
        waiting.add(ConsumeResponse.newBuilder()
                .setRevoked(Revoked.getDefaultInstance())
                .build());
    }

    void committed(String refusal) {
        waiting.add(ConsumeResponse.newBuilder()
                .setCommitted(Committed.newBuilder().setRefusal(refusal))
                .build());
    }

    /**
     * Ends the stream after the queued responses.
     *
     * @param refusal null for a normal end
     */
    void end(@Nullable Refusal refusal) {
        over = true;
        why = refusal;
    }

    void room(CompletableFuture<Optional<ConsumeResponse>> here) {
        room = here;
    }

    /**
     * Passes on the next response, if there is demand.
     *
     * @return whether demand is left, with no response queued
     */
    boolean give() {
        CompletableFuture<Optional<ConsumeResponse>> here = room;
        if (here == null) return false;
        if (waiting.isEmpty() && !over) return true;
        room = null;
        if (!waiting.isEmpty()) here.complete(Optional.of(waiting.remove()));
        else if (why == null) here.complete(Optional.empty());
        else here.completeExceptionally(new RefusedException(why));
        return false;
    }
}
