package akkord.sharding;

import akkord.sharding.settings.OptionalProtocol;
import akkord.sharding.settings.SettingOverride;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code --all-protocols}, and a flag for the port of each {@link OptionalProtocol}. */
final class ProtocolOptions {

    private static final String ALL = "--all-protocols";

    private final Map<OptionalProtocol, OptionSpec> ports = new EnumMap<>(OptionalProtocol.class);

    @Option(
            names = ALL,
            description = "Open the usual port of each optional protocol, unless its own flag says otherwise.")
    private boolean all;

    @Spec(Spec.Target.MIXEE)
    void addPortsTo(CommandSpec command) {
        for (OptionalProtocol protocol : OptionalProtocol.values()) {
            OptionSpec option = OptionSpec.builder(protocol.flag())
                    .type(String.class)
                    .paramLabel("PORT")
                    .description("The port for " + protocol + ", usually " + protocol.usualPort() + " (default: off).")
                    .build();
            command.addOption(option);
            ports.put(protocol, option);
        }
    }

    /** The settings that the given flags stand for. */
    List<SettingOverride> overrides() {
        List<SettingOverride> overrides = new ArrayList<>();
        if (all) overrides.add(new SettingOverride(OptionalProtocol.ALL_SETTING, "true", ALL));
        ports.forEach((protocol, option) -> {
            String port = option.getValue();
            if (port != null) overrides.add(new SettingOverride(protocol.setting(), port, protocol.flag()));
        });
        return overrides;
    }

    /** The flags for a further node on this machine, whose ports are {@code shift} higher. The node refuses a value that is no port. */
    List<String> flags(int shift) {
        List<String> flags = new ArrayList<>();
        ports.forEach((protocol, option) -> {
            String port = option.getValue();
            if (port == null && all) port = Integer.toString(protocol.usualPort());
            if (port == null) return;
            flags.add(protocol.flag());
            flags.add(port.matches("[1-9]\\d{0,4}") ? Integer.toString(Integer.parseInt(port) + shift) : port);
        });
        return flags;
    }
}
