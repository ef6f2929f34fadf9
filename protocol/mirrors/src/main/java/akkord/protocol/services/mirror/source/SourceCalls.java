package akkord.protocol.services.mirror.source;

import akkord.protocol.domain.TopicPartition;
import akkord.protocol.metadata.MirrorImage;
import akkord.protocol.security.Acl;
import akkord.protocol.security.Operation;
import akkord.protocol.security.ResourcePattern;
import akkord.protocol.security.ResourceType;
import akkord.protocol.services.mirror.core.SourceRead;
import com.google.common.collect.Lists;
import com.google.common.collect.Maps;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.apache.kafka.clients.ClientResponse;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.message.DescribeAclsResponseData;
import org.apache.kafka.common.message.DescribeConfigsRequestData;
import org.apache.kafka.common.message.ListGroupsRequestData;
import org.apache.kafka.common.message.ListGroupsResponseData;
import org.apache.kafka.common.message.OffsetFetchRequestData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.DescribeAclsRequest;
import org.apache.kafka.common.requests.DescribeAclsResponse;
import org.apache.kafka.common.requests.DescribeConfigsRequest;
import org.apache.kafka.common.requests.DescribeConfigsResponse;
import org.apache.kafka.common.requests.ListGroupsRequest;
import org.apache.kafka.common.requests.ListGroupsResponse;
import org.apache.kafka.common.requests.OffsetFetchRequest;
import org.apache.kafka.common.requests.OffsetFetchResponse;
import org.apache.kafka.common.resource.PatternType;
import org.jspecify.annotations.Nullable;

/** The blocking calls to a source, for one thread. Each ends within the timeouts of its requests. */
public final class SourceCalls implements AutoCloseable {

    private static final int POLL_MILLIS = 200;
    private static final int TOPICS_PER_REQUEST = 200;

    /** @param isOwn whether it is set on the topic, and is not a default of the broker */
    public record Setting(String value, boolean isOwn) {}

    public record Position(long offset, String metadata) {}

    /** @param isActive whether it has members; false if the source is older than Kafka 2.6 */
    public record Group(String name, boolean isActive, Map<TopicPartition, Position> positions) {}

    /** @param problems the brokers and groups that did not answer */
    public record Groups(List<Group> groups, List<String> problems) {}

    private final SourceClient client;
    private int pending;

    public SourceCalls(String mirror, MirrorImage.Source source, String clusterId, SourceLimits limits)
            throws SourceException {
        client = new SourceClient(mirror, source, clusterId, limits);
    }

    /** @param topics null for all */
    public SourceMetadata metadata(@Nullable Collection<String> topics) throws SourceException {
        List<SourceResult<SourceMetadata>> results = new ArrayList<>();
        while (results.size() < client.contactCount()) {
            client.metadata(topics, counted(results::add));
            awaitAll();
            SourceMetadata found = results.get(results.size() - 1).value();
            if (found != null) return found;
        }
        return results.get(0).orThrow();
    }

    public Map<TopicPartition, SourceResult<Long>> offsets(
            SourceMetadata metadata, Collection<TopicPartition> partitions, SourceClient.Bound bound)
            throws SourceException {
        Map<TopicPartition, SourceResult<Long>> results = new HashMap<>();
        byLeader(metadata, partitions, results)
                .forEach((broker, led) -> client.offsets(metadata, broker, led, bound, counted(results::putAll)));
        awaitAll();
        return results;
    }

    /** A partition without a result has to be fetched again. */
    public Map<TopicPartition, SourceResult<SourceRead>> fetch(
            SourceMetadata metadata, Map<TopicPartition, Long> offsets, SourceClient.FetchLimits limits)
            throws SourceException {
        Map<TopicPartition, SourceResult<SourceRead>> results = new HashMap<>();
        byLeader(metadata, offsets.keySet(), results)
                .forEach((broker, led) -> client.fetch(
                        metadata,
                        broker,
                        Maps.toMap(led, partition -> offsets.getOrDefault(partition, 0L)),
                        limits,
                        counted(results::putAll)));
        awaitAll();
        return results;
    }

