package akkord.protocol.services.access;

import akkord.protocol.security.authentication.AuthenticationException;

/** The secret that a client sends to log in. A certificate is not one of these: it belongs to the TLS session. */
public sealed interface Credentials {

    /** The client sent no secret. */
    Credentials NONE = new None();

    record None() implements Credentials {}

    record Password(String user, String password) implements Credentials {
        @Override
        public String toString() {
            return "the password of " + AuthenticationException.quoted(user);
        }
    }

    /** A JSON Web Token. */
    record Token(String token) implements Credentials {
        @Override
        public String toString() {
            return "a token";
        }
    }
}
