package akkord.protocol.security;

/** Says what callers may do. A node has one, which all of its doors ask. */
@FunctionalInterface
public interface Authorizer {
    /** Of a node without {@code authorizer.class.name}: everybody may do everything. */
    Authorizer NONE = (caller, request) -> Rights.ALL;

    /** @param request the request kind or method, for the audit line */
    Rights rights(Caller caller, String request);

    default boolean isEnabled() {
        return this != NONE;
    }
}
