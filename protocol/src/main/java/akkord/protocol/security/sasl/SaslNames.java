package akkord.protocol.security.sasl;

import akkord.protocol.security.authentication.AuthenticationException;
import org.jspecify.annotations.Nullable;

/** Names of users inside the messages of SASL. */
final class SaslNames {

    private SaslNames() {}

    /** RFC 5801, section 4. Empty for null. */
    static String unescaped(@Nullable String name) {
        return name == null ? "" : name.replace("=2C", ",").replace("=3D", "=");
    }

    /** Rejects an attempt to act as another user. */
    static void checkSame(String authorizationId, String user) {
        if (!authorizationId.isEmpty() && !authorizationId.equals(user))
            throw new AuthenticationException("the authorization id must be empty or the user's own name");
    }
}
