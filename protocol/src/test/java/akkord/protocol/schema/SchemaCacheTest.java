package akkord.protocol.schema;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import akkord.protocol.domain.RefusedException;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** The test plays the registry, and so decides when each reply arrives. */
class SchemaCacheTest {

    private static final long REFRESH_NANOS = 1_000;

    private final Queue<CompletableFuture<SchemaReply>> requests = new ArrayDeque<>();
    private final AtomicLong now = new AtomicLong();
    private final SchemaCache cache = new SchemaCache(
            new SchemaRegistry() {
                @Override
                public SchemaLookup lookup() {
                    return cache;
                }

                @Override
                @SuppressWarnings("unchecked")
                public <R extends SchemaReply> CompletableFuture<R> ask(SchemaRequest.For<R> request) {
                    CompletableFuture<SchemaReply> reply = new CompletableFuture<>();
                    requests.add(reply);
                    return (CompletableFuture<R>) reply;
                }

                @Override
                public CompletableFuture<Void> invalidate(List<String> subjects, List<Integer> ids) {
                    throw new AssertionError("a cache changes nothing");
                }
            },
            new SchemaCache.Limits(1 << 20, REFRESH_NANOS),
            now::get);

    @Test
    void aSchemaIsLoadedOnceWithItsReferences() {
        var first = cache.byId(2);
        var second = cache.byId(2);
        replyWithSchema(2, "order", new SchemaReference("Money", "money", 1, 1));
        replyWithSchema(1, "money");

        assertThat(found(first).referencedTexts()).isEqualTo(Map.of("Money", "money"));
        assertThat(found(second)).isSameAs(found(first)).isSameAs(found(cache.byId(2)));
        assertThat(requests).isEmpty();
    }

    @Test
    void aLookupDoesNotShareTheMissOfAnEarlierRequest() {
        var beforeRegistration = cache.byId(1);
        var afterRegistration = cache.byId(1);

        refuse(SchemaError.SCHEMA_NOT_FOUND);
        replyWithSchema(1, "new");

        assertThat(beforeRegistration).isCompletedWithValue(Optional.empty());
        assertThat(found(afterRegistration).text()).isEqualTo("new");
    }

    @Test
    void aReplyFromBeforeAnInvalidationIsNotCached() {
        cache.versions("a");
        cache.invalidate(List.of("a"), List.of());
        replyWithVersions(1);

        var current = cache.versions("a");
        replyWithVersions(1, 2);

        assertThat(current.getNow(List.of())).hasSize(2);
    }

    @Test
    void anIdThatTheCachedSubjectLacksIsLookedUpAgain() {
        var known = cache.contains("a", 1);
        replyWithVersions(1);

        var added = cache.contains("a", 2);
        replyWithVersions(1, 2);

        assertThat(known).isCompletedWithValue(true);
        assertThat(added).isCompletedWithValue(true);
        assertThat(cache.contains("a", 2)).isCompletedWithValue(true);
    }

    @Test
    void anOldEntryIsServedWhileTheRegistryIsAwayAndDroppedOnceItIsGone() {
        cache.byId(1);
        replyWithSchema(1, "old");

        now.addAndGet(REFRESH_NANOS);
        assertThat(found(cache.byId(1)).text()).isEqualTo("old");
        refuse(SchemaError.UNAVAILABLE);
        now.addAndGet(REFRESH_NANOS);
        assertThat(found(cache.byId(1)).text()).isEqualTo("old");
        refuse(SchemaError.SCHEMA_NOT_FOUND);

        var uncached = cache.byId(1);
        refuse(SchemaError.UNAVAILABLE);
        assertThatThrownBy(() -> uncached.getNow(Optional.empty())).hasCauseInstanceOf(RefusedException.class);
    }

    private static ResolvedSchema found(CompletableFuture<Optional<ResolvedSchema>> lookup) {
        return lookup.getNow(Optional.empty()).orElseThrow();
    }

    private void replyWithSchema(int id, String text, SchemaReference... references) {
        requests.remove()
                .complete(new SchemaReply.Schema(id, SchemaContent.of(SchemaType.AVRO, text, List.of(references))));
    }

    private void replyWithVersions(int... ids) {
        List<VersionEntry> versions = IntStream.of(ids)
                .mapToObj(id -> new VersionEntry(new SubjectVersion("a", id, id, false), null))
                .toList();
        requests.remove().complete(new SchemaReply.Versions(versions, false));
    }

    private void refuse(SchemaError error) {
        requests.remove().completeExceptionally(new SchemaException(error, "refused"));
    }
}
