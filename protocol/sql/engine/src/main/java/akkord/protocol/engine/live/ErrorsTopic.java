package akkord.protocol.engine.live;

import akkord.protocol.engine.link.SessionLink;
import akkord.protocol.grpc.engine.LiveCheckpoint;
import akkord.protocol.grpc.engine.LiveTarget;
import akkord.protocol.grpc.engine.NodeCall;
import akkord.protocol.grpc.engine.OffsetSpan;
import akkord.protocol.grpc.engine.TopicState;
import akkord.protocol.grpc.v1.FetchedRecord;
import akkord.protocol.grpc.v1.PartitionRecords;
import akkord.protocol.sql.SqlFailure;
import akkord.protocol.sql.SqlState;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.UnaryOperator;

/** Reads back the records that a named query has written to its topic for errors. */
record ErrorsTopic(SessionLink link, LiveTarget target) {

    /** A producer's clock may be this far ahead of the node's, for a record that is still taken. With an hour to spare. */
    private static final long CLOCK_MARGIN_MILLIS = 2 * 3_600_000;

    /** A record's place in its topic. */
    record Position(int partition, long offset) {}

    /**
     * Returns the source's records that a replay must leave out, because they are in no open window. After ALTER they may be
     * usable, and RETRY would then add them a second time.
     *
     * @param openFromMillis no record of an open window has an earlier time
     */
    Set<Position> skippedSince(int source, List<Long> replayFrom, long openFromMillis) {
        Set<Position> skipped = new HashSet<>();
        describe().ifPresent(topic -> {
            List<Long> ends =
                    topic.getPartitionsList().stream().map(OffsetSpan::getBelow).toList();
            Feed feed = feed(topic, ends);
            feed.rewindTo(openFromMillis - CLOCK_MARGIN_MILLIS);
            while (!feed.hasReached(ends))
                for (PartitionRecords part : feed.nextBelow(ends))
                    for (FetchedRecord stored : part.getRecordsList())
                        KeptRecord.parse(stored, target.getId())
                                .filter(kept -> kept.origin().source() == source
                                        && !kept.origin().isLate())
                                .filter(kept -> kept.partition() < replayFrom.size()
                                        && kept.record().getOffset() >= replayFrom.get(kept.partition()))
                                .ifPresent(kept -> skipped.add(new Position(
                                        kept.partition(), kept.record().getOffset())));
        });
        return skipped;
    }

    /**
     * Passes on the records that RETRY has asked for and that the checkpoint has not yet passed, in batches with one origin each.
     *
     * @param simplify may give records one origin, so that they share a batch
     * @param commit follows each batch, once the checkpoint is beyond it
     */
    void retry(
            LiveCheckpoint.Builder checkpoint,
            UnaryOperator<RecordOrigin> simplify,
            BiConsumer<RecordOrigin, List<PartitionRecords>> use,
            Runnable commit) {
        String topicId = target.getRetry().getTopicId();
        List<Long> ends = target.getRetry().getReadBelowList();
        if (ends.isEmpty()) return;
        LiveCheckpoint.Builder retried = checkpoint.getRetriedBuilderList().stream()
                .filter(known -> known.getTopicId().equals(topicId))
                .findAny()
                .orElseGet(() -> checkpoint.addRetriedBuilder().setTopicId(topicId));
        retried.addAllReadBelow(Collections.nCopies(Math.max(0, ends.size() - retried.getReadBelowCount()), 0L));
        Optional<TopicState> topic =
                describe().filter(state -> state.getColumns().getTopicId().equals(topicId));
        if (topic.isEmpty()) return;
        Feed feed = feed(topic.get(), retried.getReadBelowList());
        List<Long> limits = feed.withinLogs(ends);
        while (!feed.hasReached(limits))
            for (PartitionRecords part : feed.nextBelow(limits))
                for (int next = 0; next < part.getRecordsCount(); ) {
                    List<KeptRecord> batch = new ArrayList<>();
                    for (; next < part.getRecordsCount(); next++) {
                        Optional<KeptRecord> kept = KeptRecord.parse(part.getRecords(next), target.getId());
                        if (kept.isEmpty()) continue;
                        if (!batch.isEmpty()
                                && !simplify.apply(kept.get().origin())
                                        .equals(simplify.apply(batch.get(0).origin()))) break;
                        batch.add(kept.get());
                    }
                    if (!batch.isEmpty()) use.accept(simplify.apply(batch.get(0).origin()), inSourceOrder(batch));
                    retried.setReadBelow(
                            part.getPartition(), part.getRecords(next - 1).getOffset() + 1);
                    checkpoint.setRetriedRecords(checkpoint.getRetriedRecords() + batch.size());
                    commit.run();
                }
    }

    private static List<PartitionRecords> inSourceOrder(List<KeptRecord> batch) {
        Map<Integer, Map<Long, FetchedRecord>> partitions = new TreeMap<>();
        for (KeptRecord kept : batch)
            partitions
                    .computeIfAbsent(kept.partition(), added -> new TreeMap<>())
                    .put(kept.record().getOffset(), kept.record());
        return partitions.entrySet().stream()
                .map(part -> PartitionRecords.newBuilder()
                        .setPartition(part.getKey())
                        .addAllRecords(part.getValue().values())
                        .build())
                .toList();
    }

    private Feed feed(TopicState topic, List<Long> positions) {
        Feed feed = new Feed(link, topic.getName(), topic.getColumns().getTopicId(), positions);
        while (!feed.refresh()) continue;
        return feed;
    }

    /** Returns empty if the topic does not exist. */
    private Optional<TopicState> describe() {
        if (!target.hasErrors()) return Optional.empty();
        try {
            return Optional.of(link.call(
                    NodeCall.newBuilder().setDescribeTopic(target.getErrors().getName()), TopicState.parser()));
        } catch (SqlFailure failure) {
            if (failure.state() != SqlState.UNDEFINED_TABLE) throw failure;
            return Optional.empty();
        }
    }
}
