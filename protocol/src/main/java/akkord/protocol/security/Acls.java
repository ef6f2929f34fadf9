package akkord.protocol.security;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** All ACLs of a cluster, immutable. Finding those of a resource takes one lookup for each length that prefixes have. */
public final class Acls {
    public static final Acls NONE = new Acls(Map.of());

    /** By pattern and principal: a topic with thousands of readers costs each of them no more than one with a single reader. */
    private final Map<ResourcePattern, Map<String, List<Acl>>> byPattern;

    private final int[] prefixLengths;

    private Acls(Map<ResourcePattern, Map<String, List<Acl>>> byPattern) {
        this.byPattern = byPattern;
        this.prefixLengths = byPattern.keySet().stream()
                .filter(ResourcePattern::prefixed)
                .mapToInt(pattern -> pattern.name().length())
                .distinct()
                .sorted()
                .toArray();
    }

    public Stream<Acl> stream() {
        return flat(byPattern.values());
    }

    public boolean contains(Acl acl) {
        return of(acl.pattern(), acl.principal()).contains(acl);
    }

    /** With just that pattern and just that principal. */
    public List<Acl> of(ResourcePattern pattern, String principal) {
        return byPattern.getOrDefault(pattern, Map.of()).getOrDefault(principal, List.of());
    }

    /** The patterns that have an ACL. */
    public Set<ResourcePattern> patterns() {
        return Collections.unmodifiableSet(byPattern.keySet());
    }

    /** Those of {@link #patterns()} that cover the resource. */
    public List<ResourcePattern> patternsOf(Resource resource) {
        String name = resource.name();
        List<ResourcePattern> found = new ArrayList<>(2);
        addIfUsed(ResourcePattern.literal(resource.type(), name), found);
        addIfUsed(ResourcePattern.literal(resource.type(), ResourcePattern.WILDCARD), found);
        for (int length : prefixLengths) {
            if (length > name.length()) break;
            addIfUsed(ResourcePattern.prefix(resource.type(), name.substring(0, length)), found);
        }
        return found;
    }

    private void addIfUsed(ResourcePattern pattern, List<ResourcePattern> found) {
        if (byPattern.containsKey(pattern)) found.add(pattern);
    }

    public List<Acl> matching(AclFilter filter) {
        ResourceType type = filter.type();
        String name = filter.name();
        Stream<Acl> candidates = type == null || name == null
                ? stream()
                : flat(patternsOf(new Resource(type, name)).stream()
                        .distinct()
                        .map(byPattern::get)
                        .toList());
        return candidates.filter(filter::matches).toList();
    }

    public Acls with(Collection<Acl> added, Collection<Acl> removed) {
        if (added.isEmpty() && removed.isEmpty()) return this;
        Map<ResourcePattern, Set<Acl>> changed = new HashMap<>();
        for (Acl acl : removed)
            changed.computeIfAbsent(acl.pattern(), this::copyOf).remove(acl);
        for (Acl acl : added)
            changed.computeIfAbsent(acl.pattern(), this::copyOf).add(acl);
        Map<ResourcePattern, Map<String, List<Acl>>> next = new HashMap<>(byPattern);
        changed.forEach((pattern, acls) -> {
            if (acls.isEmpty()) next.remove(pattern);
            else
                next.put(
                        pattern,
                        Map.copyOf(acls.stream()
                                .collect(Collectors.groupingBy(Acl::principal, Collectors.toUnmodifiableList()))));
        });
        return new Acls(next);
    }

    private Set<Acl> copyOf(ResourcePattern pattern) {
        return flat(List.of(byPattern.getOrDefault(pattern, Map.of())))
                .collect(Collectors.toCollection(LinkedHashSet::new));
    }

    private static Stream<Acl> flat(Collection<Map<String, List<Acl>>> patterns) {
        return patterns.stream()
                .flatMap(byPrincipal -> byPrincipal.values().stream())
                .flatMap(List::stream);
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof Acls acls && byPattern.equals(acls.byPattern);
    }

    @Override
    public int hashCode() {
        return byPattern.hashCode();
    }
}
