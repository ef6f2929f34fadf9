package akkord.protocol.services.queue;

import akkord.protocol.queue.CopyId;
import com.google.common.hash.Hashing;

/**
 * A message as a consumer or a browser gets it.
 *
 * @param id unique in its queue, and the same in every delivery; in a durable queue, the record's offset
 * @param timestampMillis when the queue stored the message
 * @param redelivered whether a consumer may have seen the message before
 * @param failures how many earlier deliveries were requeued, or ended with their consumer
 */
public record QueueDelivery(long id, long timestampMillis, boolean redelivered, int failures, QueueMessage message) {

    /**
     * Returns the id by which a queue drops this message if an interrupted redrive has stored it there already. The time and the body are part of
     * it, because a new temporary queue, or a log that has lost records, uses the ids of messages again.
     *
     * @param source the topic id of the message's queue, or the name of a temporary one
     */
    public CopyId redriveId(String source) {
        return CopyId.ofRedrive(Hashing.murmur3_128()
                .newHasher()
                .putUnencodedChars(source)
                .putLong(id)
                .putLong(timestampMillis)
                .putBytes(message.body().asReadOnlyByteBuffer())
                .hash()
                .toString());
    }
}
