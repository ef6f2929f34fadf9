package akkord.protocol.services.client;

import akkord.protocol.codec.LogRecord;
import akkord.protocol.metadata.TopicImage;

/** Applies a topic's routing rule, for a door that must know a record's partition before it writes. Any thread. */
@FunctionalInterface
public interface Routing {

    int partitionOf(TopicImage topic, LogRecord record);
}
