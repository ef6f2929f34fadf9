package akkord.protocol.door.kafka.rights;

import static akkord.protocol.door.kafka.rights.Inspection.TOPIC_DENIED;
import static akkord.protocol.door.kafka.rights.Inspection.each;
import static akkord.protocol.door.kafka.rights.Inspection.only;
import static akkord.protocol.door.kafka.rights.Inspection.with;

import akkord.protocol.domain.TopicPartition;
import akkord.protocol.door.kafka.handler.Operations;
import akkord.protocol.group.ConsumerBytes;
import akkord.protocol.security.Operation;
import akkord.protocol.security.Resource;
import java.util.List;
import java.util.stream.Stream;
import org.apache.kafka.common.message.ConsumerGroupDescribeRequestData;
import org.apache.kafka.common.message.ConsumerGroupDescribeResponseData;
import org.apache.kafka.common.message.DescribeGroupsRequestData;
import org.apache.kafka.common.message.DescribeGroupsResponseData;
import org.apache.kafka.common.message.DescribeGroupsResponseData.DescribedGroupMember;
import org.apache.kafka.common.message.ShareGroupDescribeRequestData;
import org.apache.kafka.common.message.ShareGroupDescribeResponseData;
import org.apache.kafka.common.message.StreamsGroupDescribeRequestData;
import org.apache.kafka.common.message.StreamsGroupDescribeResponseData;

/** Guards for requests that describe groups, whose responses reveal the members' topics. */
final class GroupDescriptionGuards {

    private static final String UNSEEN_TOPICS = "not authorized: this needs DESCRIBE on all topics that the group uses";

    private GroupDescriptionGuards() {}

    static void classic(Inspection inspection, Operation needed, DescribeGroupsRequestData request) {
        var denied = inspection.takeGroups(needed, request.groups(), name -> name);
        inspection.amend(DescribeGroupsResponseData.class, response -> {
            var shown = each(response.groups(), group -> shown(inspection, group));
            response.setGroups(with(shown, denied, group -> new DescribeGroupsResponseData.DescribedGroup()
                    .setGroupId(group.part())
                    .setErrorCode(group.code())));
        });
    }

    private static DescribeGroupsResponseData.DescribedGroup shown(
            Inspection inspection, DescribeGroupsResponseData.DescribedGroup group) {
        if (group.protocolType().equals(ConsumerBytes.PROTOCOL_TYPE)) hideTopics(inspection, group.members());
        return group.setAuthorizedOperations(operations(inspection, group.groupId(), group.authorizedOperations()));
    }

    /**
     * Removes unauthorized topics, since clients expect no topic error here. Also drops the assignor's user data, which
     * may name other members' topics.
     */
    private static void hideTopics(Inspection inspection, List<DescribedGroupMember> members) {
        if (members.stream().flatMap(GroupDescriptionGuards::topics).allMatch(inspection::seesTopic)) return;
        for (DescribedGroupMember member : members) {
            var subscribed = only(ConsumerBytes.topics(member.memberMetadata()), inspection::seesTopic);
            var assigned = only(
                    ConsumerBytes.assigned(member.memberAssignment()),
                    partition -> inspection.seesTopic(partition.topic()));
            member.setMemberMetadata(ConsumerBytes.subscription(subscribed))
                    .setMemberAssignment(ConsumerBytes.assignment(assigned));
        }
    }

    private static Stream<String> topics(DescribedGroupMember member) {
        Stream<TopicPartition> partitions = Stream.concat(
                ConsumerBytes.owned(member.memberMetadata()).stream(),
                ConsumerBytes.assigned(member.memberAssignment()).stream());
        return Stream.concat(
                ConsumerBytes.topics(member.memberMetadata()).stream(), partitions.map(TopicPartition::topic));
    }

    static void consumer(Inspection inspection, Operation needed, ConsumerGroupDescribeRequestData request) {
        var denied = inspection.takeGroups(needed, request.groupIds(), name -> name);
        inspection.amend(ConsumerGroupDescribeResponseData.class, response -> {
            var shown = each(response.groups(), group -> shown(inspection, group));
            response.setGroups(with(shown, denied, group -> new ConsumerGroupDescribeResponseData.DescribedGroup()
                    .setGroupId(group.part())
                    .setErrorCode(group.code())));
        });
    }