    private static <T> Map<Integer, List<TopicPartition>> byLeader(
            SourceMetadata metadata,
            Collection<TopicPartition> partitions,
            Map<TopicPartition, SourceResult<T>> leaderless) {
        Map<Integer, List<TopicPartition>> led = new HashMap<>();
        for (TopicPartition partition : partitions) {
            SourceTopic.Leader leader = metadata.leader(partition);
            if (leader == null) leaderless.put(partition, SourceResult.failed(metadata.whyNoLeader(partition)));
            else
                led.computeIfAbsent(leader.broker(), broker -> new ArrayList<>())
                        .add(partition);
        }
        return led;
    }

    /** The settings in effect, by topic. */
    public Map<String, SourceResult<Map<String, Setting>>> settings(SourceMetadata metadata, List<String> topics)
            throws SourceException {
        Map<String, SourceResult<Map<String, Setting>>> results = new HashMap<>();
        for (List<String> some : Lists.partition(topics, TOPICS_PER_REQUEST)) {
            DescribeConfigsRequestData request = new DescribeConfigsRequestData();
            for (String topic : some)
                request.resources()
                        .add(new DescribeConfigsRequestData.DescribeConfigsResource()
                                .setResourceType(ConfigResource.Type.TOPIC.id())
                                .setResourceName(topic)
                                .setConfigurationKeys(null));
            for (var topic : ((DescribeConfigsResponse) callAny(metadata, new DescribeConfigsRequest.Builder(request)))
                    .data()
                    .results()) {
                Map<String, Setting> settings = new HashMap<>();
                for (var config : topic.configs())
                    if (config.value() != null)
                        settings.put(
                                config.name(),
                                new Setting(
                                        config.value(),
                                        config.configSource()
                                                == DescribeConfigsResponse.ConfigSource.TOPIC_CONFIG.id()));
                if (topic.errorCode() == Errors.TOPIC_AUTHORIZATION_FAILED.code())
                    results.put(
                            topic.resourceName(),
                            SourceResult.failed(
                                    "the source does not allow the mirror's user to describe the topic's settings"));
                else
                    results.put(
                            topic.resourceName(),
                            topic.errorCode() == 0
                                    ? SourceResult.of(settings)
                                    : SourceResult.failed(topic.errorCode()));
            }
        }
        return results;
    }

    /** The committed offsets of consumer groups. A group with offsets in an open transaction is a problem if {@code stable} is set. */
    public Groups groups(SourceMetadata metadata, Predicate<String> wanted, boolean stable) throws SourceException {
        Groups found = new Groups(new ArrayList<>(), new ArrayList<>());
        for (Node broker : metadata.brokers())
            send(broker, new ListGroupsRequest.Builder(new ListGroupsRequestData()), found.problems(), response -> {
                ListGroupsResponseData listed = ((ListGroupsResponse) response).data();
                if (listed.errorCode() != 0)
                    found.problems()
                            .add("broker " + broker.id() + " lists no groups: "
                                    + SourceResult.failed(listed.errorCode()).problem());
                for (ListGroupsResponseData.ListedGroup group : listed.groups())
                    if (!Set.of("share", "connect").contains(group.protocolType()) && wanted.test(group.groupId()))
                        readGroup(broker, group, stable, found);
            });
        awaitAll();
        return found;
    }

