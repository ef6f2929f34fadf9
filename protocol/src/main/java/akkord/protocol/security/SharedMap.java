package akkord.protocol.security;

import java.util.Map;
import org.jspecify.annotations.Nullable;
import scala.collection.immutable.HashMap;
import scala.collection.immutable.HashMap$;
import scala.jdk.javaapi.CollectionConverters;

/** An immutable map of which a changed copy shares nearly all with the original. Scala's, which comes with Akka. */
record SharedMap<K, V>(HashMap<K, V> entries) {

    static <K, V> SharedMap<K, V> empty() {
        return new SharedMap<>(HashMap$.MODULE$.empty());
    }

    V get(K key, V otherwise) {
        return entries.getOrElse(key, () -> otherwise);
    }

    /** @param value null: without the key */
    SharedMap<K, V> with(K key, @Nullable V value) {
        return new SharedMap<>(value == null ? entries.removed(key) : entries.updated(key, value));
    }

    /** Only for reading. */
    Map<K, V> view() {
        return CollectionConverters.asJava(entries);
    }
}
