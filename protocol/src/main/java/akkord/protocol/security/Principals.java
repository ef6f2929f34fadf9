package akkord.protocol.security;

import com.google.common.base.CharMatcher;
import com.google.common.collect.ImmutableSet;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Pattern;

/**
 * All names under which rules apply to one caller: its user, {@code User:*}, its groups and its roles.
 *
 * @param groupsUnknown see {@link UserGroups#unknown}
 */
public record Principals(Set<String> names, boolean groupsUnknown) {
    public static final String GROUP_PREFIX = "Group:";
    public static final String ROLE_PREFIX = "Role:";

    private static final Pattern TYPE = Pattern.compile("(?i)(user|group|role):");
    private static final String BYTE_ORDER_MARK = "\uFEFF";

    static Principals of(String user, UserGroups groups, Acls acls) {
        if (groups.names().isEmpty() && !acls.hasMemberships(user))
            return new Principals(ImmutableSet.of(user, Acl.EVERYBODY), groups.unknown());
        List<String> found = new ArrayList<>(List.of(user, Acl.EVERYBODY));
        for (String group : groups.names()) found.add(GROUP_PREFIX + group);
        // Ends after two levels: groups hold only users, and roles are members of nothing.
        for (int next = 0; next < found.size(); next++) found.addAll(acls.membershipsOf(found.get(next)));
        return new Principals(ImmutableSet.copyOf(found), groups.unknown());
    }

    public static boolean isValid(String principal) {
        return problem(principal).isEmpty();
    }

    /** Says why the principal can match no caller. A name may contain a colon, as those from directories and tokens do. */
    public static Optional<String> problem(String principal) {
        String name = principal.substring(principal.indexOf(':') + 1);
        String quoted = "the principal \"" + principal + "\" can match nobody: ";
        // The commands put "User:" before a name without a known type, so user:alice arrives as User:user:alice.
        boolean isUser =
                principal.startsWith(Caller.USER_PREFIX) && !TYPE.matcher(name).lookingAt();
        if (!isUser && !isGroupOrRole(principal))
            return Optional.of(quoted + "write User:NAME, Group:NAME or Role:NAME, with a capital letter");
        if (isGroupOrRole(principal) && name.equals("*")) return Optional.of(quoted + "only User:* stands for all");
        return problemOfName(name).map(why -> quoted + why);
    }

    /** Says why a user of this name could not log in with a password at every port. */
    public static Optional<String> problemOfUser(String name) {
        if (name.contains(":")) return Optional.of("a name must not contain a colon, which ends it in HTTP's logins");
        if (isShared(Caller.USER_PREFIX + name)) return Optional.of("in ACLs this name stands for other clients");
        return problemOfName(name);
    }

    /** Says why no login yields a user, group or role of this name. */
    public static Optional<String> problemOfName(String name) {
        if (name.isEmpty()) return Optional.of("a name must not be empty");
        if (!CharMatcher.whitespace().trimFrom(name).equals(name))
            return Optional.of("a name must not begin or end with white space");
        if (name.chars().anyMatch(Character::isISOControl) || name.contains(BYTE_ORDER_MARK))
            return Optional.of("a name must not contain control characters");
        return Optional.empty();
    }

    /** Whether the principal stands for all users, or for all clients without a login. */
    public static boolean isShared(String principal) {
        return principal.equals(Acl.EVERYBODY) || principal.equals(Caller.ANONYMOUS);
    }

    public static boolean isGroupOrRole(String principal) {
        return principal.startsWith(GROUP_PREFIX) || principal.startsWith(ROLE_PREFIX);
    }

    /** Returns the rules that apply to the caller. If its groups are unknown, these include the denials of every group and role. */
    public <R> List<R> select(Map<String, List<R>> byPrincipal, Predicate<R> isDenial) {
        List<R> selected = new ArrayList<>();
        if (!groupsUnknown && names.size() <= byPrincipal.size()) {
            for (String name : names) {
                List<R> rules = byPrincipal.get(name);
                if (rules != null) selected.addAll(rules);
            }
            return selected;
        }
        byPrincipal.forEach((principal, rules) -> {
            if (names.contains(principal)) selected.addAll(rules);
            else if (groupsUnknown && isGroupOrRole(principal))
                rules.stream().filter(isDenial).forEach(selected::add);
        });
        return selected;
    }
}
