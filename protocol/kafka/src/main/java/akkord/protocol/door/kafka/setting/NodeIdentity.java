package akkord.protocol.door.kafka.setting;

import akkord.protocol.config.ConfigType;
import akkord.protocol.config.DeclaredListeners;
import akkord.protocol.domain.ListenerAddress;
import akkord.protocol.door.kafka.setting.ConfigValues.Given;
import akkord.protocol.metadata.NodeImage;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/**
 * Reports a node's id, folders, roles and addresses as read-only broker settings, where Kafka's tools look for them.
 * Akkord configures them by other means.
 */
final class NodeIdentity {

    private NodeIdentity() {}

    static List<ConfigValues> describe(SettingContext context) {
        List<ConfigValues> values = new ArrayList<>();
        String id = Integer.toString(context.nodeId());
        values.add(value("node.id", ConfigType.INT, id, "The node's number (--node-id)."));
        values.add(value("broker.id", ConfigType.INT, id, "The same under its older name."));
        String folders = context.logFolders().all().stream()
                .map(folder -> folder.path().toAbsolutePath().toString())
                .collect(Collectors.joining(","));
        values.add(value("log.dirs", ConfigType.LIST, folders, "Where the logs are, in the data folders (--data)."));
        values.add(value("log.dir", ConfigType.LIST, folders, "The same under its older name."));
        String roles = context.hasControllerRole() ? "broker,controller" : "broker";
        values.add(value("process.roles", ConfigType.LIST, roles, "Every node is a broker (akkord.cluster.roles)."));
        NodeImage self = context.metadata().image().nodes().get(context.nodeId());
        if (self == null) return values;
        String address = new DeclaredListeners(context.settings()::text)
                .names().stream()
                        .flatMap(name -> self.listener(name).stream())
                        .map(ListenerAddress::toString)
                        .collect(Collectors.joining(","));
        String bound = context.boundListeners().isEmpty()
                ? address
                : context.boundListeners().stream()
                        .map(ListenerAddress::toString)
                        .collect(Collectors.joining(","));
        values.add(value("listeners", ConfigType.LIST, bound, "Where the node listens."));
        values.add(value("advertised.listeners", ConfigType.LIST, address, "Where clients reach the node."));
        return values;
    }

    private static ConfigValues value(String name, ConfigType type, String value, String documentation) {
        return ConfigValues.plain(name, type, new Given(name, value, ConfigSource.STATIC_NODE), true, documentation);
    }
}
