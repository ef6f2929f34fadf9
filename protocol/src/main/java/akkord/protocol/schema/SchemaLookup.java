package akkord.protocol.schema;

import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;

/**
 * A node's cached view of the schema registry. Thread-safe, never blocks, and checks no rights.
 *
 * <p>A cached answer is a future that is already complete, and costs a hash lookup. Other futures complete on an actor's thread, so
 * dependent stages must not block or parse. They fail with a {@link akkord.protocol.domain.RefusedException} (COORDINATOR_NOT_AVAILABLE)
 * if the registry does not answer. Callers must not complete or cancel them.
 *
 * <p>An unknown id is never answered from the cache, so a confirmed schema is found on every node. A change of a subject is
 * confirmed only after every reachable node has dropped that subject from its cache.
 */
public interface SchemaLookup {

    /** Also finds a soft-deleted schema. */
    CompletableFuture<Optional<ResolvedSchema>> byId(int id);

    /** For records that name their schema in the header {@code __key_schema_id} or {@code __value_schema_id}. */
    CompletableFuture<Optional<ResolvedSchema>> byGuid(UUID guid);

    /** The subject's versions that are not deleted, in ascending order. Empty if there is no such subject. */
    CompletableFuture<List<SubjectVersion>> versions(String subject);

    /** Whether a version of the subject that is not deleted has this id. */
    CompletableFuture<Boolean> contains(String subject, int id);

    /** The schema of the subject's highest version that is not deleted. */
    default CompletableFuture<Optional<ResolvedSchema>> latest(String subject) {
        return versions(subject)
                .thenCompose(versions -> versions.isEmpty()
                        ? CompletableFuture.completedFuture(Optional.empty())
                        : byId(versions.get(versions.size() - 1).id()));
    }
}
