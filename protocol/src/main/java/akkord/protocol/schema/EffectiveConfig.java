package akkord.protocol.schema;

/** The settings that apply to a subject: its own, else the registry's, else the defaults. */
public record EffectiveConfig(CompatibilityLevel compatibility, boolean normalize, RegistryMode mode) {}
