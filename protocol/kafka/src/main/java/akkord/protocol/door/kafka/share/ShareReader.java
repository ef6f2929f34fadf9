package akkord.protocol.door.kafka.share;

import akkord.protocol.door.kafka.handler.Leaders;
import akkord.protocol.partition.LogAnswer;
import akkord.protocol.partition.LogReader.EpochEnd;
import akkord.protocol.partition.LogReader.TimestampedOffset;
import akkord.protocol.partition.LogSlice;
import akkord.protocol.share.AcquiredOffsets;
import akkord.protocol.share.OffsetRange;
import akkord.protocol.share.ReadableLog;
import akkord.protocol.share.ShareAccess;
import akkord.protocol.share.ShareCommand.Acquire;
import akkord.protocol.share.ShareKeepers;
import akkord.protocol.share.ShareKey;
import akkord.protocol.share.ShareReply.Acquired;
import akkord.protocol.share.ShareReply.AcquiredRange;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/** Acquires records of one share-partition, and reads them from the log of its leader. Any thread. */
final class ShareReader {

    private final Leaders leaders;
    private final ShareKeepers keepers;
    private final ShareGroups groups;
    private final NextBatches nextBatches = new NextBatches();

    /**
     * @param slice null where nothing could be read
     * @param remoteRead completes when the records have arrived from the object store; null unless they were missing
     */
    record Outcome(
            Errors error,
            @Nullable AcquiredSlice slice,
            @Nullable CompletionStage<?> remoteRead) {}

    ShareReader(Leaders leaders, ShareKeepers keepers, ShareGroups groups) {
        this.leaders = leaders;
        this.keepers = keepers;
        this.groups = groups;
    }

    Leaders leaders() {
        return leaders;
    }

    NextBatches nextBatches() {
        return nextBatches;
    }

    ShareAccess shares() {
        return keepers.access();
    }

    /** Whether the error is retriable, and so need not be reported to the member. */
    static boolean isRetriable(Errors error) {
        return error.exception() instanceof RetriableException;
    }

    /** Fails when no keeper has answered. */
    CompletableFuture<Acquired> acquire(
            ShareMember member, ShareKey share, Leaders.Found.Leader leader, ReadableLog readable, int recordsMax) {
        Beginning from = new Beginning(groups.settings(member.group()).reset(), leader, readable);
        return keepers.acquire(member.id(), share, readable.with(EpochEnd.UNKNOWN), recordsMax, from);
    }

    /** Finds the start offset by the group's {@code share.auto.offset.reset}. */
    private record Beginning(OffsetReset reset, Leaders.Found.Leader leader, ReadableLog readable)
            implements ShareKeepers.Beginning {

        @Override
        public boolean isEarliest() {
            return reset instanceof OffsetReset.Earliest;
        }

        @Override
        public CompletionStage<Long> find() {
            // A new leader's end may be below records that its predecessor has committed. The member asks again.
            if (!leader.view().knowsCommittedEnd()) return CompletableFuture.completedFuture(Acquire.UNKNOWN);
            long known = reset.known(readable);
            return known == Acquire.UNKNOWN ? search() : CompletableFuture.completedFuture(known);
        }

        @Override
        public CompletionStage<Long> endOfEpoch(int leaderEpoch) {
            return CompletableFuture.completedFuture(leader.view().endOfEpoch(leaderEpoch));
        }

        /** Searches the log by timestamp. Needed only once for a share-partition. */
        private CompletionStage<Long> search() {
            long sinceMillis = reset.timestampMillis(System.currentTimeMillis());
            return LogAnswer.whenReady(
                            leader.partition(),
                            () -> leader.log().firstAtOrAfter(sinceMillis, readable.end()),
                            Runnable::run)
                    .thenApply(answer -> answer instanceof LogAnswer.Given<Optional<TimestampedOffset>> found
                            ? found.value().map(TimestampedOffset::offset).orElse(readable.end())
                            : Acquire.UNKNOWN);
        }
    }

    /** Acquires the remaining available records of a batch that is being sent to the member. */
    CompletableFuture<Acquired> acquireRest(ShareMember member, ShareKey share, OffsetRange rest) {
        return keepers.acquireRest(member.id(), share, rest);
    }

    void giveBack(ShareMember member, ShareKey share, List<OffsetRange> ranges) {
        keepers.giveBack(member.id(), share, ranges);
    }

    void giveBackAll(ShareMember member, ShareKey share, List<AcquiredRange> ranges) {
        keepers.giveBackAll(member.id(), share, ranges);
    }

    /** Reads the acquired records. Releases those that cannot be delivered, and settles offsets that hold no record. */
    Outcome read(
            ShareMember member,
            ShareFetchRound.KeeperRequest asked,
            List<AcquiredRange> ranges,
            int room,
            boolean atLeastOneBatch,
            boolean committed) {
        long end = asked.readable().end();
        Leaders.Found.Leader leader = asked.leader();
        LogAnswer<AcquiredSlice> answer =
                leader.ask(() -> AcquiredSlice.read(leader.log(), ranges, end, room, atLeastOneBatch, committed));
        if (answer instanceof LogAnswer.Given<AcquiredSlice> given) {
            AcquiredSlice slice = given.value();
            LogSlice bytes = slice.slice();
            leader.partition().traffic().fetched(bytes == null ? 0 : bytes.length());
            keepers.settle(member.id(), asked.share(), slice.offsets());
            return new Outcome(Errors.NONE, slice, null);
        }
        return unread(member, asked, ranges, answer);
    }

    /** Ends the locks on the offsets that the member is not sent. */
    void settle(ShareMember member, ShareKey share, AcquiredOffsets offsets) {
        keepers.settle(member.id(), share, offsets);
    }

    /** Gives back the records of a read that has failed or is pending. */
    Outcome unread(
            ShareMember member, ShareFetchRound.KeeperRequest asked, List<AcquiredRange> ranges, LogAnswer<?> answer) {
        giveBackAll(member, asked.share(), ranges);
        if (answer instanceof LogAnswer.Pending<?> pending) return new Outcome(Errors.NONE, null, pending.ready());
        // The log start offset has just advanced; the next acquire request passes it to the keeper.
        boolean isDeleted = answer instanceof LogAnswer.OutOfRange;
        return new Outcome(isDeleted ? Errors.NONE : Errors.KAFKA_STORAGE_ERROR, null, null);
    }
}
