package akkord.protocol.door.kafka.topic;

import java.util.Collection;
import java.util.List;
import java.util.UUID;
import java.util.function.BiConsumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Adds topics to a response. Kafka keeps them in a hash table by name, whose growth takes time in the cube of the number of equal
 * names. The results for unknown ids have no name, so each gets a random one while it is added. Writing the response needs no lookup.
 */
final class NamelessTopics {

    private NamelessTopics() {}

    static <T> void addAll(
            Collection<T> table,
            List<T> topics,
            Function<T, @Nullable String> name,
            BiConsumer<T, @Nullable String> setName) {
        List<T> nameless =
                topics.stream().filter(topic -> name.apply(topic) == null).toList();
        nameless.forEach(topic -> setName.accept(topic, UUID.randomUUID().toString()));
        table.addAll(topics);
        nameless.forEach(topic -> setName.accept(topic, null));
    }
}
