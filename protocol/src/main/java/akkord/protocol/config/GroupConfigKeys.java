package akkord.protocol.config;

import static akkord.protocol.config.ConfigKey.key;
import static akkord.protocol.config.ConfigType.BOOLEAN;
import static akkord.protocol.config.ConfigType.INT;
import static akkord.protocol.config.ConfigType.LIST;
import static akkord.protocol.config.ConfigType.LONG;
import static akkord.protocol.config.ConfigType.STRING;

import java.util.List;

/** The table of settings that a single group may have. Those with a node setting have its name without "group.". */
final class GroupConfigKeys {

    static final List<ConfigKey> ALL = List.of(
            key("consumer.session.timeout.ms", INT, "45000", """
                    Milliseconds after which a member of the consumer protocol that is not heard of is one no more.""")
                    .atLeast(1)
                    .from("group.consumer.session.timeout.ms")
                    .inEffect(),
            key("consumer.heartbeat.interval.ms", INT, "5000", """
                    Milliseconds between heartbeats that members of the consumer protocol are told, at most.""")
                    .atLeast(1)
                    .from("group.consumer.heartbeat.interval.ms")
                    .inEffect(),
            key("consumer.assignment.interval.ms", INT, "1000", """
                    Milliseconds between two assignments of a group of the consumer protocol; Akkord assigns at once.""")
                    .atLeast(0)
                    .from("group.consumer.assignment.interval.ms"),
            key("share.session.timeout.ms", INT, "45000", """
                    Milliseconds after which a member of a share group that is not heard of is one no more.""")
                    .atLeast(1)
                    .from("group.share.session.timeout.ms")
                    .inEffect(),
            key(
                            "share.heartbeat.interval.ms",
                            INT,
                            "5000",
                            "Milliseconds between heartbeats that members of a share group are told.")
                    .atLeast(1)
                    .from("group.share.heartbeat.interval.ms")
                    .inEffect(),
            key("share.assignment.interval.ms", INT, "1000", "Milliseconds between two assignments of a share group.")
                    .atLeast(0)
                    .from("group.share.assignment.interval.ms"),
            key("share.record.lock.duration.ms", INT, "30000", """
                    Milliseconds a member of a share group has for a record before another one gets it.""")
                    .atLeast(1000)
                    .from("group.share.record.lock.duration.ms")
                    .inEffect(),
            key(
                            "share.delivery.count.limit",
                            INT,
                            "5",
                            "How often a share group tries to deliver a record before it gives it up.")
                    .atLeast(2)
                    .from("group.share.delivery.count.limit")
                    .inEffect(),
            key(
                            "share.partition.max.record.locks",
                            INT,
                            "2000",
                            "Records of a partition that a share group may have under way.")
                    .atLeast(100)
                    .from("group.share.partition.max.record.locks")
                    .inEffect(),
            key("share.auto.offset.reset", STRING, "latest", """
                    Where a share group begins to read a partition that is new to it: at its start (earliest), at its \
                    end (latest), or with what is younger than a time (by_duration:PT1H, in the form of ISO 8601).""")
                    .allowing(new AllowedValues.ShareStart())
                    .inEffect(),
            key("share.isolation.level", STRING, "read_committed", """
                    Whether a share group is given records of transactions that are open or were aborted.""")
                    .oneOf("read_committed", "read_uncommitted")
                    .inEffect(),
            key(
                            "share.renew.acknowledge.enable",
                            BOOLEAN,
                            "true",
                            "Whether members of a share group may ask for more time for a record.")
                    .inEffect(),
            key("akkord.share.delay.enable", BOOLEAN, "false", """
                    Whether a share group withholds a record until the time in its header `akkord-delay-ms` or \
                    `akkord-deliver-at`. Akkord's own.""").inEffect(),
            key(GroupConfig.OWNER, STRING, "", """
                    The user whose durable STOMP subscription the group is, as in `User:alice`. Other users need an ACL \
                    with the group's full name. Akkord's own.""").inEffect(),
            key("akkord.share.retry.ms", INT, "1000", """
                    Milliseconds before a share group delivers a record again after its first failed delivery; doubled \
                    after each further one. 0 is no pause. Unless the group sets it, the pauses begin after the second failure. Akkord's own.""").atLeast(0).inEffect(),
            key("akkord.share.retry.max.ms", INT, "3600000", """
                    The longest of those pauses, in milliseconds. Akkord's own.""").atLeast(0).inEffect(),
            key(GroupConfig.ORDER_BY, STRING, "none", """
                    A share group delivers a record only when the earlier ones with the same such key in its partition \
                    are settled. Akkord's own.""")
                    .allowing(new AllowedValues.OrderingKeys())
                    .inEffect(),
            key(GroupConfig.AT_DELIVERY_LIMIT, STRING, "dead-letter", """
                    Whether an ordered record at the delivery limit is given up, or holds its key until an operator \
                    releases or skips it. Akkord's own.""")
                    .oneOf("dead-letter", "hold")
                    .inEffect(),
            key("errors.deadletterqueue.topic.name", STRING, "", """
                    The topic that is told of a share group's records when they are given up (KIP-1191); empty: `__dlq_` and the name of their topic.""")
                    .allowing(new AllowedValues.TopicOrNone())
                    .inEffect(),
            key("errors.deadletterqueue.copy.record.enable", BOOLEAN, "false", """
                    Whether the records in that topic have headers, key and value of those that were given up.""")
                    .inEffect(),
            key("streams.session.timeout.ms", INT, "45000", """
                    Milliseconds after which a member of a streams group that is not heard of is one no more.""")
                    .atLeast(1)
                    .from("group.streams.session.timeout.ms")
                    .inEffect(),
            key("streams.heartbeat.interval.ms", INT, "5000", """
                    Milliseconds between heartbeats that members of a streams group are told, at most.""")
                    .atLeast(1)
                    .from("group.streams.heartbeat.interval.ms")
                    .inEffect(),
            key("streams.initial.rebalance.delay.ms", INT, "3000", """
                    Milliseconds the first member of a streams group waits for others before it is given tasks.""")
                    .atLeast(0)
                    .from("group.streams.initial.rebalance.delay.ms")
                    .inEffect(),
            key(
                            "streams.assignment.interval.ms",
                            INT,
                            "1000",
                            "Milliseconds later members of a streams group wait for others that come with them.")
                    .atLeast(0)
                    .from("group.streams.assignment.interval.ms")
                    .inEffect(),
            key("streams.num.standby.replicas", INT, "0", """
                    Copies of each task's state that other members of a streams group keep.""")
                    .atLeast(0)
                    .from("group.streams.num.standby.replicas")
                    .inEffect(),
            key("streams.rack.aware.assignment.tags", LIST, "", """
                    Tags of members (client.tag.NAME) by which those copies are spread.""")
                    .from("group.streams.rack.aware.assignment.tags")
                    .inEffect(),
            key("streams.task.offset.interval.ms", INT, "60000", """
                    Milliseconds between two times that members say how far the state of their tasks has come.""")
                    .atLeast(1)
                    .from("group.streams.task.offset.interval.ms")
                    .inEffect(),
            key("streams.acceptable.recovery.lag", LONG, "10000", """
                    Records that a copy of a task's state may be behind to be good enough to go on with.""")
                    .atLeast(0)
                    .from("group.streams.acceptable.recovery.lag")
                    .inEffect());

    private GroupConfigKeys() {}
}
