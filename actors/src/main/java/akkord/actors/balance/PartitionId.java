package akkord.actors.balance;

import akkord.protocol.domain.TopicId;

/** Identifies a partition by topic id, so that it differs from one of a deleted topic of the same name. */
record PartitionId(TopicId topic, int number) {}
