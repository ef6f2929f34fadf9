package akkord.protocol.door.kafka.security;

import akkord.protocol.door.kafka.connection.Call;
import akkord.protocol.door.kafka.connection.RequestHandler;
import akkord.protocol.security.Acl;
import akkord.protocol.security.ResourcePattern;
import akkord.protocol.security.admin.SecurityAdmin;
import org.apache.kafka.common.message.DeleteAclsRequestData;
import org.apache.kafka.common.message.DeleteAclsResponseData;
import org.apache.kafka.common.message.DeleteAclsResponseData.DeleteAclsFilterResult;
import org.apache.kafka.common.message.DeleteAclsResponseData.DeleteAclsMatchingAcl;

/** DeleteAcls: answers each filter with what it has deleted. */
final class DeleteAclsHandler implements RequestHandler<DeleteAclsRequestData> {
    private final SecurityAdmin admin;

    DeleteAclsHandler(SecurityAdmin admin) {
        this.admin = admin;
    }

    @Override
    public void handle(Call call, DeleteAclsRequestData request) {
        EntryOutcome.ofEach(request.filters(), WireAcls::filter, admin.askedBy(call.caller())::deleteAcls)
                .thenApply(outcomes ->
                        outcomes.stream().map(DeleteAclsHandler::result).toList())
                .thenAccept(results -> call.answer(new DeleteAclsResponseData().setFilterResults(results)));
    }

    private static DeleteAclsFilterResult result(EntryOutcome<?> outcome) {
        return new DeleteAclsFilterResult()
                .setErrorCode(outcome.code())
                .setErrorMessage(outcome.message())
                .setMatchingAcls(outcome.deleted().stream()
                        .map(DeleteAclsHandler::deleted)
                        .toList());
    }

    private static DeleteAclsMatchingAcl deleted(Acl acl) {
        ResourcePattern pattern = acl.pattern();
        return new DeleteAclsMatchingAcl()
                .setErrorMessage(null)
                .setResourceType(WireAcls.typeCode(pattern))
                .setResourceName(pattern.name())
                .setPatternType(WireAcls.patternCode(pattern))
                .setPrincipal(acl.principal())
                .setHost(acl.host())
                .setOperation(acl.operation().code())
                .setPermissionType(WireAcls.permissionCode(acl));
    }
}
