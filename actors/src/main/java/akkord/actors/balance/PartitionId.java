package akkord.actors.balance;

import akkord.protocol.domain.TopicId;

/** A partition, told from that of a deleted topic of the same name. */
record PartitionId(TopicId topic, int number) {}
