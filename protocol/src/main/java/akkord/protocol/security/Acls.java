package akkord.protocol.security;

import com.google.common.cache.CacheBuilder;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * All ACLs of a cluster, immutable. Finding those of a resource takes one lookup per distinct prefix length. Neither
 * lookups nor changes get slower with the number of other ACLs, since both run on shared threads.
 */
public final class Acls {
    public static final Acls NONE = new Acls(
            new Index<>(SharedMap.empty()),
            new Index<>(SharedMap.empty()),
            new Index<>(SharedMap.empty()),
            new TreeMap<>(),
            0);

    /** Limits the cache of callers to about 5 MB; a unit is one principal or one remembered pattern. */
    private static final int CACHED_WEIGHT_MAX = 60_000;

    private final Index<ResourcePattern, String> byPattern;
    private final Index<String, ResourcePattern> byPrincipal;

    /** The memberships, by member and then by group or role. */
    private final Index<String, String> byMember;

    /** Created at its first use. It needs no invalidation, because every change makes new {@code Acls}. */
    private volatile @Nullable Map<CallerKey, CallerAcls> callers;

    /** How many ACLs have a prefix of each length. */
    private final SortedMap<Integer, Integer> prefixLengths;

    private final long estimatedBytes;

    private record CallerKey(String user, UserGroups groups) {}

    private record Index<A, B>(SharedMap<A, SharedMap<B, List<Acl>>> rows) {
        SharedMap<B, List<Acl>> row(A first) {
            return rows.get(first, SharedMap.empty());
        }

        Stream<Acl> all(A first) {
            return row(first).view().values().stream().flatMap(List::stream);
        }

        Index<A, B> with(A first, B second, List<Acl> acls) {
            SharedMap<B, List<Acl>> row = row(first).with(second, acls.isEmpty() ? null : acls);
            return new Index<>(rows.with(first, row.entries().isEmpty() ? null : row));
        }
    }

    private Acls(
            Index<ResourcePattern, String> byPattern,
            Index<String, ResourcePattern> byPrincipal,
            Index<String, String> byMember,
            SortedMap<Integer, Integer> prefixLengths,
            long estimatedBytes) {
        this.byPattern = byPattern;
        this.byPrincipal = byPrincipal;
        this.byMember = byMember;
        this.prefixLengths = prefixLengths;
        this.estimatedBytes = estimatedBytes;
    }

    public Stream<Acl> stream() {
        return byPrincipal.rows().view().keySet().stream().flatMap(byPrincipal::all);
    }

    /** The sum of {@link Acl#estimatedBytes()}. */
    public long estimatedBytes() {
        return estimatedBytes;
    }

    public boolean contains(Acl acl) {
        return of(acl.pattern(), acl.principal()).contains(acl);
    }

    /** With just that pattern and just that principal. */
    public List<Acl> of(ResourcePattern pattern, String principal) {
        return byPattern.row(pattern).get(principal, List.of());
    }

    /** Returns the ACLs with just that pattern, by principal. */
    Map<String, List<Acl>> of(ResourcePattern pattern) {
        return byPattern.row(pattern).view();
    }

    /** Returns the groups and roles of which the principal is a direct member. */
    public Set<String> membershipsOf(String member) {
        return byMember.row(member).view().keySet();
    }

    boolean hasMemberships(String user) {
        return byMember.rows().entries().contains(user)
                || byMember.rows().entries().contains(Acl.EVERYBODY);
    }

    /** Returns the caller's user, groups and roles. The result holds as long as these ACLs are the current ones. */
    public Principals principalsOf(Caller caller) {
        return forCaller(caller.principal(), caller.groups()).principals();
    }

