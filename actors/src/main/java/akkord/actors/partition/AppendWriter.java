package akkord.actors.partition;

import akkord.actors.partition.append.PendingAppend;
import akkord.actors.partition.core.BatchAdmission;
import akkord.actors.partition.core.ReplicaEvent;
import akkord.actors.partition.core.WrittenAppend;
import akkord.actors.partition.storage.ReplicaLog;
import akkord.actors.partition.storage.StorageRefusals;
import akkord.persistence.log.producers.ProducerVerdict;
import akkord.protocol.controller.ControllerCommand.ReplicaNews;
import akkord.protocol.domain.ErrorCode;
import akkord.protocol.domain.Refusal;
import akkord.protocol.metrics.TopicTraffic;
import akkord.protocol.partition.Acks;
import akkord.protocol.partition.AppendResult;
import akkord.protocol.partition.DamagedLogException;
import akkord.protocol.partition.LeaderLease;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Appends the queued batches to the log in one gathered write, and reports the write to the core. */
final class AppendWriter {

    private static final Logger LOG = LoggerFactory.getLogger(AppendWriter.class);

    private final Replica replica;
    private final MissingSpace space;
    private final ReplicaLog log;
    private boolean diskIsFull;

    AppendWriter(Replica replica, MissingSpace space, ReplicaLog log) {
        this.replica = replica;
        this.space = space;
        this.log = log;
    }

    /**
     * Whatever the outcome, each append is answered or handed to the core, and its memory is released.
     *
     * @param admission the checks that admitted the appends
     */
    void write(List<PendingAppend> appends, BatchAdmission admission) throws DamagedLogException {
        try {
            writeAll(appends, admission);
        } catch (DamagedLogException damaged) {
            Refusal why = StorageRefusals.damaged(replica.partition, damaged);
            appends.forEach(append -> append.refuse(why));
            throw damaged;
        } catch (RuntimeException | Error unexpected) {
            appends.forEach(append -> append.fail(unexpected));
            throw unexpected;
        } finally {
            appends.forEach(PendingAppend::release);
        }
    }

    private void writeAll(List<PendingAppend> appends, BatchAdmission admission) throws DamagedLogException {
        List<WrittenAppend> repeated = new ArrayList<>(0);
        List<ByteBuffer> batches = new ArrayList<>(appends.size());
        List<WrittenAppend> written = assignOffsets(appends, admission, batches, repeated);
        if (!written.isEmpty()) write(written, batches.toArray(ByteBuffer[]::new));
        // After the write, because it may contain the original of a duplicate.
        repeated.forEach(this::answerRepeated);
    }

    /** Also checks producers' sequence numbers, because the order of the log is decided here. */
    private List<WrittenAppend> assignOffsets(
            List<PendingAppend> appends,
            BatchAdmission admission,
            List<ByteBuffer> batches,
            List<WrittenAppend> repeated) {
        long nowMillis = replica.context.nowMillis();
        long logAppendTimeMillis = admission.logAppendTimeMillis(nowMillis);
        int epoch = replica.state().leaderEpoch();
        long offset = log.logEndOffset();
        List<WrittenAppend> assigned = new ArrayList<>(appends.size());
        for (PendingAppend append : appends) {
            long end = admission.assign(append.bytes(), offset, epoch, nowMillis);
            ProducerVerdict verdict = append.judge(log.producers(), epoch, nowMillis);
            if (verdict instanceof ProducerVerdict.Refused && !replica.view.isConfirmedLeader()) {
                // The producer may have gone on at a new leader, so this log's sequences and epochs prove nothing.
                append.refuse(LeaderLease.unconfirmed(replica.partition));
            } else if (verdict instanceof ProducerVerdict.Refused refused) {
                append.refuseInTransaction(
                        new Refusal(refused.code(), "not appended to " + replica.partition + ": " + refused.what()));
            } else if (verdict instanceof ProducerVerdict.Repeated first) {
                repeated.add(append.writtenAt(first.baseOffset(), first.lastOffset() + 1, first.timestampMillis()));
            } else {
                batches.add(append.bytes());
                assigned.add(append.writtenAt(offset, end, logAppendTimeMillis));
                offset = end;
            }
        }
        return assigned;
    }

    /** Unless this throws, each append is answered or handed to the core. */
    void write(List<WrittenAppend> written, ByteBuffer[] batches) throws DamagedLogException {
        answerAcksNone(written);
        try {
            log.append(batches, replica.state().leaderEpoch());
            if (diskIsFull) spaceAgain();
            acknowledge(written);
        } catch (DamagedLogException damaged) {
            throw damaged;
        } catch (IOException trouble) {
            refuseUnwritten(written, trouble);
        }
    }

    private void answerAcksNone(List<WrittenAppend> appends) {
        long logStart = log.logStartOffset();
        for (WrittenAppend append : appends) {
            if (append.acks() != Acks.NONE) continue;
            append.replyTo()
                    .send(new AppendResult.Appended(append.baseOffset(), append.logAppendTimeMillis(), logStart));
        }
    }

    private void spaceAgain() {
        diskIsFull = false;
        space.over();
        replica.controller.failureIsOver();
        LOG.atInfo().addKeyValue("partition", replica.partition).log("there is space again");
    }

    private void acknowledge(List<WrittenAppend> written) {
        long logEnd = log.logEndOffset();
        long expected = written.get(written.size() - 1).endOffset();
        if (logEnd != expected) throw new IllegalStateException("the log ends at " + logEnd + ", not at " + expected);
        long bytes = 0;
        for (WrittenAppend append : written) bytes += append.bytes();
        TopicTraffic traffic = replica.traffic();
        traffic.add(TopicTraffic.Count.RECORDS_IN, logEnd - written.get(0).baseOffset());
        traffic.add(TopicTraffic.Count.BYTES_IN, bytes);
        replica.readers.wrote(logEnd, bytes);
        replica.step(new ReplicaEvent.Wrote(written, logEnd));
    }

    /**
     * Handles a failed write, which the log has rolled back. Reads continue, and later writes are still tried. If the
     * write spanned two segments, the part in the first one is in the log and is acknowledged.
     */
    private void refuseUnwritten(List<WrittenAppend> appends, IOException trouble) {
        log.producers().rollBack(log.logEndOffset());
        Refusal why = StorageRefusals.cannotWrite(replica.partition, log.folder(), trouble);
        if (!diskIsFull)
            LOG.atWarn()
                    .addKeyValue("partition", replica.partition)
                    .setCause(trouble)
                    .log(why.message());
        diskIsFull = true;
        space.missed(appends.stream().mapToLong(WrittenAppend::bytes).sum());
        replica.controller.reportFailure(ReplicaNews.CANNOT_WRITE);
        long logEnd = log.logEndOffset();
        List<WrittenAppend> written =
                appends.stream().filter(append -> append.endOffset() <= logEnd).toList();
        if (!written.isEmpty()) acknowledge(written);
        for (WrittenAppend append : appends) {
            if (append.endOffset() > logEnd) append.replyTo().send(new AppendResult.NotAppended(why));
        }
    }

    /** A duplicate is refused if its original was in the write that has just failed. */
    private void answerRepeated(WrittenAppend repeated) {
        if (repeated.endOffset() <= log.logEndOffset()) replica.step(new ReplicaEvent.Repeated(repeated));
        else
            repeated.replyTo()
                    .send(new AppendResult.NotAppended(new Refusal(
                            ErrorCode.KAFKA_STORAGE_ERROR,
                            "not appended to " + replica.partition + ": the same batch could not be written")));
    }
}
