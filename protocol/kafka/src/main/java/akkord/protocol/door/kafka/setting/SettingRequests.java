package akkord.protocol.door.kafka.setting;

import static akkord.protocol.door.kafka.connection.RequestRow.Where.EVENT_LOOP;

import akkord.protocol.door.kafka.connection.RequestRow;
import akkord.protocol.door.kafka.handler.MetadataWait;
import java.util.List;
import org.apache.kafka.common.protocol.ApiKeys;

/** The rows of the request table for settings. */
public final class SettingRequests {

    private SettingRequests() {}

    public static List<RequestRow> rows(SettingContext context, MetadataWait changes) {
        return List.of(
                new RequestRow(ApiKeys.DESCRIBE_CONFIGS, 1, 4, EVENT_LOOP, new DescribeConfigsHandler(context)),
                new RequestRow(ApiKeys.ALTER_CONFIGS, 0, 2, EVENT_LOOP, new AlterConfigsHandler(context, changes)),
                new RequestRow(
                        ApiKeys.INCREMENTAL_ALTER_CONFIGS,
                        0,
                        1,
                        EVENT_LOOP,
                        new IncrementalAlterConfigsHandler(context, changes)),
                new RequestRow(
                        ApiKeys.LIST_CONFIG_RESOURCES, 0, 1, EVENT_LOOP, new ListConfigResourcesHandler(context)));
    }
}