    CallerAcls forCaller(String user, UserGroups groups) {
        if (groups.names().isEmpty() && !groups.unknown() && !hasMemberships(user))
            return new CallerAcls(user, groups, this);
        Map<CallerKey, CallerAcls> cache = callers;
        if (cache == null) {
            cache = CacheBuilder.newBuilder()
                    .maximumWeight(CACHED_WEIGHT_MAX)
                    .weigher((CallerKey key, CallerAcls value) ->
                            CallerAcls.PATTERNS_MAX + value.principals().names().size())
                    .build()
                    .asMap();
            callers = cache;
        }
        CallerKey key = new CallerKey(user, groups);
        CallerAcls found = cache.get(key);
        if (found == null) {
            found = new CallerAcls(user, groups, this);
            cache.put(key, found);
        }
        return found;
    }

    /** The patterns that have an ACL. */
    public Set<ResourcePattern> patterns() {
        return byPattern.rows().view().keySet();
    }

    /** The patterns that have an ACL of just that principal. */
    public Set<ResourcePattern> patterns(String principal) {
        return byPrincipal.row(principal).view().keySet();
    }

    /** Those of {@link #patterns()} that cover the resource. */
    public List<ResourcePattern> patternsOf(Resource resource) {
        String name = resource.name();
        List<ResourcePattern> found = new ArrayList<>(2);
        addIfUsed(ResourcePattern.literal(resource.type(), name), found);
        addIfUsed(ResourcePattern.literal(resource.type(), ResourcePattern.WILDCARD), found);
        for (int length : prefixLengths.keySet()) {
            if (length > name.length()) break;
            addIfUsed(ResourcePattern.prefix(resource.type(), name.substring(0, length)), found);
        }
        String hosted = resource.hostedName();
        if (hosted != null) found.addAll(patternsOf(new Resource(resource.type(), hosted)));
        return found;
    }

    /** Whether an ACL lets somebody write to the resource by its name or a prefix of it. */
    public boolean namesAWriterOf(Resource resource) {
        return patternsOf(resource).stream()
                .filter(pattern -> pattern.prefixed() || !pattern.name().equals(ResourcePattern.WILDCARD))
                .flatMap(byPattern::all)
                .anyMatch(acl -> acl.permission() == Acl.Permission.ALLOW && acl.covers(Operation.WRITE));
    }

    private void addIfUsed(ResourcePattern pattern, List<ResourcePattern> found) {
        if (byPattern.rows().entries().contains(pattern)) found.add(pattern);
    }

    public List<Acl> matching(AclFilter filter) {
        return candidates(filter.type(), filter.name(), filter.principal())
                .filter(filter::matches)
                .toList();
    }

    private Stream<Acl> candidates(@Nullable ResourceType type, @Nullable String name, @Nullable String principal) {
        if (name == null) return principal == null ? stream() : byPrincipal.all(principal);
        return (type == null ? Stream.of(ResourceType.values()) : Stream.of(type))
                .flatMap(each -> patternsOf(new Resource(each, name)).stream().distinct())
                .flatMap(pattern -> principal == null ? byPattern.all(pattern) : of(pattern, principal).stream());
    }

    public Acls with(Collection<Acl> added, Collection<Acl> removed) {
        Acls next = this;
        for (Acl acl : removed) if (next.contains(acl)) next = next.with(acl, -1);
        for (Acl acl : added) if (!next.contains(acl)) next = next.with(acl, 1);
        return next;
    }

    /** @param more 1 adds it, -1 removes it */
    private Acls with(Acl acl, int more) {
        ResourcePattern pattern = acl.pattern();
        List<Acl> changed = new ArrayList<>(of(pattern, acl.principal()));
        if (more > 0) changed.add(acl);
        else changed.remove(acl);
        List<Acl> acls = List.copyOf(changed);
        SortedMap<Integer, Integer> lengths = prefixLengths;
        if (pattern.prefixed()) {
            lengths = new TreeMap<>(prefixLengths);
            if (lengths.merge(pattern.name().length(), more, Integer::sum) == 0)
                lengths.remove(pattern.name().length());
        }
        return new Acls(
                byPattern.with(pattern, acl.principal(), acls),
                byPrincipal.with(acl.principal(), pattern, acls),
                pattern.type() == ResourceType.MEMBERSHIP
                        ? byMember.with(acl.principal(), pattern.name(), acls)
                        : byMember,
                lengths,
                estimatedBytes + more * acl.estimatedBytes());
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
