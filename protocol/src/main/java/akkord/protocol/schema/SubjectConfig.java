package akkord.protocol.schema;

import org.jspecify.annotations.Nullable;

/**
 * The settings that one subject, or the whole registry, has of its own. A null field is inherited.
 *
 * @param subject {@link #REGISTRY} for the whole registry
 */
public record SubjectConfig(
        String subject,
        @Nullable CompatibilityLevel compatibility,
        @Nullable Boolean normalize,
        @Nullable RegistryMode mode) {

    public static final String REGISTRY = "";

    public static SubjectConfig none(String subject) {
        return new SubjectConfig(subject, null, null, null);
    }

    /** These settings, with those of {@code defaults} for the null fields. */
    public SubjectConfig over(SubjectConfig defaults) {
        return new SubjectConfig(
                subject,
                compatibility != null ? compatibility : defaults.compatibility,
                normalize != null ? normalize : defaults.normalize,
                mode != null ? mode : defaults.mode);
    }
}
