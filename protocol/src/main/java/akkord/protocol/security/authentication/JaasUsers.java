package akkord.protocol.security.authentication;

import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import javax.security.auth.login.AppConfigurationEntry;
import javax.security.auth.login.Configuration;
import org.apache.kafka.common.config.types.Password;
import org.apache.kafka.common.security.JaasContext;
import org.jspecify.annotations.Nullable;

/** The users of PLAIN as a Kafka broker is told them: options {@code user_NAME="password"} of a JAAS entry. */
public final class JaasUsers {

    private static final String OPTION = "user_";
    private static final String SECTION = "KafkaServer";

    private JaasUsers() {}

    /**
     * Passwords by user.
     *
     * @param setting {@code sasl.jaas.config}; without it, the JVM's JAAS file counts
     * @throws IllegalArgumentException it is ill-formed
     */
    public static Map<String, String> of(String listener, @Nullable String setting) {
        Map<String, String> users = new HashMap<>();
        for (AppConfigurationEntry entry : entries(listener, setting))
            entry.getOptions().forEach((option, value) -> {
                if (option.startsWith(OPTION)) users.put(option.substring(OPTION.length()), String.valueOf(value));
            });
        return users;
    }

    @SuppressWarnings("UnusedException") // the parsers quote what they stumble over, which may be a password
    private static List<AppConfigurationEntry> entries(String listener, @Nullable String setting) {
        try {
            if (setting != null)
                return JaasContext.loadClientContext(Map.of("sasl.jaas.config", new Password(setting)))
                        .configurationEntries();
            if (System.getProperty("java.security.auth.login.config") == null) return List.of();
            Configuration file = Configuration.getConfiguration();
            AppConfigurationEntry[] found =
                    file.getAppConfigurationEntry(listener.toLowerCase(Locale.ROOT) + "." + SECTION);
            if (found == null) found = file.getAppConfigurationEntry(SECTION);
            return found == null ? List.of() : List.of(found);
        } catch (RuntimeException illFormed) {
            throw new IllegalArgumentException(
                    (setting == null ? "the file of java.security.auth.login.config" : "sasl.jaas.config")
                            + " cannot be read; an entry is like: org.apache.kafka.common.security.plain.PlainLoginModule required"
                            + " user_NAME=\"PASSWORD\";");
        }
    }
}
