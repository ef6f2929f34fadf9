package akkord.sharding.settings;

import akkord.protocol.config.BrokerConfigSchema;
import akkord.protocol.config.ConfigType;
import com.typesafe.config.ConfigException;
import java.util.Set;

/** Keeps passwords and keys out of messages about settings, because standard error often ends up in a shared log. */
final class Secrets {

    private static final Set<String> OWN = Set.of(
            "akkord.cluster.secret",
            "akkord.store.secret-access-key",
            "akkord.security.first-user.password",
            "akkord.authentication.oidc.client-secret",
            "akkord.authentication.oidc.device-client-secret",
            "akkord.authentication.ldap.bind-password",
            "akkord.authentication.http.secret");

    private Secrets() {}

    /**
     * Whether a setting is a secret.
     *
     * @param path a path in the block {@code akkord}, or a Kafka name with or without {@code broker.}
     */
    static boolean isSecret(String path) {
        String name = path.replace("\"", "").replaceFirst("^" + BrokerBlock.NAME + "\\.", "");
        return OWN.contains(name)
                || BrokerConfigSchema.key(name)
                        .filter(key -> key.type() == ConfigType.PASSWORD)
                        .isPresent();
    }

    /** Whether it is a secret, or a block with one. */
    static boolean containsSecret(String path) {
        return OWN.stream().anyMatch(secret -> (secret + ".").startsWith(path + "."));
    }

    /**
     * Keeps only the location of a parse error, because the library's message quotes the input, which may be a secret.
     */
    static SettingsException redacted(String what, ConfigException failure) {
        if (failure instanceof ConfigException.IO) return new SettingsException(what + ": " + failure.getMessage());
        String place = failure.origin() == null ? "" : failure.origin().description() + ": ";
        return new SettingsException(what + ": " + place + advice(failure));
    }

    private static String advice(ConfigException failure) {
        if (failure instanceof ConfigException.UnresolvedSubstitution)
            return "what stands in ${...} is neither another setting nor a variable of the environment";
        if (failure instanceof ConfigException.BadPath) return "this is no name of a setting: write NAME=VALUE";
        return "expected NAME = VALUE here or just before, and all quotes and brackets closed;"
                + " a value with signs such as : , @ $ [ needs plain double quotes, and in them \\\" and \\\\";
    }
}
