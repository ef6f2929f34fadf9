package akkord.protocol.door.http.consumer;

import akka.util.ByteString;
import akkord.protocol.domain.TopicPartition;
import akkord.protocol.door.http.HttpError;
import akkord.protocol.door.http.Pieces;
import akkord.protocol.grpc.v1.FetchedRecord;
import akkord.protocol.grpc.v1.PartitionRecords;
import akkord.protocol.services.client.TopicCalls;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;

/**
 * The records of one response, as a JSON array in pieces. They count as delivered only when the connection has taken
 * the last piece; until then the instance can take them back. So no record is lost if a client disconnects while it
 * waits or during a long response. Thread-safe.
 */
final class Handout {

    private record Located(TopicPartition partition, FetchedRecord record) {}

    private final Map<TopicPartition, Long> unsent = new HashMap<>();
    private final Queue<Located> records = new ArrayDeque<>();
    private final Queue<ByteString> pieces = new ArrayDeque<>();
    private final CompletableFuture<Void> over = new CompletableFuture<>();
    private final boolean isEmpty;
    private boolean hasBegun;
    private boolean isSent;

    /** @param partitions with a record or more each */
    Handout(List<PartitionRecords> partitions) {
        for (PartitionRecords each : partitions) {
            TopicPartition partition = TopicCalls.partition(each);
            unsent.put(partition, each.getRecords(0).getOffset());
            each.getRecordsList().forEach(record -> records.add(new Located(partition, record)));
        }
        isEmpty = records.isEmpty();
        if (isEmpty) over.complete(null);
    }

    static Handout none() {
        return new Handout(List.of());
    }

    boolean isEmpty() {
        return isEmpty;
    }

    /** Completes when the records are sent or dropped. Drops them after {@code time}. */
    CompletionStage<Void> overWithin(Duration time) {
        return over.copy().orTimeout(time.toMillis(), TimeUnit.MILLISECONDS).whenComplete((sent, late) -> drop());
    }

    /** The first offset in each partition, unless all was sent or taken back. */
    synchronized Map<TopicPartition, Long> unsent() {
        return Map.copyOf(unsent);
    }

    /** Drops the records and returns {@link #unsent}. */
    synchronized Map<TopicPartition, Long> takeBack() {
        drop();
        Map<TopicPartition, Long> firsts = unsent();
        unsent.clear();
        return firsts;
    }

    /** Nothing more is sent. An answer that has not begun is an empty array. */
    synchronized void drop() {
        records.clear();
        pieces.clear();
        over.complete(null);
    }

    /** @throws HttpError when it was dropped half-way */
    synchronized Optional<ByteString> nextPiece(BiFunction<TopicPartition, FetchedRecord, ByteString> json) {
        if (isSent) return Optional.empty();
        if (over.isDone() && hasBegun)
            throw new HttpError(503, "the client has not taken all of its records, which are given again");
        if (pieces.isEmpty()) pieces.addAll(Pieces.of(more(json)));
        ByteString piece = pieces.remove();
        isSent = pieces.isEmpty() && records.isEmpty();
        if (isSent && !over.isDone()) {
            unsent.clear();
            over.complete(null);
        }
        return Optional.of(piece);
    }

    private ByteString more(BiFunction<TopicPartition, FetchedRecord, ByteString> json) {
        ByteString text = ByteString.fromString(hasBegun ? "" : "[");
        hasBegun = true;
        while (!records.isEmpty() && text.size() < Pieces.BYTES) {
            Located next = records.remove();
            text = text.concat(json.apply(next.partition(), next.record()));
            if (!records.isEmpty()) text = text.concat(ByteString.fromString(","));
        }
        return (records.isEmpty() ? text.concat(ByteString.fromString("]")) : text).compact();
    }
}