    private static ConsumerGroupDescribeResponseData.DescribedGroup shown(
            Inspection inspection, ConsumerGroupDescribeResponseData.DescribedGroup group) {
        boolean seesAll = group.members().stream()
                .flatMap(member -> Stream.of(member.assignment(), member.targetAssignment()))
                .flatMap(assignment -> assignment.topicPartitions().stream())
                .allMatch(topic -> inspection.seesTopic(topic.topicName()));
        if (!seesAll)
            return new ConsumerGroupDescribeResponseData.DescribedGroup()
                    .setGroupId(group.groupId())
                    .setErrorCode(TOPIC_DENIED)
                    .setErrorMessage(UNSEEN_TOPICS);
        for (var member : group.members())
            member.setSubscribedTopicNames(only(member.subscribedTopicNames(), inspection::seesTopic));
        return group.setAuthorizedOperations(operations(inspection, group.groupId(), group.authorizedOperations()));
    }

    static void share(Inspection inspection, Operation needed, ShareGroupDescribeRequestData request) {
        var denied = inspection.takeGroups(needed, request.groupIds(), name -> name);
        inspection.amend(ShareGroupDescribeResponseData.class, response -> {
            var shown = each(response.groups(), group -> shown(inspection, group));
            response.setGroups(with(shown, denied, group -> new ShareGroupDescribeResponseData.DescribedGroup()
                    .setGroupId(group.part())
                    .setErrorCode(group.code())));
        });
    }

    private static ShareGroupDescribeResponseData.DescribedGroup shown(
            Inspection inspection, ShareGroupDescribeResponseData.DescribedGroup group) {
        boolean seesAll = group.members().stream()
                .flatMap(member -> member.assignment().topicPartitions().stream())
                .allMatch(topic -> inspection.seesTopic(topic.topicName()));
        if (!seesAll)
            return new ShareGroupDescribeResponseData.DescribedGroup()
                    .setGroupId(group.groupId())
                    .setErrorCode(TOPIC_DENIED)
                    .setErrorMessage(UNSEEN_TOPICS);
        for (var member : group.members())
            member.setSubscribedTopicNames(only(member.subscribedTopicNames(), inspection::seesTopic));
        return group.setAuthorizedOperations(operations(inspection, group.groupId(), group.authorizedOperations()));
    }

    static void streams(Inspection inspection, Operation needed, StreamsGroupDescribeRequestData request) {
        var denied = inspection.takeGroups(needed, request.groupIds(), name -> name);
        inspection.amend(StreamsGroupDescribeResponseData.class, response -> {
            var shown = each(response.groups(), group -> shown(inspection, group));
            response.setGroups(with(shown, denied, group -> new StreamsGroupDescribeResponseData.DescribedGroup()
                    .setGroupId(group.part())
                    .setErrorCode(group.code())));
        });
    }

    private static StreamsGroupDescribeResponseData.DescribedGroup shown(
            Inspection inspection, StreamsGroupDescribeResponseData.DescribedGroup group) {
        var topology = group.topology();
        boolean seesAll = topology == null
                || topology.subtopologies() == null
                || topology.subtopologies().stream()
                        .flatMap(GroupDescriptionGuards::topicsOfPart)
                        .allMatch(inspection::seesTopic);
        if (!seesAll)
            return new StreamsGroupDescribeResponseData.DescribedGroup()
                    .setGroupId(group.groupId())
                    .setErrorCode(TOPIC_DENIED)
                    .setErrorMessage(UNSEEN_TOPICS);
        return group.setAuthorizedOperations(operations(inspection, group.groupId(), group.authorizedOperations()));
    }

    private static Stream<String> topicsOfPart(StreamsGroupDescribeResponseData.Subtopology part) {
        return Stream.concat(
                Stream.concat(part.sourceTopics().stream(), part.repartitionSinkTopics().stream()),
                Stream.concat(part.repartitionSourceTopics().stream(), part.stateChangelogTopics().stream())
                        .map(topic -> topic.name()));
    }

    private static int operations(Inspection inspection, String group, int unlimited) {
        return Operations.narrowed(unlimited, inspection.rights(), Resource.group(group));
    }
}
