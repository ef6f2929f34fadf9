package akkord.actors.tier;

import akka.actor.typed.ActorRef;
import akkord.actors.tier.CatalogCommand.Reply;
import akkord.persistence.tier.core.Catalog;
import akkord.persistence.tier.core.SegmentList;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/** Reaches the keepers of catalogs, wherever they run. Requests are not retried, and fail after a timeout. Any thread. */
public interface Catalogs {

    CompletionStage<Reply> ask(String catalogId, Function<ActorRef<Reply>, CatalogCommand> command);

    /** The ids of the catalogs in the journal, as far as this node knows. */
    default Set<String> stored() {
        return Set.of();
    }

    /** As {@link #ask}, but a refusal is a failure. */
    default CompletionStage<Reply> require(String catalogId, Function<ActorRef<Reply>, CatalogCommand> command) {
        return ask(catalogId, command).thenApply(reply -> {
            if (reply.refusal() != null) throw new IllegalStateException(reply.refusal());
            return reply;
        });
    }

    /** Attaches a leader, and loads the whole catalog. */
    default CompletionStage<Catalog> attach(String catalogId, int leaderEpoch) {
        return require(catalogId, replyTo -> new CatalogCommand.Attach(leaderEpoch, replyTo))
                .thenCompose(first -> loadRest(catalogId, first, new ArrayList<>()));
    }

    private CompletionStage<Catalog> loadRest(String catalogId, Reply reply, List<SegmentList> pages) {
        Catalog page = reply.page();
        pages.add(page.segments());
        if (!reply.more()) return CompletableFuture.completedFuture(page.withSegments(SegmentList.join(pages)));
        return require(
                        catalogId,
                        replyTo -> new CatalogCommand.Read(page.endOffset(), CatalogKeeper.PAGE_SEGMENTS, replyTo))
                .thenComposeAsync(
                        next -> {
                            if (next.page().version() != page.version())
                                throw new IllegalStateException("the catalog has changed while it was loaded");
                            return loadRest(catalogId, next, pages);
                        },
                        Runnable::run);
    }
}
