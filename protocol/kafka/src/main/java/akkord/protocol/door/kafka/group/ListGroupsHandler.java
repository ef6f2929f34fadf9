package akkord.protocol.door.kafka.group;

import akkord.protocol.door.kafka.connection.Call;
import akkord.protocol.door.kafka.connection.RequestHandler;
import akkord.protocol.group.GroupListing;
import java.util.List;
import org.apache.kafka.common.message.ListGroupsRequestData;
import org.apache.kafka.common.message.ListGroupsResponseData;
import org.apache.kafka.common.message.ListGroupsResponseData.ListedGroup;
import org.apache.kafka.common.protocol.Errors;

/** Lists only the groups that this node coordinates: clients ask every node, and some do not remove duplicates. */
final class ListGroupsHandler implements RequestHandler<ListGroupsRequestData> {

    private final GroupContext context;

    ListGroupsHandler(GroupContext context) {
        this.context = context;
    }

    @Override
    public void handle(Call call, ListGroupsRequestData request) {
        context.groups().listHere().whenComplete((groups, failure) -> {
            ListGroupsResponseData response = new ListGroupsResponseData();
            if (failure != null) response.setErrorCode(retriableCode(failure));
            else
                groups.stream()
                        .filter(group ->
                                isWanted(request.statesFilter(), group.phase().text()))
                        .filter(group ->
                                isWanted(request.typesFilter(), group.type().text()))
                        .forEach(group -> response.groups().add(listed(group)));
            call.answer(response);
        });
    }

    /** Maps NOT_COORDINATOR to COORDINATOR_NOT_AVAILABLE, on which clients retry a listing. */
    private static short retriableCode(Throwable failure) {
        short code = Coordinators.code(failure);
        return code == Errors.NOT_COORDINATOR.code() ? Errors.COORDINATOR_NOT_AVAILABLE.code() : code;
    }

    private static boolean isWanted(List<String> filter, String value) {
        return filter.isEmpty() || filter.stream().anyMatch(value::equalsIgnoreCase);
    }

    private static ListedGroup listed(GroupListing group) {
        return new ListedGroup()
                .setGroupId(group.group())
                .setProtocolType(group.protocolType())
                .setGroupState(group.phase().text())
                .setGroupType(group.type().text());
    }
}
