package akkord.protocol.engine.topic;

import akkord.protocol.engine.link.SessionLink;
import akkord.protocol.engine.topic.ReadRange.Span;
import akkord.protocol.grpc.engine.NodeCall;
import akkord.protocol.grpc.v1.FetchedRecord;
import akkord.protocol.grpc.v1.FoundRecord;
import akkord.protocol.grpc.v1.QueriedTopic;
import akkord.protocol.grpc.v1.QueryProgress;
import akkord.protocol.grpc.v1.QueryRequest;
import akkord.protocol.grpc.v1.QueryResponse;
import com.google.protobuf.ByteString;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Reads one partition after the other with the node's {@code Query} service, which uses the indexes, skips aborted records and
 * follows leader changes. The node reads the next response while this one is being used.
 */
final class QueryCursor implements RecordCursor {

    private static final int NONE = 0;
    private static final int RESPONSE_BYTES = 512 << 10;
    /** Stands for a record that is only counted, and is no tombstone. */
    private static final FetchedRecord OMITTED =
            FetchedRecord.newBuilder().setValue(ByteString.EMPTY).build();

    private final SessionLink link;
    private final String topic;
    private final List<Span> spans;
    private final ReadRange range;
    private final boolean readsTail;
    private final Progress progress;
    private final Problems problems;
    private Iterator<FoundRecord> records = Collections.emptyIterator();
    private int partition = -1;
    private int query = NONE;

    private long position;
    private long recordsLeft;

    /** Whether the open query reads beyond the partition's span. */
    private boolean isInTail;

    /** Whether the last response had the one record that is wanted of its partition. */
    private boolean hasFoundLatest;

    private boolean onlyCounts;

    /**
     * @param spans the offsets to read, by partition
     * @param readsTail whether each partition is then also read up to the end that it has by that time
     */
    QueryCursor(
            SessionLink link,
            String topic,
            List<Span> spans,
            ReadRange range,
            boolean readsTail,
            Progress progress,
            Problems problems) {
        this.link = link;
        this.topic = topic;
        this.spans = spans;
        this.range = range;
        this.readsTail = readsTail;
        this.progress = progress;
        this.problems = problems;
        recordsLeft = range.timesMillis().isEmpty() ? 0 : range.recordsMax();
        progress.expect(spans.stream().mapToLong(Span::length).sum());
    }

    @Override
    public @Nullable FetchedRecord next() {
        if (recordsLeft == 0 || partition >= spans.size()) return null;
        while (!records.hasNext()) {
            if (query == NONE && !openNextPartition()) return null;
            receive();
        }
        recordsLeft--;
        FoundRecord found = records.next();
        return found.hasRecord() ? found.getRecord() : OMITTED;
    }

    @Override
    public int partition() {
        return partition;
    }

    @Override
    public void omitContents() {
        onlyCounts = true;
    }

    @Override
    public void close() {
        if (query != NONE) link.request(NodeCall.newBuilder().setId(query).setClose(true));
        query = NONE;
    }

    private boolean openNextPartition() {
        isInTail = readsTail && !isInTail && !hasFoundLatest && partition >= 0;
        hasFoundLatest = false;
        if (!isInTail) {
            do if (++partition >= spans.size()) return false;
            while (spans.get(partition).isEmpty());
        }
        Span span = isInTail ? new Span(spans.get(partition).below(), Long.MAX_VALUE) : spans.get(partition);
        QueryRequest.Builder request = QueryRequest.newBuilder()
                .addTopics(QueriedTopic.newBuilder().setName(topic).addPartitions(partition))
                .setFromOffset(span.from())
                .setBelowOffset(span.below())
                .setBelowIsCommitted(!isInTail)
                .setNewestFirst(range.onlyLatest())
                .setMaxRecords(range.onlyLatest() ? 1 : recordsLeft)
                .setResponseBytes(RESPONSE_BYTES);
        if (range.timesMillis().from() != Long.MIN_VALUE)
            request.setSinceMs(range.timesMillis().from());
        if (range.timesMillis().below() != Long.MAX_VALUE)
            request.setUntilMs(range.timesMillis().below());
        List<ByteString> keys =
                range.keys().stream().map(ByteString::copyFromUtf8).toList();
        if (keys.size() == 1) request.setKey(keys.get(0));
        else request.addAllWantedKeys(keys);
        position = span.from();
        query = link.newCallId();
        link.request(NodeCall.newBuilder().setId(query).setQuery(request).setOnlyCounts(onlyCounts));
        return true;
    }

    private void receive() {
        QueryResponse response = link.result(query, QueryResponse.parser());
        if (response == null) {
            advanceTo(spans.get(partition).below());
            close();
            return;
        }
        hasFoundLatest = range.onlyLatest() && response.getRecordsCount() > 0;
        if (hasFoundLatest) {
            advanceTo(spans.get(partition).below());
            close();
        } else link.request(NodeCall.newBuilder().setId(query).setNext(true));
        for (QueryProgress step : response.getProgressList()) {
            if (step.hasError()) throw SessionLink.failure(step.getError());
            problems.add(
                    new BadValue(
                            BadValue.Kind.OTHER,
                            step.getPartition(),
                            step.getUnreadableOffset(),
                            "a malformed batch",
                            ", which was skipped and counts as one record",
                            List.of()),
                    step.getUnreadableBatches());
            advanceTo(step.getFromOffset());
        }
        records = response.getRecordsList().iterator();
    }

    private void advanceTo(long offset) {
        if (!isInTail) progress.done(Math.max(0, offset - position));
        position = Math.max(position, offset);
    }
}
