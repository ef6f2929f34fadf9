package akkord.actors.transaction.core;

import java.util.AbstractSet;
import java.util.Collection;
import java.util.Collections;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.stream.Stream;

/**
 * An immutable set in insertion order that shares its older elements with the set that it was made from. Thousands of partitions may
 * join a transaction one by one, and a copy for each would take seconds.
 */
final class AppendedSet<T> extends AbstractSet<T> {

    private static final int NEWER_MAX = 64;

    private final Set<T> older;
    private final Set<T> newer;

    private AppendedSet(Set<T> older, Set<T> newer) {
        this.older = older;
        this.newer = newer;
    }

    /** @param some must not change afterwards */
    static <T> Set<T> of(Set<T> some, Collection<T> more) {
        if (more.isEmpty()) return some;
        AppendedSet<T> before = some instanceof AppendedSet<T> parts ? parts : new AppendedSet<>(some, Set.of());
        Set<T> newer = new LinkedHashSet<>(before.newer);
        for (T each : more) if (!before.older.contains(each)) newer.add(each);
        Set<T> all = new AppendedSet<>(before.older, newer);
        return newer.size() <= NEWER_MAX ? all : Collections.unmodifiableSet(new LinkedHashSet<>(all));
    }

    @Override
    public boolean contains(Object element) {
        return newer.contains(element) || older.contains(element);
    }

    @Override
    public Iterator<T> iterator() {
        return Stream.concat(older.stream(), newer.stream()).iterator();
    }

    @Override
    public int size() {
        return older.size() + newer.size();
    }
}
