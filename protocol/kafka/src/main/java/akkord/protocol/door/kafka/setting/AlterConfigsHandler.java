package akkord.protocol.door.kafka.setting;

import akkord.protocol.controller.ControllerCommand.ConfigOp;
import akkord.protocol.domain.Refusal;
import akkord.protocol.door.kafka.connection.Call;
import akkord.protocol.door.kafka.connection.RequestHandler;
import akkord.protocol.door.kafka.handler.Failures;
import akkord.protocol.door.kafka.handler.MetadataWait;
import java.util.List;
import org.apache.kafka.common.message.AlterConfigsRequestData;
import org.apache.kafka.common.message.AlterConfigsRequestData.AlterConfigsResource;
import org.apache.kafka.common.message.AlterConfigsRequestData.AlterableConfig;
import org.apache.kafka.common.message.AlterConfigsResponseData;
import org.apache.kafka.common.message.AlterConfigsResponseData.AlterConfigsResourceResponse;

/** Replaces all settings of topics and nodes; the older, coarser way. */
final class AlterConfigsHandler implements RequestHandler<AlterConfigsRequestData> {

    private final SettingContext context;
    private final MetadataWait shown;

    AlterConfigsHandler(SettingContext context, MetadataWait shown) {
        this.context = context;
        this.shown = shown;
    }

    @Override
    public void handle(Call call, AlterConfigsRequestData request) {
        ConfigChanges changes = new ConfigChanges(context, shown, call.clientId());
        for (AlterConfigsResource resource : request.resources())
            changes.add(resource.resourceType(), resource.resourceName(), true, () -> ops(resource));
        changes.apply(request.validateOnly()).whenComplete((outcomes, fault) -> {
            if (fault == null) call.answer(answer(request, outcomes));
            else call.fail(Failures.exception(fault));
        });
    }

    private static List<ConfigOp> ops(AlterConfigsResource resource) {
        ConfigOps ops = new ConfigOps();
        for (AlterableConfig config : resource.configs()) ops.add(config.name(), ConfigOp.Kind.SET, config.value());
        return ops.all();
    }

    private static AlterConfigsResponseData answer(AlterConfigsRequestData request, List<Refusal> outcomes) {
        AlterConfigsResponseData response = new AlterConfigsResponseData();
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