    /** A broker lists the groups that it coordinates. */
    private void readGroup(Node coordinator, ListGroupsResponseData.ListedGroup group, boolean stable, Groups found) {
        String name = group.groupId();
        OffsetFetchRequestData request = new OffsetFetchRequestData()
                .setRequireStable(stable)
                .setGroups(List.of(new OffsetFetchRequestData.OffsetFetchRequestGroup()
                        .setGroupId(name)
                        .setTopics(null)));
        send(coordinator, OffsetFetchRequest.Builder.forTopicNames(request, false), found.problems(), response -> {
            var offsets = ((OffsetFetchResponse) response).group(name);
            short error = offsets.errorCode();
            Map<TopicPartition, Position> positions = new HashMap<>();
            for (var topic : offsets.topics())
                for (var partition : topic.partitions()) {
                    if (partition.errorCode() == Errors.UNSTABLE_OFFSET_COMMIT.code()) error = partition.errorCode();
                    else if (partition.errorCode() == 0 && partition.committedOffset() >= 0)
                        positions.put(
                                new TopicPartition(topic.name(), partition.partitionIndex()),
                                new Position(
                                        partition.committedOffset(),
                                        Objects.requireNonNullElse(partition.metadata(), "")));
                }
            if (error != 0 && error != Errors.GROUP_ID_NOT_FOUND.code())
                found.problems()
                        .add("group " + name + ": " + SourceResult.failed(error).problem());
            found.groups().add(new Group(name, !Set.of("", "Empty", "Dead").contains(group.groupState()), positions));
        });
    }

    /** The ACLs of topics, groups and transactional ids. */
    public List<Acl> acls(SourceMetadata metadata) throws SourceException {
        DescribeAclsResponseData response = ((DescribeAclsResponse)
                        callAny(metadata, new DescribeAclsRequest.Builder(AclBindingFilter.ANY)))
                .data();
        if (response.errorCode() != 0)
            throw new SourceException("the ACLs cannot be read: "
                    + SourceResult.failed(response.errorCode()).problem());
        List<Acl> acls = new ArrayList<>();
        for (var resource : response.resources()) {
            String type = org.apache.kafka.common.resource.ResourceType.fromCode(resource.resourceType())
                    .name();
            if (!Set.of("TOPIC", "GROUP", "TRANSACTIONAL_ID").contains(type)) continue;
            ResourcePattern pattern = new ResourcePattern(
                    ResourceType.valueOf(type),
                    resource.resourceName(),
                    resource.patternType() == PatternType.PREFIXED.code());
            for (var entry : resource.acls()) {
                Acl.Permission permission = entry.permissionType() == AclPermissionType.ALLOW.code()
                        ? Acl.Permission.ALLOW
                        : Acl.Permission.DENY;
                for (Operation operation : Operation.values())
                    if (operation
                            .name()
                            .equals(AclOperation.fromCode(entry.operation()).name()))
                        acls.add(new Acl(pattern, entry.principal(), entry.host(), operation, permission));
            }
        }
        return acls;
    }

    private AbstractResponse callAny(SourceMetadata metadata, AbstractRequest.Builder<?> request)
            throws SourceException {
        List<String> problems = new ArrayList<>();
        List<AbstractResponse> responses = new ArrayList<>();
        for (Node broker : metadata.brokers()) {
            send(broker, request, problems, responses::add);
            awaitAll();
            if (!responses.isEmpty()) return responses.get(0);
        }
        throw new SourceException(problems.get(0));
    }

    private void send(
            Node broker, AbstractRequest.Builder<?> request, List<String> problems, Consumer<AbstractResponse> reply) {
        client.connections.send(broker, request, counted(result -> {
            ClientResponse response = result.value();
            if (response == null) problems.add(result.problem());
            else reply.accept(response.responseBody());
        }));
    }

    private <T> Consumer<T> counted(Consumer<T> reply) {
        pending++;
        return result -> {
            pending--;
            reply.accept(result);
        };
    }

    private void awaitAll() throws SourceException {
        while (pending > 0) {
            if (Thread.currentThread().isInterrupted()) throw new SourceException("the node is stopping");
            client.poll(POLL_MILLIS);
        }
    }

    @Override
    public void close() {
        client.close();
    }
}
