package akkord.protocol.security;

import static java.nio.charset.StandardCharsets.UTF_8;

import akkord.protocol.config.TopicName;
import akkord.protocol.policy.NameRegex;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The parts of a user that come from RabbitMQ's model. Tags and permissions add rights on queues, streams, exchanges and the cluster to those of
 * the ACLs, and none on plain topics or groups.
 *
 * @param permissions by virtual host
 */
public record Account(PasswordHash hash, List<String> tags, Map<String, Permission> permissions) {
    public static final Account EMPTY = new Account(PasswordHash.NONE, List.of(), Map.of());
    public static final String ADMINISTRATOR = "administrator";
    public static final String MONITORING = "monitoring";
    public static final String POLICYMAKER = "policymaker";

    /** Regular expressions for the names of queues and exchanges. An empty one matches nothing. */
    public record Permission(String configure, String write, String read) {
        boolean allows(Operation operation, String name) {
            return switch (operation) {
                case DESCRIBE -> true;
                case CREATE, DELETE, ALTER_CONFIGS -> finds(configure, name);
                case WRITE -> finds(write, name);
                case READ -> finds(read, name);
                default -> false;
            };
        }

        private static boolean finds(String regex, String name) {
            return !regex.isEmpty() && NameRegex.finds(regex, name);
        }
    }

    /** Returns the caller's account. A token shares a local user's name and ACLs by default, but as in RabbitMQ it never gets the account. */
    public static @Nullable Account of(Caller caller, Map<String, User> users) {
        User user = users.get(caller.name());
        return user == null || caller.groups().source().equals(UserGroups.TOKEN) ? null : user.account();
    }

    /** Returns whether a tag or a permission allows the operation. The caller checks that no ACL denies it. */
    public boolean grants(String principal, Operation operation, Resource resource) {
        Resource.InHost place = resource.inHost();
        boolean isCluster = resource.type() == ResourceType.CLUSTER;
        if (isCluster ? operation != Operation.DESCRIBE && operation != Operation.ALTER : place == null) return false;
        if (tags.contains(ADMINISTRATOR) || (operation == Operation.DESCRIBE && tags.contains(MONITORING))) return true;
        if (place == null || resource.name().startsWith(TopicName.MQTT_SHARE_PREFIX)) return false;
        if (resource.owner() != null && !resource.owner().equals(principal)) return false;
        if (isCluster)
            return (operation == Operation.DESCRIBE || tags.contains(POLICYMAKER))
                    && permissions.containsKey(place.host());
        if (QueueOwners.isAnothers(place.name(), principal))
            return (operation == Operation.WRITE || operation == Operation.DESCRIBE) && permits(Operation.WRITE, place);
        return permits(operation, place);
    }

    /** Returns whether a tag or a permission may allow reading or writing some stream. False for all other operations. */
    public boolean grantsOnSomeStream(Operation operation) {
        if (operation != Operation.READ && operation != Operation.WRITE) return false;
        return tags.contains(ADMINISTRATOR)
                || permissions.values().stream()
                        .map(operation == Operation.READ ? Permission::read : Permission::write)
                        .anyMatch(regex -> !regex.isEmpty() && !regex.equals("^$"));
    }

    private boolean permits(Operation operation, Resource.InHost place) {

        Permission permission = permissions.get(place.host());
        return permission != null && permission.allows(operation, place.name());
    }

    /** An upper estimate of the serialized size. */
    public long estimatedBytes() {
        return 200 + (tags.toString() + permissions).getBytes(UTF_8).length;
    }
}
