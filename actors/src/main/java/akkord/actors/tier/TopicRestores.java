package akkord.actors.tier;

import akkord.persistence.store.StoreException;
import akkord.persistence.tier.StoreRestore;
import akkord.persistence.tier.TierKey;
import akkord.persistence.tier.core.Catalog;
import akkord.persistence.tier.core.CatalogChange;
import akkord.persistence.tier.core.SegmentList;
import akkord.protocol.backup.StoredTopics;
import akkord.protocol.domain.ErrorCode;
import akkord.protocol.domain.RefusedException;
import akkord.protocol.metadata.MetadataImage;
import akkord.protocol.metadata.TopicImage;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;

/** Restores partitions from the store into this cluster, on the upload threads. Any node can restore any partition. */
final class TopicRestores implements StoredTopics {

    private final TierContext context;
    private final Executor threads;
    private final StoreRestore source;

    TopicRestores(TierContext context, Executor threads) {
        this.context = context;
        this.threads = threads;
        this.source = new StoreRestore(context.store());
    }

    private interface Work<T> {
        T run() throws IOException;
    }

    private <T> CompletionStage<T> run(Work<T> work) {
        return CompletableFuture.supplyAsync(
                () -> {
                    try {
                        return work.run();
                    } catch (IOException failed) {
                        boolean isLasting = failed instanceof StoreException refused
                                && refused.kind() != StoreException.Kind.UNAVAILABLE;
                        throw new RefusedException(
                                isLasting ? ErrorCode.CORRUPT_MESSAGE : ErrorCode.REQUEST_TIMED_OUT,
                                String.valueOf(failed.getMessage()));
                    } catch (CompletionException unanswered) {
                        throw new RefusedException(
                                ErrorCode.COORDINATOR_NOT_AVAILABLE,
                                "the journal has not taken the restored segments: " + unanswered.getMessage());
                    }
                },
                threads);
    }

    @Override
    public CompletionStage<List<Topic>> list(String clusterId) {
        return run(() -> source.list(clusterId));
    }

    @Override
    public CompletionStage<Cut> cut(List<String> folders) {
        return run(() -> source.cut(folders));
    }

    /** Fills the catalog of the topic's next generation, which no leader uses yet. A repeated call replaces its contents. */
    @Override
    public CompletionStage<Restored> restore(String folder, String name, int partition, Cut cut) {
        return run(() -> {
            TierKey key = target(name, partition);
            Catalog catalog = context.catalogs()
                    .attach(key.catalogId(), 0)
                    .toCompletableFuture()
                    .join();
            StoreRestore.Copy copy = source.copy(folder, key, catalog.version(), cut);
            if (!key.equals(target(name, partition)))
                throw new RefusedException(
                        ErrorCode.INVALID_REQUEST, "topic " + name + " was changed during its restore");
            SegmentList segments = copy.segments();
            long version = change(key, catalog.version(), new CatalogChange(copy.startOffset(), 0, SegmentList.EMPTY));
            for (int from = 0; from < segments.size(); from += CatalogKeeper.PAGE_SEGMENTS)
                version = change(
                        key,
                        version,
                        new CatalogChange(
                                copy.startOffset(),
                                Long.MAX_VALUE,
                                segments.slice(from, Math.min(segments.size(), from + CatalogKeeper.PAGE_SEGMENTS))));
            return new Restored(
                    copy.startOffset(),
                    segments.isEmpty() ? copy.startOffset() : segments.last().endOffset(),
                    segments.bytes(),
                    copy.abortedTransactions());
        });
    }

    private long change(TierKey key, long version, CatalogChange change) {
        return context.catalogs()
                .require(key.catalogId(), replyTo -> new CatalogCommand.Change(0, version, change, replyTo))
                .toCompletableFuture()
                .join()
                .page()
                .version();
    }

    /** A leader discards its local log for the restored one, so the topic must not accept records. */
    private TierKey target(String name, int partition) {
        MetadataImage image = context.metadata().image();
        TopicImage topic = image.topics().get(name);
        if (topic == null || partition < 0 || partition >= topic.partitions().size())
            throw new RefusedException(
                    ErrorCode.UNKNOWN_TOPIC_OR_PARTITION, "there is no partition " + partition + " of topic " + name);
        if (topic.isTiered()
                || topic.tierGeneration() > 0
                || !"0".equals(topic.config().get("max.message.bytes")))
            throw new RefusedException(
                    ErrorCode.INVALID_REQUEST,
                    "a restore needs a new topic that is not tiered and has max.message.bytes=0, which " + name
                            + " is not");
        return new TierKey(image.clusterId(), topic.id(), 1, partition);
    }
}
