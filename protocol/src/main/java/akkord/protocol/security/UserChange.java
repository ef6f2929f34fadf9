package akkord.protocol.security;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Sets and removes credentials of one user, all or none of them. A change that leaves no credential removes the user, unless it changes the account.
 *
 * @param removesRights whether a user that this change removes also loses its ACLs, memberships and quotas
 */
public record UserChange(
        String name,
        List<ScramCredential> set,
        List<ScramMechanism> remove,
        @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable AccountChange account,
        boolean removesRights) {

    public UserChange(String name, List<ScramCredential> set, List<ScramMechanism> remove) {
        this(name, set, remove, null);
    }

    public UserChange(
            String name, List<ScramCredential> set, List<ScramMechanism> remove, @Nullable AccountChange account) {
        this(name, set, remove, account, false);
    }

    /** Removes the user with all its rights. */
    public static UserChange removalOf(User user) {
        List<ScramMechanism> mechanisms =
                user.credentials().stream().map(ScramCredential::mechanism).toList();
        return new UserChange(user.name(), List.of(), mechanisms, null, true);
    }
}
