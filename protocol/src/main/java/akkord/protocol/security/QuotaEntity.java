package akkord.protocol.security;

import com.fasterxml.jackson.annotation.JsonCreator;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The subject of a quota: a user, a client id, a client id of a user, or an address. Unused parts are null.
 *
 * @param ip in the form of {@link java.net.InetAddress#getHostAddress}
 */
public record QuotaEntity(
        @Nullable Name user,
        @Nullable Name clientId,
        @Nullable Name ip) {
    /** @param text null: the default, for each one that has no quota of its own */
    public record Name(@Nullable String text) {
        public static final Name DEFAULT = new Name(null);

        @JsonCreator(mode = JsonCreator.Mode.PROPERTIES)
        public Name {}

        @Override
        public String toString() {
            return text == null ? "<default>" : text;
        }
    }

    @Override
    public String toString() {
        List<String> parts = new ArrayList<>();
        if (user != null) parts.add("user " + user);
        if (clientId != null) parts.add("client-id " + clientId);
        if (ip != null) parts.add("ip " + ip);
        return String.join(", ", parts);
    }
}
