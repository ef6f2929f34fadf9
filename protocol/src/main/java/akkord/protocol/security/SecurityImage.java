package akkord.protocol.security;

import akkord.protocol.policy.Policies;
import com.fasterxml.jackson.annotation.JsonAutoDetect;
import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonValue;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The users, ACLs, quotas and policies of a cluster at one moment; immutable. It is sent and stored as the change that leads to it from
 * nothing. A part that a change does not touch stays the same object.
 */
@JsonAutoDetect(fieldVisibility = JsonAutoDetect.Visibility.NONE)
public final class SecurityImage {
    public static final SecurityImage EMPTY = new SecurityImage(Map.of(), Acls.NONE, Map.of(), Policies.NONE);

    private final Map<String, User> users;
    private final Acls acls;
    private final Map<QuotaEntity, ClientQuota> quotas;
    private final Policies policies;

    private SecurityImage(Map<String, User> users, Acls acls, Map<QuotaEntity, ClientQuota> quotas, Policies policies) {
        this.policies = policies;
        this.users = users;
        this.acls = acls;
        this.quotas = quotas;
    }

    @JsonCreator(mode = JsonCreator.Mode.DELEGATING)
    public static SecurityImage of(SecurityChange whole) {
        return EMPTY.with(whole);
    }

    @JsonValue
    public SecurityChange whole() {
        return new SecurityChange(
                List.copyOf(users.values()),
                acls.stream().toList(),
                List.of(),
                List.copyOf(quotas.values()),
                policies.all());
    }

    /** Of {@link #whole()}, without going through the ACLs. */
    public long estimatedBytes() {
        return acls.estimatedBytes()
                + Policies.estimatedBytes(policies.all())
                + users.values().stream().mapToLong(User::estimatedBytes).sum()
                + quotas.values().stream()
                        .mapToLong(ClientQuota::estimatedBytes)
                        .sum();
    }

    /** By name. */
    public Map<String, User> users() {
        return users;
    }

    public Policies policies() {
        return policies;
    }

    public Acls acls() {
        return acls;
    }

    public Map<QuotaEntity, ClientQuota> quotas() {
        return quotas;
    }

    /** Whether the cluster keeps a password, or an imported hash of one, with which this user can log in. */
    public boolean hasPassword(String name) {
        User user = users.get(name);
        return user != null
                && (!user.credentials().isEmpty()
                        || !user.accountOrEmpty().hash().base64().isEmpty());
    }

    public Optional<ScramCredential> credential(String user, ScramMechanism mechanism) {
        return Optional.ofNullable(users.get(user)).flatMap(found -> found.credential(mechanism));
    }

    public SecurityImage with(SecurityChange change) {
        if (change.equals(SecurityChange.NONE)) return this;
        return new SecurityImage(
                changed(
                        users,
                        change.users(),
                        User::name,
                        user -> user.credentials().isEmpty() && user.account() == null),
                acls.with(change.addedAcls(), change.removedAcls()),
                changed(quotas, change.quotas(), ClientQuota::entity, quota -> quota.limits()
                        .isEmpty()),
                policies.with(change.policies()));
    }

    private static <K, V> Map<K, V> changed(
            Map<K, V> present, List<V> changes, Function<V, K> key, Predicate<V> removed) {
        if (changes.isEmpty()) return present;
        Map<K, V> next = new HashMap<>(present);
        for (V value : changes) {
            if (removed.test(value)) next.remove(key.apply(value));
            else next.put(key.apply(value), value);
        }
        return Collections.unmodifiableMap(next);
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof SecurityImage that
                && users.equals(that.users)
                && acls.equals(that.acls)
                && policies.equals(that.policies)
                && quotas.equals(that.quotas);
    }

    @Override
    public int hashCode() {
        return Objects.hash(users, acls, quotas);
    }

    @Override
    public String toString() {
        return users.size() + " users, " + acls.stream().count() + " ACLs, " + quotas.size() + " quotas";
    }
}
