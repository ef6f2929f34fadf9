package akkord.actors.tier;

import akka.actor.typed.ActorRef;
import akkord.persistence.tier.core.Catalog;
import akkord.persistence.tier.core.CatalogChange;
import org.jspecify.annotations.Nullable;

/** The commands of a {@link CatalogKeeper}. */
public sealed interface CatalogCommand extends CatalogMessage {

    /** A command that has a reply. */
    sealed interface Request extends CatalogCommand {
        ActorRef<Reply> replyTo();
    }

    /** Fences earlier leaders, and changes that are still on their way. The reply has the first segments. */
    record Attach(int leaderEpoch, ActorRef<Reply> replyTo) implements Request {}

    /** Reads the next segments: those that end above {@code offset}. The catalog's version tells whether it has changed meanwhile. */
    record Read(long offset, int segmentsMax, ActorRef<Reply> replyTo) implements Request {}

    /** The reply has no segments. */
    record Change(int leaderEpoch, long basedOnVersion, CatalogChange change, ActorRef<Reply> replyTo)
            implements Request {}

    /** Deletes the catalog of a topic that was deleted or is no longer tiered. */
    record Forget(ActorRef<Reply> replyTo) implements Request {}

    /** Sent by the shard. */
    enum Stop implements CatalogCommand {
        STOP
    }

    /**
     * @param page the catalog with some of its segments
     * @param more whether it has segments after those
     * @param refusal null on success
     */
    record Reply(Catalog page, boolean more, @Nullable String refusal) implements CatalogMessage {

        static Reply refused(String why) {
            return new Reply(Catalog.EMPTY, false, why);
        }
    }
}
