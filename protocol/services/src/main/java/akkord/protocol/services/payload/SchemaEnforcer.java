package akkord.protocol.services.payload;

import akkord.protocol.codec.BatchReader;
import akkord.protocol.codec.BatchTooLargeException;
import akkord.protocol.codec.DecodingPermit;
import akkord.protocol.codec.LogRecord;
import akkord.protocol.codec.RecordHeader;
import akkord.protocol.config.SchemaValidation;
import akkord.protocol.domain.ErrorCode;
import akkord.protocol.domain.Refusal;
import akkord.protocol.domain.RefusedException;
import akkord.protocol.metrics.TopicTraffic;
import akkord.protocol.partition.AppendResult.NotAppended;
import akkord.protocol.partition.AppendResult.RecordFault;
import akkord.protocol.partition.BatchValidator;
import akkord.protocol.schema.SchemaException;
import akkord.protocol.services.common.GrpcStatuses;
import akkord.protocol.time.Stages;
import com.google.protobuf.ByteString;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Checks produced records against the schemas that their topic requires, for every door. It stops at the first bad record. */
public final class SchemaEnforcer implements BatchValidator {

    private static final long TURN_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

    /** Each turn first decompresses and skips the records that have passed. It lasts at least this many times as long as that. */
    private static final int TURN_TO_SKIPPING_RATIO = 5;

    private final PayloadContext context;

    public SchemaEnforcer(PayloadContext context) {
        this.context = context;
    }

    @Override
    public CompletableFuture<Optional<NotAppended>> validate(
            String topic, SchemaValidation validation, ByteBuffer batch) {
        Check check = new Check(topic, validation);
        ByteBuffer own = batch.duplicate();
        return check.session
                .run(() -> check.batch(own))
                .exceptionally(failure -> Optional.of(new NotAppended(refusal(failure))));
    }

    /** Fails with a {@link RefusedException} unless all records pass. */
    public CompletableFuture<Void> require(String topic, SchemaValidation validation, List<LogRecord> records) {
        Check check = new Check(topic, validation);
        return check.session.run(() -> check.request(records)).handle((fault, failure) -> {
            if (failure != null) throw new RefusedException(refusal(failure));
            if (fault.isPresent()) throw new RefusedException(refusal(fault.get(), "request"));
            return null;
        });
    }

    private static Refusal refusal(RecordFault fault, String whole) {
        return new Refusal(
                ErrorCode.INVALID_RECORD, "record " + fault.index() + " of the " + whole + ": " + fault.what());
    }

    /** Kafka's producers do not all retry COORDINATOR_NOT_AVAILABLE, so Kafka answers them with this code instead. */
    private static Refusal refusal(Throwable failure) {
        Throwable cause = Stages.cause(failure);
        boolean isAway = cause instanceof SchemaException
                || (cause instanceof RefusedException refused
                        && refused.refusal().code() == ErrorCode.COORDINATOR_NOT_AVAILABLE);
        return isAway
                ? new Refusal(
                        ErrorCode.NOT_ENOUGH_REPLICAS,
                        "the records cannot be checked against their schemas now: " + cause.getMessage())
                : GrpcStatuses.refusal(failure);
    }

    /**
     * One batch or request. A slow one takes turns with the others. After a turn, or a wait for the registry, it continues with the
     * record that it had reached.
     */
    private final class Check {

        private final SchemaSession session = new SchemaSession(context);
        private final String topic;
        private final PartCheck keys;
        private final PartCheck values;
        private int passed;
        private int firstOfTurn;
        private long turnNanosMax;

        Check(String topic, SchemaValidation validation) {
            this.topic = topic;
            keys = new PartCheck(session, topic, RecordPart.KEY, validation.keys());
            values = new PartCheck(session, topic, RecordPart.VALUE, validation.values());
        }

        Optional<RecordFault> request(List<LogRecord> records) {
            firstOfTurn = passed;
            while (passed < records.size()) {
                LogRecord record = records.get(passed);
                RecordFault fault = next(record.key(), record.value(), record.headers());
                if (fault != null) return Optional.of(fault);
            }
            return Optional.empty();
        }

        Optional<NotAppended> batch(ByteBuffer batch) {
            firstOfTurn = passed;
            DecodingPermit permit = DecodingPermit.open();
            BatchReader records =
                    new BatchReader(batch, context.batchDecompressedBytesMax(), BatchReader.Filter.NONE, permit);
            try (permit) {
                for (int index = 0; records.next(); index++) {
                    if (records.hasUncountedRecords())
                        return refused(ErrorCode.INVALID_RECORD, "the batch has more records than its header counts");
                    RecordFault fault = index < passed ? null : next(records.key(), records.value(), records.headers());
                    if (fault != null) return Optional.of(new NotAppended(refusal(fault, "batch"), List.of(fault)));
                }
                return Optional.empty();
            } catch (BatchTooLargeException tooLarge) {
                return refused(ErrorCode.MESSAGE_TOO_LARGE, "the records cannot be checked: " + tooLarge.getMessage());
            } catch (IOException damaged) {
                return refused(
                        records.isAsWritten() ? ErrorCode.INVALID_RECORD : ErrorCode.CORRUPT_MESSAGE,
                        String.valueOf(damaged.getMessage()));
            }
        }

        private static Optional<NotAppended> refused(ErrorCode code, String message) {
            return Optional.of(new NotAppended(new Refusal(code, message)));
        }

        private @Nullable RecordFault next(
                @Nullable ByteString key, @Nullable ByteString value, List<RecordHeader> headers) {
            if (passed == firstOfTurn)
                turnNanosMax =
                        passed == 0 ? TURN_NANOS : Math.max(TURN_NANOS, TURN_TO_SKIPPING_RATIO * session.turnNanos());
            else if (passed % 4 == 3) {
                session.requireTime(ErrorCode.INVALID_RECORD, "checking the records");
                if (session.turnNanos() > turnNanosMax) session.yieldThread();
            }
            String fault = keys.fault(key, headers);
            if (fault == null) fault = values.fault(value, headers);
            if (fault != null) {
                context.traffic().of(topic).add(TopicTraffic.Count.SCHEMA_REFUSALS, 1);
                return new RecordFault(passed, fault);
            }
            passed++;
            return null;
        }
    }
}
