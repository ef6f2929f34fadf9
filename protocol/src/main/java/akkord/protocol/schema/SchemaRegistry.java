package akkord.protocol.schema;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * A node's access to the cluster's schema registry, wherever it runs. Thread-safe, and checks no rights. Futures complete on an
 * actor's thread, so dependent stages must not block or parse.
 */
public interface SchemaRegistry {

    /** For tests of doors without a node: a registry that is not enabled, so every lookup finds nothing. */
    SchemaRegistry NONE = new SchemaRegistry() {
        @Override
        public SchemaLookup lookup() {
            return new SchemaCache(this, new SchemaCache.Limits(0, 0), System::nanoTime);
        }

        @Override
        public <R extends SchemaReply> CompletableFuture<R> ask(SchemaRequest.For<R> request) {
            return CompletableFuture.failedFuture(
                    new SchemaException(SchemaError.NOT_ENABLED, "this node has no schema registry"));
        }

        @Override
        public CompletableFuture<Void> invalidate(List<String> subjects, List<Integer> ids) {
            return CompletableFuture.completedFuture(null);
        }
    };

    /** The node's cache, which is created on the first call. */
    SchemaLookup lookup();

    /** The reply reflects all changes that were confirmed before this call. Fails with a {@link SchemaException}. */
    <R extends SchemaReply> CompletableFuture<R> ask(SchemaRequest.For<R> request);

    /** Drops subjects and ids from the caches of all nodes that are up. Never fails: a node that does not answer is left out. */
    CompletableFuture<Void> invalidate(List<String> subjects, List<Integer> ids);

    /** All pages of a list of versions, without their schemas. */
    default CompletableFuture<List<SubjectVersion>> versions(VersionFilter filter) {
        return versionsAfter(filter, new ArrayList<>());
    }

    private CompletableFuture<List<SubjectVersion>> versionsAfter(VersionFilter filter, List<SubjectVersion> before) {
        SubjectVersion last = before.isEmpty() ? null : before.get(before.size() - 1);
        return ask(new SchemaRequest.ListVersions(filter, false, last)).thenCompose(page -> {
            page.versions().forEach(entry -> before.add(entry.version()));
            return page.more() ? versionsAfter(filter, before) : CompletableFuture.completedFuture(List.copyOf(before));
        });
    }
}
