package akkord.persistence.journal;

import akka.persistence.SelectedSnapshot;
import akka.persistence.SnapshotMetadata;
import akka.persistence.SnapshotSelectionCriteria;
import akka.persistence.serialization.Snapshot;
import akka.persistence.snapshot.japi.SnapshotStore;
import akka.serialization.Serialization;
import akka.serialization.SerializationExtension;
import akkord.persistence.journal.state.History;
import akkord.persistence.journal.state.Operation;
import akkord.persistence.journal.state.SnapshotParts;
import akkord.persistence.journal.state.SnapshotRange;
import com.typesafe.config.Config;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import scala.concurrent.Future;

/** The plugin {@code akkord.snapshot-store}: Akka's snapshots of actors, in the same replicated state. */
public final class AkkaSnapshotStore extends SnapshotStore {

    private static final SnapshotRange EVERY = new SnapshotRange(0, Long.MAX_VALUE, Long.MIN_VALUE, Long.MAX_VALUE);

    private final Serialization serialization =
            SerializationExtension.get(context().system());
    private final ReplicatedJournal journal = ReplicatedJournal.get(context().system());
    private final long startTimeoutMillis;
    private final int partBytes;

    public AkkaSnapshotStore(Config config) {
        startTimeoutMillis = config.getDuration("start-timeout").toMillis();
        partBytes = Math.toIntExact(config.getBytes("part-bytes"));
    }

    private CompletableFuture<ReplicatedJournal> ready() {
        return journal.whenReady().toCompletableFuture().orTimeout(startTimeoutMillis, TimeUnit.MILLISECONDS);
    }

    @Override
    public Future<Optional<SelectedSnapshot>> doLoadAsync(String persistenceId, SnapshotSelectionCriteria criteria) {
        return ScalaFutures.of(ready().thenCompose(j -> j.upToDate(persistenceId))
                .thenCompose(state -> state.newestSnapshot(persistenceId, rangeOf(criteria))
                        .map(stored -> whole(persistenceId, stored)
                                .thenApply(bytes -> Optional.of(selected(persistenceId, stored, bytes))))
                        .orElseGet(() -> CompletableFuture.completedFuture(Optional.empty()))));
    }

    private CompletableFuture<byte[]> whole(String persistenceId, History.StoredSnapshot stored) {
        int count = SnapshotParts.count(stored.bytes());
        if (count == 0) return CompletableFuture.completedFuture(stored.bytes());
        List<byte[]> parts = new ArrayList<>();
        CompletableFuture<Void> read = CompletableFuture.completedFuture(null);
        for (int number = 0; number < count; number++) {
            String id = SnapshotParts.id(persistenceId, number);
            read = read.thenCompose(before -> part(id, stored)).thenAccept(parts::add);
        }
        return read.thenApply(all -> SnapshotParts.join(parts));
    }

    private CompletableFuture<byte[]> part(String id, History.StoredSnapshot of) {
        SnapshotRange range = new SnapshotRange(of.sequenceNr(), of.sequenceNr(), Long.MIN_VALUE, Long.MAX_VALUE);
        return ready().thenCompose(j -> j.upToDate(id)).thenApply(state -> state.newestSnapshot(id, range)
                .map(History.StoredSnapshot::bytes)
                .orElseThrow(() ->
                        new IllegalStateException("The journal has no " + id + " of number " + of.sequenceNr() + ".")));
    }

    private SelectedSnapshot selected(String persistenceId, History.StoredSnapshot stored, byte[] bytes) {
        Snapshot snapshot = serialization.deserialize(bytes, Snapshot.class).get();
        return SelectedSnapshot.create(
                new SnapshotMetadata(persistenceId, stored.sequenceNr(), stored.timestampMillis()), snapshot.data());
    }

    @Override
    public Future<Void> doSaveAsync(SnapshotMetadata metadata, Object snapshot) {
        return ScalaFutures.of(CompletableFuture.supplyAsync(
                        () -> serialization.serialize(new Snapshot(snapshot)).get())
                .thenCompose(bytes -> save(metadata, bytes)));
    }

    private CompletableFuture<Void> save(SnapshotMetadata metadata, byte[] bytes) {
        return bytes.length <= partBytes
                ? submit(operation(metadata, metadata.persistenceId(), bytes))
                : saveInParts(metadata, bytes);
    }

    /** Saves the parts before the head, so a snapshot that can be found is complete. */
    private CompletableFuture<Void> saveInParts(SnapshotMetadata metadata, byte[] bytes) {
        List<byte[]> parts = SnapshotParts.cut(bytes, partBytes);
        CompletableFuture<Void> saved = CompletableFuture.completedFuture(null);
        for (int number = 0; number < parts.size(); number++) {
            String id = SnapshotParts.id(metadata.persistenceId(), number);
            byte[] part = parts.get(number);
            saved = saved.thenCompose(before -> submit(operation(metadata, id, part)));
        }
        byte[] head = SnapshotParts.head(parts.size());
        return saved.thenCompose(all -> submit(operation(metadata, metadata.persistenceId(), head)));
    }

    private static Operation.SaveSnapshot operation(SnapshotMetadata metadata, String id, byte[] bytes) {
        return new Operation.SaveSnapshot(id, metadata.sequenceNr(), metadata.timestamp(), bytes);
    }

    @Override
    public Future<Void> doDeleteAsync(SnapshotMetadata metadata) {
        // Akka leaves the timestamp 0 when any will do
        long from = metadata.timestamp() == 0 ? Long.MIN_VALUE : metadata.timestamp();
        long to = metadata.timestamp() == 0 ? Long.MAX_VALUE : metadata.timestamp();
        SnapshotRange range = new SnapshotRange(metadata.sequenceNr(), metadata.sequenceNr(), from, to);
        return ScalaFutures.of(delete(metadata.persistenceId(), range));
    }

    @Override
    public Future<Void> doDeleteAsync(String persistenceId, SnapshotSelectionCriteria criteria) {
        return ScalaFutures.of(delete(persistenceId, rangeOf(criteria)));
    }

    /** Deletes the head before the parts. Parts left over by a crash are removed by the next deletion. */
    private CompletableFuture<Void> delete(String persistenceId, SnapshotRange range) {
        return submit(new Operation.DeleteSnapshots(persistenceId, range))
                .thenCompose(done -> deleteParts(persistenceId, range, 0));
    }

    private CompletableFuture<Void> deleteParts(String persistenceId, SnapshotRange range, int from) {
        String id = SnapshotParts.id(persistenceId, from);
        if (journal.state().newestSnapshot(id, EVERY).isEmpty()) return CompletableFuture.completedFuture(null);
        return submit(new Operation.DeleteSnapshots(id, range))
                .thenCompose(done -> deleteParts(persistenceId, range, from + 1));
    }

    private CompletableFuture<Void> submit(Operation operation) {
        return ready().thenCompose(j -> j.submit(operation)).thenAccept(outcome -> {});
    }

    private static SnapshotRange rangeOf(SnapshotSelectionCriteria criteria) {
        return new SnapshotRange(
                criteria.minSequenceNr(), criteria.maxSequenceNr(), criteria.minTimestamp(), criteria.maxTimestamp());
    }
}
