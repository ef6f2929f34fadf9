package akkord.actors.group.core;

/** The heartbeat and assignment intervals that Kafka has no settings for. */
public record MemberPace(int heartbeatPerMemberMillis, int unsettledHeartbeatMillis, int assignmentPerMemberMillis) {}
