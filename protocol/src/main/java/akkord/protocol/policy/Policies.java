package akkord.protocol.policy;

import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * All policies of a cluster. Immutable, and the same object until a policy changes.
 *
 * @param byHost each list by descending priority, and then by name
 */
public record Policies(Map<String, List<HostPolicy>> byHost) {
    public static final Policies NONE = new Policies(Map.of());

    /** The estimated size of one virtual host's policies, so that a list of them fits one response. */
    public static final long HOST_BYTES_MAX = 2 << 20;

    private static final Comparator<HostPolicy> ORDER = Comparator.comparingInt(HostPolicy::priority)
            .reversed()
            .thenComparing(HostPolicy::name)
            .thenComparing(HostPolicy::operator);

    /** The policy and the operator policy of one queue or exchange. */
    public record Match(Optional<HostPolicy> policy, Optional<HostPolicy> operatorPolicy) {
        /** Merges both definitions. Of two numbers the lower one counts, and of two texts the operator's. */
        public Map<String, Object> definition() {
            Map<String, Object> merged = operatorPolicy.map(HostPolicy::values).orElseGet(TreeMap::new);
            policy.ifPresent(
                    own -> own.values().forEach((key, value) -> merged.merge(key, value, PolicyKey::stricter)));
            return merged;
        }
    }

    public List<HostPolicy> of(String host) {
        return byHost.getOrDefault(host, List.of());
    }

    public List<HostPolicy> all() {
        return byHost.values().stream().flatMap(List::stream).toList();
    }

    public Optional<HostPolicy> find(String host, String name, boolean operator) {
        return of(host).stream()
                .filter(policy -> policy.operator() == operator && policy.name().equals(name))
                .findFirst();
    }

    /** Finds the matching policy and operator policy of the highest priority. The default exchange has none. */
    public Match match(String host, Target target, String name) {
        return match(host, target, name, author -> false);
    }

    /** @param isClosedTo whether the policies of this {@link HostPolicy#author} do not apply */
    public Match match(String host, Target target, String name, Predicate<String> isClosedTo) {
        return new Match(first(host, target, name, false, isClosedTo), first(host, target, name, true, isClosedTo));
    }

    private Optional<HostPolicy> first(
            String host, Target target, String name, boolean operator, Predicate<String> isClosedTo) {
        for (HostPolicy policy : of(host))
            if (policy.operator() == operator
                    && !name.isEmpty()
                    && policy.appliesTo(target, name)
                    && (policy.author() == null || !isClosedTo.test(policy.author()))) return Optional.of(policy);
        return Optional.empty();
    }

    /** Compares in constant time, for callers that cache their matches. Equal policies may count as different. */
    @SuppressWarnings("ReferenceEquality")
    public boolean isSameAs(Policies other) {
        return this == other;
    }

    public Policies with(List<HostPolicy> changes) {
        if (changes.isEmpty()) return this;
        Map<String, List<HostPolicy>> next = new HashMap<>(byHost);
        changes.stream().collect(Collectors.groupingBy(HostPolicy::host)).forEach((host, changed) -> {
            Map<HostPolicy, HostPolicy> latest = new LinkedHashMap<>();
            Stream.concat(of(host).stream(), changed.stream()).forEach(policy -> latest.put(policy.deletion(), policy));
            next.put(
                    host,
                    latest.values().stream()
                            .filter(policy -> !policy.definition().isEmpty())
                            .sorted(ORDER)
                            .toList());
        });
        next.values().removeIf(List::isEmpty);
        return new Policies(Map.copyOf(next));
    }

    public static long estimatedBytes(List<HostPolicy> policies) {
        return policies.stream().mapToLong(HostPolicy::estimatedBytes).sum();
    }
}
