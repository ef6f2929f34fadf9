package akkord.protocol.controller;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;
import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.typed.ActorRef;
import akka.pattern.StatusReply;
import akkord.protocol.controller.ControllerCommand.ProducerIdBlock;
import akkord.protocol.domain.ErrorCode;
import akkord.protocol.domain.RefusedException;
import java.time.Duration;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.junit.jupiter.api.Test;

class ProducerIdWaitTest {

    private static final Duration LONG = Duration.ofMinutes(1);
    private static final StatusReply<ProducerIdBlock> BLOCK = StatusReply.success(new ProducerIdBlock(70, 10));

    @Test
    void theNextControllerIsAskedWhenOneIsLost() {
        ProducerIds ids = answeredBy(refused(ErrorCode.NOT_CONTROLLER), completedFuture(BLOCK));

        assertThat(next(ids, LONG)).contains(70L);
    }

    @Test
    void anotherRefusalEndsTheWait() {
        ProducerIds ids = answeredBy(refused(ErrorCode.KAFKA_STORAGE_ERROR), completedFuture(BLOCK));

        assertThat(next(ids, LONG)).isEmpty();
    }

    @Test
    void aLateBlockServesTheNextCaller() {
        CompletableFuture<Object> late = new CompletableFuture<>();
        ProducerIds ids = answeredBy(late);

        assertThat(next(ids, Duration.ofMillis(1))).isEmpty();
        late.complete(BLOCK);
        assertThat(next(ids, LONG)).contains(71L);
    }

    private static Optional<Long> next(ProducerIds ids, Duration atMost) {
        return ids.nextWithin(atMost, Runnable::run).toCompletableFuture().join();
    }

    private static CompletionStage<?> refused(ErrorCode code) {
        return failedFuture(new RefusedException(code, "refused"));
    }

    private static ProducerIds answeredBy(CompletionStage<?>... answers) {
        Iterator<CompletionStage<?>> left = List.of(answers).iterator();
        return new ProducerIds(1, new ControllerAccess() {
            @Override
            @SuppressWarnings("unchecked")
            public <R> CompletionStage<R> ask(Function<ActorRef<R>, ControllerCommand> command) {
                return (CompletionStage<R>) left.next();
            }
        });
    }
}
