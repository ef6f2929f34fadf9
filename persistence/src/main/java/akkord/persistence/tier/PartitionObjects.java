package akkord.persistence.tier;

import akkord.persistence.log.file.DiskRate;
import akkord.persistence.log.file.LogFiles;
import akkord.persistence.log.producers.ProducerSnapshot;
import akkord.persistence.log.producers.ProducerTable;
import akkord.persistence.store.Content;
import akkord.persistence.store.ObjectStore;
import akkord.persistence.store.StoreException;
import akkord.persistence.tier.core.Catalog;
import akkord.persistence.tier.core.RemoteSegment;
import akkord.persistence.tier.core.TierEffect;
import akkord.protocol.partition.LogReader;
import akkord.protocol.partition.LogSlice;
import java.io.IOException;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ThreadLocalRandom;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Writes and deletes the objects of one partition. All methods block. */
public record PartitionObjects(ObjectStore store, TierKey key, TierSettings settings) {

    /** Also matches the temporary names of a folder store. */
    private static final Pattern SEGMENT = Pattern.compile("0(\\d{19})-(\\p{XDigit}{16})\\.(log|index)(\\.partial)?");

    private static final Pattern MANIFEST = Pattern.compile("manifest-00(\\d{18})\\.json(\\.partial)?");

    /**
     * Uploads a local segment, or its first part, under a new name.
     *
     * @param producerExpiryMillis producers that have been idle for so long are left out of the producer state
     * @throws DamagedLogException if the local segment is damaged; nothing was uploaded
     */
    public RemoteSegment upload(
            LogReader log, TierEffect.Upload upload, DiskRate rate, long nowMillis, long producerExpiryMillis)
            throws IOException {
        ProducerTable producers = new ProducerTable(settings.producersMax());
        RemoteSegment previous = upload.previous();
        if (previous != null && previous.endOffset() == upload.from()) producers.load(producersOrNone(previous));
        try (LogSlice slice = log.read(upload.from(), upload.segment().endOffset(), Integer.MAX_VALUE, true)) {
            if (slice.length() == 0)
                throw new IOException("the log has no batch at offset " + upload.from() + " any more");
            SegmentSurvey survey = new SegmentSurvey(log, slice, producers, nowMillis);
            survey.run(settings.chunkBytes());
            producers.expire(nowMillis, producerExpiryMillis);
            SegmentIndex index = survey.index(previous);
            long id = RemoteSegment.id(
                    upload.catalogVersion(), ThreadLocalRandom.current().nextInt());
            RemoteSegment segment = survey.segment(upload.from(), upload.segment(), id, index);
            byte[] indexObject = index.encode(segment, survey.trailer());
            store.put(key.batches(segment), survey.content(rate));
            store.put(key.index(segment), Content.of(indexObject));
            return segment;
        }
    }

    /** Verifies the segment's index, and one of its chunks at random. */
    public void sample(RemoteSegment segment) throws IOException {
        List<SegmentIndex.Chunk> chunks =
                SegmentIndex.fetch(store, key, segment).chunks();
        SegmentIndex.fetch(
                store, key, segment, chunks.get(ThreadLocalRandom.current().nextInt(chunks.size())));
    }

    /** One lost object must not stop all later uploads. */
    private ProducerSnapshot producersOrNone(RemoteSegment segment) throws IOException {
        try {
            return producersAfter(segment);
        } catch (StoreException failed) {
            if (failed.kind() != StoreException.Kind.BAD_OBJECT) throw failed;
            LogFiles.LOG.warn("the next upload has no state of earlier producers: {}", failed.getMessage());
            return ProducerSnapshot.EMPTY;
        }
    }

    /**
     * The highest end of a segment up to which the store stays valid when the log is cut at {@code offset}. An index has the outcome
     * of each transaction in its segment, so a segment also goes if such a marker does.
     */
    public long validBelow(Catalog catalog, long offset) throws IOException {
        for (int i = catalog.segments().indexOf(offset) - 1; i >= 0; i--) {
            RemoteSegment segment = catalog.segments().get(i);
            if (SegmentIndex.fetch(store, key, segment).aborted().stream().allMatch(one -> one.lastOffset() < offset)
                    && SegmentTrailer.fetch(store, key, segment).commits().stream()
                            .allMatch(one -> one.markerOffset() < offset)) return segment.endOffset();
        }
        return Math.min(offset, catalog.startOffset());
    }

    /** The state of the idempotent producers at the segment's end. */
    public ProducerSnapshot producersAfter(RemoteSegment segment) throws IOException {
        return SegmentTrailer.fetch(store, key, segment).producers();
    }

    /**
     * The {@link Manifest#completeUntilMillis} of the latest manifest. 0 if there is no readable one, or if an unclean election has
     * dropped its last segment from {@code catalog}.
     */
    public long completeUntilMillis(Catalog catalog) throws IOException {
        try {
            Manifest latest = Manifest.fetchLatest(store, key);
            if (latest == null) return 0;
            RemoteSegment last = latest.lastSegment();
            boolean isValid = last == null
                    || last.endOffset() <= catalog.startOffset()
                    || catalog.segments().contains(last.baseOffset(), last.id());
            return isValid ? latest.completeUntilMillis() : 0;
        } catch (StoreException failed) {
            if (failed.kind() != StoreException.Kind.BAD_OBJECT) throw failed;
            LogFiles.LOG.warn("the next manifest replaces an unreadable one: {}", failed.getMessage());
            return 0;
        }
    }

    /** Each version of the catalog has its own manifest and the highest counts, so a deposed leader cannot overwrite it. */
    public void writeManifest(Catalog catalog, Manifest manifest) throws IOException {
        store.put(key.manifest(catalog.version()), Content.of(manifest.encode()));
    }

    /**
     * Deletes the orphans and the earlier manifests, and returns their number. Objects with other names stay. Write the catalog's
     * manifest first.
     *
     * @param delayedIds see {@link TierEffect.Tidy}
     */
    public int sweep(Catalog catalog, Set<Long> delayedIds) throws IOException {
        int[] deleted = {0};
        store.list(key.folder(), object -> {
            if (!isObsolete(object.substring(key.folder().length()), catalog, delayedIds)) return;
            store.delete(object);
            deleted[0]++;
        });
        return deleted[0];
    }

    private static boolean isObsolete(String name, Catalog catalog, Set<Long> delayedIds) {
        Matcher segment = SEGMENT.matcher(name);
        if (segment.matches()) {
            long id = Long.parseUnsignedLong(segment.group(2), 16);
            return catalog.isOrphan(Long.parseUnsignedLong(segment.group(1)), id) && !delayedIds.contains(id);
        }
        Matcher manifest = MANIFEST.matcher(name);
        return manifest.matches() && Long.parseLong(manifest.group(1)) < catalog.version();
    }
}
