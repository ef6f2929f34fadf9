package akkord.protocol.services.queue;

import akkord.protocol.codec.LogRecord;
import akkord.protocol.codec.RecordHeader;
import akkord.protocol.domain.ErrorCode;
import akkord.protocol.domain.RefusedException;
import akkord.protocol.queue.CopyId;
import akkord.protocol.queue.MessageHeaders;
import akkord.protocol.queue.QueueOptions;
import com.google.protobuf.ByteString;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * A message of a queue. In a durable queue it is one record.
 *
 * @param key the routing key, MQTT topic or STOMP destination under which it was published, if the door has one
 * @param headers see {@link akkord.protocol.queue.MessageHeaders}
 * @param copyId set only while the node itself copies the message from a queue or topic
 */
public record QueueMessage(
        @Nullable ByteString key,
        ByteString body,
        List<RecordHeader> headers,
        @Nullable CopyId copyId) {

    public QueueMessage {
        headers = List.copyOf(headers);
    }

    public QueueMessage(@Nullable ByteString key, ByteString body, List<RecordHeader> headers) {
        this(key, body, headers, null);
    }

    public QueueMessage asCopy(@Nullable CopyId id) {
        return new QueueMessage(key, body, headers, id);
    }

    /** The id by which a queue recognizes a repetition of this message, if it is a copy. */
    public Optional<CopyId> rememberedId() {
        return Optional.ofNullable(copyId);
    }

    public static QueueMessage of(ByteString body, RecordHeader... headers) {
        return new QueueMessage(null, body, List.of(headers));
    }

    /** A record without a value has an empty body. */
    public static QueueMessage of(LogRecord record) {
        return new QueueMessage(record.key(), record.valueOrEmpty(), record.headers());
    }

    public static long bodyBytes(List<QueueMessage> messages) {
        return messages.stream().mapToLong(message -> message.body().size()).sum();
    }

    public LogRecord record() {
        return new LogRecord(key, body, headers);
    }

    /** The bytes of key, body and headers. */
    public long sizeInBytes() {
        return record().contentBytes();
    }

    public QueueMessage withoutCopyId() {
        return copyId == null ? this : new QueueMessage(key, body, headers);
    }

    /** Whether a full queue refuses these messages. A redrive never pushes other messages out. */
    public static boolean mustFit(QueueOptions queue, List<QueueMessage> messages) {
        return queue.rejectsWhenFull()
                || (queue.hasLimit()
                        && messages.stream().anyMatch(each -> each.copyId != null && each.copyId.comesFromRedrive()));
    }

    /** @throws RefusedException if a client's message has a malformed delay, expiry or priority. A copy of a stored message may have one. */
    public void checkHeaders() {
        if (copyId != null) return;
        MessageHeaders.problem(headers).ifPresent(problem -> {
            throw new RefusedException(ErrorCode.INVALID_RECORD, problem);
        });
    }
}
