package akkord.sharding.schema;

import akkord.protocol.metadata.MetadataImage;
import akkord.protocol.metadata.NodeImage;
import akkord.protocol.metadata.NodeStatus;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.IntFunction;
import java.util.function.Supplier;

/**
 * Delivers one invalidation to the caches of all nodes. A node that does not confirm it gets it again, so that it learns of the change as
 * soon as it can be reached. A node that is down needs none, because it comes back with an empty cache.
 *
 * @param send sends it to the node with this id, and fails without a confirmation
 * @param later runs a retry after a pause
 */
record Invalidation(Supplier<MetadataImage> metadata, IntFunction<CompletableFuture<?>> send, Executor later) {

    /** Completes after the first attempts at this node and at those that are up. Never fails. */
    CompletableFuture<Void> deliver(int ownId) {
        List<CompletableFuture<?>> awaited = new ArrayList<>();
        for (NodeImage node : metadata.get().nodes().values()) {
            CompletableFuture<?> first = attempt(node.id());
            if (node.id() == ownId || node.status() == NodeStatus.UP) awaited.add(first);
        }
        return CompletableFuture.allOf(awaited.toArray(CompletableFuture[]::new));
    }

    private CompletableFuture<?> attempt(int id) {
        return send.apply(id).handle((confirmed, silent) -> {
            NodeImage node = metadata.get().nodes().get(id);
            if (silent != null && node != null && node.status() != NodeStatus.DOWN) later.execute(() -> attempt(id));
            return silent == null;
        });
    }
}
