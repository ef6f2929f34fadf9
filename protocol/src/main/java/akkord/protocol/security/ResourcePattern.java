package akkord.protocol.security;

/**
 * The resources that an ACL is about.
 *
 * @param name a whole name, {@code *} for all, or, if {@code prefixed}, what the names begin with
 */
public record ResourcePattern(ResourceType type, String name, boolean prefixed) {
    public static final String WILDCARD = "*";

    public static ResourcePattern literal(ResourceType type, String name) {
        return new ResourcePattern(type, name, false);
    }

    public static ResourcePattern prefix(ResourceType type, String prefix) {
        return new ResourcePattern(type, prefix, true);
    }

    public boolean covers(String resourceName) {
        return prefixed ? resourceName.startsWith(name) : name.equals(resourceName) || name.equals(WILDCARD);
    }
}
