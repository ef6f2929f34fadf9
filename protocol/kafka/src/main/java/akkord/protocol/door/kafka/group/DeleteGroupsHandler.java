package akkord.protocol.door.kafka.group;

import akkord.protocol.door.kafka.connection.Call;
import akkord.protocol.door.kafka.connection.RequestHandler;
import akkord.protocol.door.kafka.handler.Answers;
import akkord.protocol.share.ShareOffsets;
import java.util.LinkedHashSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.kafka.common.message.DeleteGroupsRequestData;
import org.apache.kafka.common.message.DeleteGroupsResponseData;
import org.apache.kafka.common.message.DeleteGroupsResponseData.DeletableGroupResult;
import org.apache.kafka.common.protocol.Errors;

/** Deletes empty groups of any type, with their committed offsets and share-partition state. */
final class DeleteGroupsHandler implements RequestHandler<DeleteGroupsRequestData> {

    private final ShareOffsets shares;

    DeleteGroupsHandler(ShareOffsets shares) {
        this.shares = shares;
    }

    @Override
    public void handle(Call call, DeleteGroupsRequestData request) {
        Answers.ofEach(new LinkedHashSet<>(request.groupsNames()), this::delete).thenAccept(results -> {
            DeleteGroupsResponseData response = new DeleteGroupsResponseData();
            response.results().addAll(results);
            call.answer(response);
        });
    }

    /** Never fails. */
    private CompletionStage<DeletableGroupResult> delete(String group) {
        DeletableGroupResult result = new DeletableGroupResult().setGroupId(group);
        if (!Coordinators.isName(group, false))
            return CompletableFuture.completedFuture(result.setErrorCode(Errors.INVALID_GROUP_ID.code()));
        return shares.delete(group)
                .handle((answer, failure) -> result.setErrorCode(
                        failure == null ? Coordinators.code(answer.why()) : Coordinators.code(failure)));
    }
}
