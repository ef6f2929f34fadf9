package akkord.protocol.schema;

import static java.util.concurrent.CompletableFuture.completedFuture;

import akkord.protocol.domain.ErrorCode;
import akkord.protocol.domain.RefusedException;
import akkord.protocol.time.Stages;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The node's cache of schemas and subjects. Changes reach it through {@link #invalidate}. Entries in use are also refreshed
 * periodically, because the node that sends an invalidation may die first.
 */
public final class SchemaCache implements SchemaLookup {

    /** The estimated heap of a schema beside its {@link ParsedSize}. */
    private static final int SCHEMA_BYTES = 4 << 10;

    private static final int SUBJECT_BYTES = 300;
    private static final int VERSION_BYTES = 120;
    private static final int GUID_BYTES = 200;

    private static final CompletableFuture<Boolean> YES = completedFuture(true);

    /** @param bytesMax the estimated heap of all entries */
    public record Limits(long bytesMax, long refreshNanos) {}

    private final SchemaRegistry registry;
    private final RefreshedCache<Integer, ResolvedSchema> schemas;
    private final RefreshedCache<UUID, Integer> idsByGuid;
    private final RefreshedCache<String, List<SubjectVersion>> subjects;

    public SchemaCache(SchemaRegistry registry, Limits limits, LongSupplier nanoTime) {
        this.registry = registry;
        long part = limits.bytesMax() / 16;
        long refresh = limits.refreshNanos();
        schemas = new RefreshedCache<>(13 * part, SchemaCache::bytes, refresh, nanoTime, this::loadSchema);
        idsByGuid = new RefreshedCache<>(
                part,
                id -> GUID_BYTES,
                refresh,
                nanoTime,
                (guid, cached) ->
                        ifFound(registry.ask(new SchemaRequest.GetByGuid(guid)).thenApply(SchemaReply.Schema::id)));
        subjects = new RefreshedCache<>(
                2 * part,
                versions -> SUBJECT_BYTES + versions.size() * VERSION_BYTES,
                refresh,
                nanoTime,
                (subject, cached) -> ifFound(registry.versions(VersionFilter.ofSubject(subject))));
    }

    @Override
    public CompletableFuture<Optional<ResolvedSchema>> byId(int id) {
        return schemas.get(id);
    }

    /** A schema that was deleted permanently and registered again has its former GUID, but a new id. */
    @Override
    public CompletableFuture<Optional<ResolvedSchema>> byGuid(UUID guid) {
        return idsByGuid.get(guid).thenCompose(id -> byId(id).thenCompose(schema -> schema.isPresent() || id.isEmpty()
                ? completedFuture(schema)
                : idsByGuid.fresh(guid).thenCompose(this::byId)));
    }

    private CompletableFuture<Optional<ResolvedSchema>> byId(Optional<Integer> id) {
        return id.isPresent() ? schemas.get(id.get()) : completedFuture(Optional.empty());
    }

    @Override
    public CompletableFuture<List<SubjectVersion>> versions(String subject) {
        if (subject.length() > SubjectNames.CHARS_MAX) return completedFuture(List.of());
        return subjects.get(subject).thenApply(versions -> versions.orElse(List.of()));
    }

    @Override
    public CompletableFuture<Boolean> contains(String subject, int id) {
        return versions(subject).thenCompose(cached -> {
            if (has(cached, id)) return YES;
            if (cached.isEmpty()) return completedFuture(false);
            return subjects.fresh(subject).thenApply(current -> has(current.orElse(List.of()), id));
        });
    }

    public void invalidate(List<String> changedSubjects, List<Integer> retiredIds) {
        changedSubjects.forEach(subjects::invalidate);
        retiredIds.forEach(schemas::invalidate);
    }

    /** Searches from the end, because most records have a recent version. */
    private static boolean has(List<SubjectVersion> versions, int id) {
        for (int i = versions.size() - 1; i >= 0; i--) if (versions.get(i).id() == id) return true;
        return false;
    }

    /** An id never names another schema, so a refresh keeps the cached object and its parsed form. */
    private CompletableFuture<Optional<ResolvedSchema>> loadSchema(int id, @Nullable ResolvedSchema cached) {
        return ifFound(registry.ask(new SchemaRequest.GetById(id))).thenCompose(found -> {
            if (found.isEmpty()) return completedFuture(Optional.empty());
            return cached != null
                    ? completedFuture(Optional.of(cached))
                    : resolve(id, found.get().schema());
        });
    }

    /** Empty if a reference is gone, which means that the schema itself has been deleted in the meantime. */
    private CompletableFuture<Optional<ResolvedSchema>> resolve(int id, SchemaContent schema) {
        List<SchemaReference> references = schema.references();
        List<CompletableFuture<Optional<ResolvedSchema>>> loads =
                references.stream().map(reference -> byId(reference.id())).toList();
        return CompletableFuture.allOf(loads.toArray(CompletableFuture[]::new)).thenApply(loaded -> {
            Map<String, ResolvedSchema> dependencies = new LinkedHashMap<>();
            for (int i = 0; i < references.size(); i++) {
                Optional<ResolvedSchema> dependency = loads.get(i).join();
                if (dependency.isEmpty()) return Optional.empty();
                dependencies.put(references.get(i).name(), dependency.get());
            }
            return Optional.of(new ResolvedSchema(
                    id, schema.guid(), schema.type(), schema.text().decoded(), references, dependencies));
        });
    }

    private static int bytes(ResolvedSchema schema) {
        long parsed = ParsedSize.of(
                schema.type(), schema.text(), schema.referencedTexts().values());
        return (int) Math.min(Integer.MAX_VALUE, SCHEMA_BYTES + parsed);
    }

    private static <T> CompletableFuture<Optional<T>> ifFound(CompletableFuture<T> request) {
        return request.handle((value, failure) -> {
            if (failure == null) return Optional.of(value);
            Throwable cause = Stages.cause(failure);
            if (!(cause instanceof SchemaException refused)) throw new CompletionException(cause);
            if (refused.error() != SchemaError.UNAVAILABLE) return Optional.empty();
            throw new RefusedException(ErrorCode.COORDINATOR_NOT_AVAILABLE, refused.getMessage());
        });
    }
}
