package akkord.actors.group.core.consumer;

import java.util.List;

/** The persistent state of a consumer-protocol group's members. */
public record ConsumerSnapshot(List<ConsumerMember> members, ConsumerTarget target) {}
