package org.apache.kafka.common.utils.internals;

import java.util.Iterator;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** An {@link ImplicitLinkedHashCollection} in which keys may repeat. It is replaced too, because the original uses its superclass's table. */
@NullMarked
public class ImplicitLinkedHashMultiCollection<E extends ImplicitLinkedHashCollection.Element>
        extends ImplicitLinkedHashCollection<E> {

    public ImplicitLinkedHashMultiCollection() {}

    public ImplicitLinkedHashMultiCollection(int expectedSize) {}

    public ImplicitLinkedHashMultiCollection(Iterator<E> all) {
        super(all);
    }

    @Override
    final boolean allowsEqualKeys() {
        return true;
    }

    public final List<E> findAll(@Nullable E key) {
        return key == null
                ? List.of()
                : candidates(key).stream().filter(key::elementKeysAreEqual).toList();
    }
}
