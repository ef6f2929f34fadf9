package akkord.protocol.services.registry;

import akkord.protocol.schema.SchemaError;
import akkord.protocol.schema.SchemaException;
import akkord.protocol.time.Stages;
import java.util.EnumSet;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Function;

/** Handles the registry's refusals inside a chain of futures. */
final class Refusals {

    private static final Set<SchemaError> NOT_FOUND =
            EnumSet.of(SchemaError.SUBJECT_NOT_FOUND, SchemaError.VERSION_NOT_FOUND, SchemaError.SCHEMA_NOT_FOUND);

    private Refusals() {}

    /** The reply, or the result of {@code otherwise} if the subject, version or schema does not exist. */
    static <T> CompletableFuture<T> ifFound(CompletableFuture<T> reply, Function<SchemaException, T> otherwise) {
        return reply.exceptionally(failure -> {
            Throwable cause = Stages.cause(failure);
            if (cause instanceof SchemaException refused && NOT_FOUND.contains(refused.error()))
                return otherwise.apply(refused);
            throw new CompletionException(cause);
        });
    }

    static <T> CompletableFuture<Optional<T>> ifFound(CompletableFuture<T> reply) {
        return ifFound(reply.thenApply(Optional::of), missing -> Optional.empty());
    }
}
