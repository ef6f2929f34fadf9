package akkord.protocol.security;

/** Gives each caller its rights. A node has one, which all its doors use. */
@FunctionalInterface
public interface Authorizer {
    /** For a node without {@code authorizer.class.name}: allows everything. */
    Authorizer NONE = (caller, request) -> Rights.ALL;

    /** @param request the request kind or method, for the audit line */
    Rights rights(Caller caller, String request);

    default boolean isEnabled() {
        return this != NONE;
    }
}
