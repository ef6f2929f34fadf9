package akkord.persistence.journal;

import akkord.protocol.time.Stages;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import scala.concurrent.Future;
import scala.jdk.javaapi.FutureConverters;

/** Akka's plugins answer with Scala's futures. */
final class ScalaFutures {

    private ScalaFutures() {}

    /** Unwraps a failure, so that an actor sees {@link StaleWriterException} itself. */
    static <T> Future<T> of(CompletionStage<T> stage) {
        CompletableFuture<T> bare = new CompletableFuture<>();
        stage.whenComplete((value, failure) -> {
            if (failure == null) bare.complete(value);
            else bare.completeExceptionally(Stages.cause(failure));
        });
        return FutureConverters.asScala(bare);
    }
}
