package org.apache.kafka.common.utils.internals;

import java.util.AbstractCollection;
import java.util.AbstractSet;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Replaces the class of this name in kafka-clients, by preceding it on the class path. Kafka's messages keep their topics and other named
 * parts in it, in the order in which they were added.
 *
 * <p>The original is a hash table with linear probing. Its growth takes time in the cube of the number of equal keys, and in the square for
 * keys that merely count up, so one small request or response would hold an event loop for seconds. This one is a list, and builds an index
 * only when a key is looked up.
 *
 * <p>The package has no {@code package-info}, because the build would copy that into the jar of Akkord's client.
 */
@NullMarked
public class ImplicitLinkedHashCollection<E extends ImplicitLinkedHashCollection.Element>
        extends AbstractCollection<E> {

    /** The links of an element that is in no collection. */
    public static final int INVALID_INDEX = -2;

    /** So few elements are searched without an index. */
    private static final int UNINDEXED_MAX = 8;

    /** Its hash code is that of its key. Here the links only mark that it is in a collection. */
    public interface Element {
        int prev();

        void setPrev(int prev);

        int next();

        void setNext(int next);

        default boolean elementKeysAreEqual(Object other) {
            return equals(other);
        }
    }

    @SuppressWarnings("JdkObsolete") // callers remove many elements through an iterator
    private final List<E> elements = new LinkedList<>();

    /** By hash code. Volatile, because several threads may look up keys in a finished message. */
    private volatile @Nullable Map<Integer, List<E>> index;

    public ImplicitLinkedHashCollection() {}

    public ImplicitLinkedHashCollection(int expectedSize) {}

    public ImplicitLinkedHashCollection(Iterator<E> all) {
        all.forEachRemaining(this::mustAdd);
    }

    boolean allowsEqualKeys() {
        return false;
    }

    /** Refuses an element that is in any collection. */
    @Override
    public final boolean add(@Nullable E element) {
        if (element == null || element.prev() != INVALID_INDEX || element.next() != INVALID_INDEX) return false;
        if (!allowsEqualKeys() && contains(element)) return false;
        mark(element, 0);
        elements.add(element);
        Map<Integer, List<E>> built = index;
        if (built != null) enter(built, element);
        return true;
    }

    public final void mustAdd(E element) {
        if (!add(element)) throw new IllegalArgumentException("cannot add " + element);
    }

    /** Returns the first element with this key. */
    public final @Nullable E find(@Nullable E key) {
        return first(key);
    }

    @Override
    public final boolean contains(@Nullable Object key) {
        return first(key) != null;
    }

    /** Removes this very element if it is here, and else the first with its key. */
    @Override
    @SuppressWarnings("ReferenceEquality")
    public final boolean remove(@Nullable Object key) {
        E found = first(key);
        return found != null && (removeIf(each -> each == key) || removeIf(each -> each == found));
    }

    @Override
    public final Iterator<E> iterator() {
        Iterator<E> inner = elements.iterator();
        return new Iterator<>() {
            private @Nullable E last;

            @Override
            public boolean hasNext() {
                return inner.hasNext();
            }

            @Override
            public E next() {
                last = inner.next();
                return last;
            }

            @Override
            public void remove() {
                inner.remove();
                index = null;
                if (last != null) mark(last, INVALID_INDEX);
            }
        };
    }

    @Override
    public final int size() {
        return elements.size();
    }

    public final void clear(int expectedSize) {
        clear();
    }

    public final void moveToEnd(E element) {
        if (!remove(element)) throw new IllegalArgumentException(element + " is not in the collection");
        add(element);
    }

    public void sort(Comparator<E> order) {
        elements.sort(order);
        index = null;
    }

    /** Returns a view that cannot be changed. */
    public List<E> valuesList() {
        return Collections.unmodifiableList(elements);
    }

    /** Returns a view that cannot be added to. */
    public Set<E> valuesSet() {
        return new AbstractSet<>() {
            @Override
            public Iterator<E> iterator() {
                return ImplicitLinkedHashCollection.this.iterator();
            }

            @Override
            public boolean contains(@Nullable Object key) {
                return first(key) != null;
            }

            @Override
            public int size() {
                return elements.size();
            }
        };
    }

    @Override
    @SuppressWarnings("UndefinedEquals")
    public boolean equals(@Nullable Object other) {
        return other instanceof ImplicitLinkedHashCollection<?> that && elements.equals(that.elements);
    }

    @Override
    public int hashCode() {
        return elements.hashCode();
    }

    /** Returns elements among which are all with this key. */
    final List<E> candidates(Object key) {
        if (elements.size() <= UNINDEXED_MAX) return elements;
        Map<Integer, List<E>> built = index;
        if (built == null) {
            built = new HashMap<>();
            for (E element : elements) enter(built, element);
            index = built;
        }
        return built.getOrDefault(key.hashCode(), List.of());
    }

    private @Nullable E first(@Nullable Object key) {
        if (key == null) return null;
        for (E element : candidates(key)) if (element.elementKeysAreEqual(key)) return element;
        return null;
    }

    private void enter(Map<Integer, List<E>> byHash, E element) {
        byHash.computeIfAbsent(element.hashCode(), first -> new ArrayList<>(1)).add(element);
    }

    private static void mark(Element element, int link) {
        element.setPrev(link);
        element.setNext(link);
    }
}
