package akkord.actors.controller;

import akkord.protocol.domain.ErrorCode;
import akkord.protocol.domain.RefusedException;
import akkord.protocol.security.Account;
import akkord.protocol.security.AccountChange;
import akkord.protocol.security.Acl;
import akkord.protocol.security.BuiltInRoles;
import akkord.protocol.security.Caller;
import akkord.protocol.security.ClientQuota;
import akkord.protocol.security.Hosts;
import akkord.protocol.security.Membership;
import akkord.protocol.security.PasswordHash;
import akkord.protocol.security.Principals;
import akkord.protocol.security.QuotaChange;
import akkord.protocol.security.QuotaEntity;
import akkord.protocol.security.QuotaKind;
import akkord.protocol.security.Resource;
import akkord.protocol.security.ResourcePattern;
import akkord.protocol.security.ResourceType;
import akkord.protocol.security.ScramCredential;
import akkord.protocol.security.ScramMechanism;
import akkord.protocol.security.SecurityChange;
import akkord.protocol.security.SecurityImage;
import akkord.protocol.security.User;
import akkord.protocol.security.UserChange;
import java.net.InetAddress;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Validates users, ACLs and quotas. Each method throws {@link RefusedException} with Kafka's error code. */
final class SecurityRules {
    private SecurityRules() {}

    static User changed(@Nullable User before, UserChange change) {
        if (change.name().isEmpty())
            throw new RefusedException(ErrorCode.UNACCEPTABLE_CREDENTIAL, "a user's name must not be empty");
        if (change.removesRights()) {
            if (before == null)
                throw new RefusedException(ErrorCode.RESOURCE_NOT_FOUND, "there is no user \"" + change.name() + "\"");
            return new User(change.name(), List.of());
        }
        long mechanisms = Stream.concat(
                        change.remove().stream(), change.set().stream().map(ScramCredential::mechanism))
                .distinct()
                .count();
        if (mechanisms < change.remove().size() + (long) change.set().size())
            throw new RefusedException(
                    ErrorCode.DUPLICATE_RESOURCE, "a credential cannot be changed twice in one request");
        Map<ScramMechanism, ScramCredential> credentials = new EnumMap<>(ScramMechanism.class);
        AccountChange ofAccount = change.account();
        boolean setsHash = ofAccount != null && ofAccount.hash() != null;
        if (before == null
                && ofAccount != null
                && !setsHash
                && ofAccount.tags() == null
                && change.set().isEmpty())
            throw new RefusedException(ErrorCode.RESOURCE_NOT_FOUND, "there is no user \"" + change.name() + "\"");
        if (before != null && !setsHash)
            before.credentials().forEach(credential -> credentials.put(credential.mechanism(), credential));
        for (ScramMechanism mechanism : change.remove())
            if (credentials.remove(mechanism) == null)
                throw new RefusedException(
                        ErrorCode.RESOURCE_NOT_FOUND,
                        "user " + change.name() + " has no credential for " + mechanism.saslName());
        for (ScramCredential credential : change.set()) {
            check(credential);
            credentials.put(credential.mechanism(), credential);
        }
        Account account = before == null || credentials.isEmpty() ? null : before.account();
        if (ofAccount != null) account = ofAccount.applyTo(before == null ? Account.EMPTY : before.accountOrEmpty());
        if (account != null && !credentials.isEmpty())
            account = new Account(PasswordHash.NONE, account.tags(), account.permissions());
        return new User(change.name(), List.copyOf(credentials.values()), account);
    }

    static void checkNewUser(String name) {
        Principals.problemOfUser(name).ifPresent(why -> {
            throw new RefusedException(
                    ErrorCode.UNACCEPTABLE_CREDENTIAL, "a user cannot be named \"" + name + "\": " + why);
        });
    }

    /** Returns the change that removes a user's ACLs, memberships and quotas. Denials come last, so that a part of it grants nothing. */
    static SecurityChange removalOfRights(SecurityImage image, String name) {
        String principal = Caller.USER_PREFIX + name;
        if (Principals.isShared(principal)) return SecurityChange.NONE;
        List<Acl> acls = image.acls().patterns(principal).stream()
                .flatMap(pattern -> image.acls().of(pattern, principal).stream())
                .sorted(Comparator.comparing(Acl::permission)
                        .thenComparing(acl -> acl.pattern().type() == ResourceType.MEMBERSHIP))
                .toList();
        List<ClientQuota> quotas = image.quotas().keySet().stream()
                .filter(entity -> new QuotaEntity.Name(name).equals(entity.user()))
                .map(entity -> new ClientQuota(entity, Map.of()))
                .toList();
        return new SecurityChange(List.of(), List.of(), acls, quotas);
    }

