package akkord.sharding.ask;

import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.RecipientRef;
import akka.actor.typed.javadsl.AskPattern;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/**
 * Akka's ask pattern with a plain {@link CompletableFuture}. The future that Scala returns runs each stage without an
 * executor on the JVM's common pool, which starts a new thread per stage if its parallelism is below two, as on a
 * two-core machine.
 */
public final class Asks {

    private Asks() {}

    /**
     * Completes on the responder's thread, so dependent stages must not block. Fails with a {@link
     * java.util.concurrent.TimeoutException} after {@code atMost}.
     */
    public static <C, R> CompletableFuture<R> ask(
            ActorSystem<?> system, RecipientRef<C> to, Duration atMost, Function<ActorRef<R>, ? extends C> command) {
        return plain(AskPattern.<C, R>ask(to, command::apply, atMost, system.scheduler()));
    }

    static <R> CompletableFuture<R> plain(CompletionStage<R> ofScala) {
        CompletableFuture<R> answer = new CompletableFuture<>();
        ofScala.whenCompleteAsync(
                (reply, failure) -> {
                    if (failure == null) answer.complete(reply);
                    else answer.completeExceptionally(failure);
                },
                Runnable::run);
        return answer;
    }
}
