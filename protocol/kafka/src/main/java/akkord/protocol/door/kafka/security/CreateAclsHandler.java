package akkord.protocol.door.kafka.security;

import akkord.protocol.door.kafka.connection.Call;
import akkord.protocol.door.kafka.connection.RequestHandler;
import akkord.protocol.security.admin.SecurityAdmin;
import org.apache.kafka.common.message.CreateAclsRequestData;
import org.apache.kafka.common.message.CreateAclsResponseData;
import org.apache.kafka.common.message.CreateAclsResponseData.AclCreationResult;

/** CreateAcls. Creating an existing ACL succeeds. */
final class CreateAclsHandler implements RequestHandler<CreateAclsRequestData> {
    private final SecurityAdmin admin;

    CreateAclsHandler(SecurityAdmin admin) {
        this.admin = admin;
    }

    @Override
    public void handle(Call call, CreateAclsRequestData request) {
        EntryOutcome.ofEach(request.creations(), WireAcls::acl, admin.askedBy(call.caller())::createAcls)
                .thenApply(outcomes ->
                        outcomes.stream().map(CreateAclsHandler::result).toList())
                .thenAccept(results -> call.answer(new CreateAclsResponseData().setResults(results)));
    }

    private static AclCreationResult result(EntryOutcome<?> outcome) {
        return new AclCreationResult().setErrorCode(outcome.code()).setErrorMessage(outcome.message());
    }
}
