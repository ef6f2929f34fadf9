package akkord.protocol.services.client;

import akkord.protocol.codec.LogRecord;
import akkord.protocol.domain.TopicPartition;

/** An event of a followed topic. */
public sealed interface TailEvent {

    /** The {@link StreamPosition} after this event, as text. */
    String position();

    /** Comes before the first record, so that a client that starts at the end has a position at once. */
    record Started(String position) implements TailEvent {}

    record Fetched(String position, TopicPartition partition, LogRecord record) implements TailEvent {}

    /** The offsets from {@code from} to below {@code to} were deleted before they were read. */
    record Gap(String position, int partition, long from, long to) implements TailEvent {}
}