    static void check(ScramCredential credential) {
        int iterations = credential.iterations();
        if (iterations < ScramMechanism.ITERATIONS_MIN || iterations > ScramMechanism.ITERATIONS_MAX)
            throw new RefusedException(
                    ErrorCode.UNACCEPTABLE_CREDENTIAL,
                    "iterations are " + iterations + ", expected " + ScramMechanism.ITERATIONS_MIN + " to "
                            + ScramMechanism.ITERATIONS_MAX);
        if (credential.salt().length == 0)
            throw new RefusedException(ErrorCode.UNACCEPTABLE_CREDENTIAL, "the salt must not be empty");
    }

    static void check(Acl acl) {
        ResourcePattern pattern = acl.pattern();
        if (pattern.name().isEmpty()) throw invalid("an ACL's resource needs a name; * stands for all");
        if (pattern.type() == ResourceType.CLUSTER && !pattern.name().equals(Resource.CLUSTER.name()))
            throw invalid("the cluster is called " + Resource.CLUSTER.name() + " in ACLs");
        if (acl.principal().indexOf(':') < 0)
            throw invalid("the principal is \"" + acl.principal() + "\", expected type and name, as in User:alice");
        if (pattern.type() == ResourceType.MEMBERSHIP) checkMembership(acl);
        if (BuiltInRoles.includes(acl.principal()))
            throw invalid(acl.principal() + " is built in, and its ACLs are fixed: use a role of another name");
        if (acl.host().isEmpty() || (acl.host().contains("/") && !Hosts.isNetwork(acl.host())))
            throw invalid(
                    "the host is \"" + acl.host() + "\", expected *, an IP address or a network such as 10.0.0.0/8");
    }

    /** Refuses an ACL that would have no effect, because no caller can have its principal or host. */
    static void checkCanMatch(Acl acl) {
        Principals.problem(acl.principal())
                .or(() -> acl.pattern().type() == ResourceType.MEMBERSHIP
                        ? Principals.problem(acl.pattern().name())
                        : Optional.empty())
                .ifPresent(why -> {
                    throw invalid(why);
                });
        if (!acl.host().equals(Acl.ANY_HOST) && !Hosts.isNetwork(acl.host()) && Hosts.address(acl.host()) == null)
            throw invalid("the host \"" + acl.host()
                    + "\" can match nobody: write *, an IP address or a network such as 10.0.0.0/8");
    }

    static void checkCanMatch(QuotaEntity entity) {
        String user = entity.user() == null ? null : entity.user().text();
        if (user != null)
            Principals.problem(Caller.USER_PREFIX + user).ifPresent(why -> {
                throw invalid(why);
            });
    }

    private static void checkMembership(Acl acl) {
        Membership membership = Membership.storedAs(acl);
        if (!membership.toAcl().equals(acl)) throw invalid("a membership has no host, operation, prefix or denial");
        membership.problem().ifPresent(problem -> {
            throw invalid(problem);
        });
    }

    /** Validates the entity, and normalizes its IP address to the form by which connections are looked up. */
    static QuotaEntity checked(QuotaEntity entity) {
        QuotaEntity.Name ip = entity.ip();
        if ((ip == null) == (entity.user() == null && entity.clientId() == null))
            throw invalid("a quota is for a user, a client-id or both, or else for an ip");
        if (ip == null || ip.text() == null) return entity;
        InetAddress address = Hosts.address(ip.text());
        if (address == null) throw invalid("\"" + ip + "\" is not an IP address");
        return new QuotaEntity(null, null, new QuotaEntity.Name(address.getHostAddress()));
    }

    static ClientQuota changed(ClientQuota before, QuotaChange change) {
        Map<QuotaKind, Double> limits = new HashMap<>(before.limits());
        change.remove().forEach(limits::remove);
        change.set().forEach((kind, limit) -> {
            if (change.remove().contains(kind)) throw invalid(kind.key() + " is both set and removed");
            check(before.entity(), kind, limit);
            limits.put(kind, limit);
        });
        return new ClientQuota(before.entity(), Map.copyOf(limits));
    }

    private static void check(QuotaEntity entity, QuotaKind kind, double limit) {
        boolean ofAddresses = kind == QuotaKind.CONNECTION_CREATION_RATE;
        if (ofAddresses != (entity.ip() != null))
            throw invalid(kind.key() + " is a quota for " + (ofAddresses ? "an ip" : "a user or client-id"));
        double most = ofAddresses ? Integer.MAX_VALUE : (double) Long.MAX_VALUE;
        if (!(limit > 0 && limit <= most))
            throw invalid(kind.key() + " is " + limit + ", expected more than 0 and at most " + (long) most);
        boolean fractional = kind == QuotaKind.REQUEST_PERCENTAGE || kind == QuotaKind.CONTROLLER_MUTATION_RATE;
        if (!fractional && limit != Math.rint(limit))
            throw invalid(kind.key() + " is " + limit + ", expected a whole number");
    }

    private static RefusedException invalid(String why) {
        return new RefusedException(ErrorCode.INVALID_REQUEST, why);
    }
}
