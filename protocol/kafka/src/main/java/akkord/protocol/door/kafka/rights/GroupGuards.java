package akkord.protocol.door.kafka.rights;

import static akkord.protocol.door.kafka.rights.Inspection.only;
import static akkord.protocol.door.kafka.rights.Inspection.take;
import static akkord.protocol.door.kafka.rights.Inspection.with;
import static akkord.protocol.security.Operation.CLUSTER_ACTION;

import akkord.protocol.domain.Refusal;
import akkord.protocol.domain.RefusedException;
import akkord.protocol.security.Operation;
import akkord.protocol.security.Resource;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.message.DeleteGroupsRequestData;
import org.apache.kafka.common.message.DeleteGroupsResponseData;
import org.apache.kafka.common.message.DeleteGroupsResponseData.DeletableGroupResult;
import org.apache.kafka.common.message.FindCoordinatorRequestData;
import org.apache.kafka.common.message.FindCoordinatorResponseData;
import org.apache.kafka.common.message.FindCoordinatorResponseData.Coordinator;
import org.apache.kafka.common.message.ListGroupsRequestData;
import org.apache.kafka.common.message.ListGroupsResponseData;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData;
import org.apache.kafka.common.requests.FindCoordinatorRequest.CoordinatorType;
import org.jspecify.annotations.Nullable;

/** Guards for requests that find, list, join and delete groups. */
final class GroupGuards {

    private static final int SEVERAL_KEYS_FROM = 4;
    private static final int NOWHERE = -1;

    private GroupGuards() {}

    static void findCoordinator(Inspection inspection, Operation needed, FindCoordinatorRequestData request) {
        if (inspection.version() < SEVERAL_KEYS_FROM) {
            Refusal why = keyRefusal(inspection, needed, request.keyType(), request.key());
            if (why != null) throw new RefusedException(why);
            return;
        }
        var denied = take(request.coordinatorKeys(), key -> keyRefusal(inspection, needed, request.keyType(), key));
        inspection.amend(
                FindCoordinatorResponseData.class,
                response -> response.setCoordinators(with(response.coordinators(), denied, key -> new Coordinator()
                        .setKey(key.part())
                        .setNodeId(NOWHERE)
                        .setPort(NOWHERE)
                        .setErrorCode(key.code())
                        .setErrorMessage(key.message()))));
    }

    private static @Nullable Refusal keyRefusal(Inspection inspection, Operation needed, byte type, String key) {
        if (type == CoordinatorType.GROUP.id()) return inspection.refusal(needed, Resource.group(key));
        if (type == CoordinatorType.TRANSACTION.id()) return inspection.refusal(needed, Resource.transactionalId(key));
        return inspection.refusal(CLUSTER_ACTION, Resource.CLUSTER);
    }

    static void list(Inspection inspection, Operation needed, ListGroupsRequestData request) {
        inspection.amend(
                ListGroupsResponseData.class,
                response -> response.setGroups(only(
                        response.groups(),
                        group -> inspection.rights().allows(needed, Resource.group(group.groupId())))));
    }

    static void delete(Inspection inspection, Operation needed, DeleteGroupsRequestData request) {
        var denied = inspection.takeGroups(needed, request.groupsNames(), name -> name);
        inspection.amend(DeleteGroupsResponseData.class, response -> {
            for (var group : denied)
                response.results()
                        .add(new DeletableGroupResult().setGroupId(group.part()).setErrorCode(group.code()));
        });
    }

    /** All topics of a member's topology. The coordinator checks the right to create them. */
    static List<String> topology(StreamsGroupHeartbeatRequestData request) {
        if (request.topology() == null) return List.of();
        List<String> topics = new ArrayList<>();
        for (var part : request.topology().subtopologies()) {
            topics.addAll(part.sourceTopics());
            topics.addAll(part.repartitionSinkTopics());
            part.repartitionSourceTopics().forEach(topic -> topics.add(topic.name()));
            part.stateChangelogTopics().forEach(topic -> topics.add(topic.name()));
        }
        return topics;
    }
}
