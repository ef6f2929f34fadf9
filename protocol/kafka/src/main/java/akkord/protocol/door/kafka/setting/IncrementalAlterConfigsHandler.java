package akkord.protocol.door.kafka.setting;

import akkord.protocol.controller.ControllerCommand.ConfigOp;
import akkord.protocol.domain.ErrorCode;
import akkord.protocol.domain.Refusal;
import akkord.protocol.domain.RefusedException;
import akkord.protocol.door.kafka.connection.Call;
import akkord.protocol.door.kafka.connection.RequestHandler;
import akkord.protocol.door.kafka.handler.Failures;
import akkord.protocol.door.kafka.handler.MetadataWait;
import java.util.List;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData.AlterConfigsResource;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData.AlterableConfig;
import org.apache.kafka.common.message.IncrementalAlterConfigsResponseData;
import org.apache.kafka.common.message.IncrementalAlterConfigsResponseData.AlterConfigsResourceResponse;

/** Changes single settings of topics, groups and nodes. */
final class IncrementalAlterConfigsHandler implements RequestHandler<IncrementalAlterConfigsRequestData> {

    private final SettingContext context;
    private final MetadataWait shown;

    IncrementalAlterConfigsHandler(SettingContext context, MetadataWait shown) {
        this.context = context;
        this.shown = shown;
    }

    @Override
    public void handle(Call call, IncrementalAlterConfigsRequestData request) {
        ConfigChanges changes = new ConfigChanges(context, shown, call.clientId());
        for (AlterConfigsResource resource : request.resources())
            changes.add(resource.resourceType(), resource.resourceName(), false, () -> ops(resource));
        changes.apply(request.validateOnly()).whenComplete((outcomes, fault) -> {
            if (fault == null) call.answer(answer(request, outcomes));
            else call.fail(Failures.exception(fault));
        });
    }

    private static List<ConfigOp> ops(AlterConfigsResource resource) {
        ConfigOps ops = new ConfigOps();
        for (AlterableConfig config : resource.configs())
            ops.add(config.name(), kind(config.configOperation()), config.value());
        return ops.all();
    }

    private static ConfigOp.Kind kind(byte number) {
        return switch (number) {
            case 0 -> ConfigOp.Kind.SET;
            case 1 -> ConfigOp.Kind.DELETE;
            case 2 -> ConfigOp.Kind.APPEND;
            case 3 -> ConfigOp.Kind.SUBTRACT;
            default ->
                throw new RefusedException(
                        ErrorCode.INVALID_REQUEST,
                        "operation " + number + " is unknown; 0 sets, 1 deletes, 2 appends, 3 subtracts");
        };
    }

    private static IncrementalAlterConfigsResponseData answer(
            IncrementalAlterConfigsRequestData request, List<Refusal> outcomes) {
        IncrementalAlterConfigsResponseData response = new IncrementalAlterConfigsResponseData();
        int at = 0;
        for (AlterConfigsResource resource : request.resources()) {
            AlterConfigsResourceResponse slot = new AlterConfigsResourceResponse()
                    .setResourceType(resource.resourceType())
                    .setResourceName(resource.resourceName())
                    .setErrorMessage(null);
            Refusal why = outcomes.get(at++);
            if (why != null) slot.setErrorCode(why.code().number()).setErrorMessage(why.message());
            response.responses().add(slot);
        }
        return response;
    }
}
