package akkord.protocol.codec;

import static org.assertj.core.api.Assertions.assertThat;

import java.lang.reflect.Executable;
import java.lang.reflect.Modifier;
import java.net.URL;
import java.net.URLClassLoader;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableTopic;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableTopicCollection;
import org.apache.kafka.common.utils.internals.ImplicitLinkedHashCollection;
import org.apache.kafka.common.utils.internals.ImplicitLinkedHashMultiCollection;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Akkord's replacements for the collections in Kafka's messages. */
class ReplacedCollectionsTest {

    @ParameterizedTest
    @ValueSource(
            classes = {
                ImplicitLinkedHashCollection.class,
                ImplicitLinkedHashCollection.Element.class,
                ImplicitLinkedHashMultiCollection.class
            })
    void aReplacementIsLoadedAndHasAllPublicMethodsOfItsOriginal(Class<?> replacement) throws Exception {
        assertThat(location(replacement).toString()).doesNotContain("kafka-clients");
        try (var library = new URLClassLoader(new URL[] {location(Uuid.class)}, null)) {
            assertThat(signatures(replacement)).containsAll(signatures(library.loadClass(replacement.getName())));
        }
    }

    /** Small collections are searched without an index. */
    @ParameterizedTest
    @ValueSource(ints = {3, 100})
    void keysAreFoundInTheOrderOfAddingAlsoAfterChanges(int count) {
        CreatableTopicCollection topics = new CreatableTopicCollection();
        for (int number = 0; number < count; number++) topics.add(topic("t" + number, 1));
        assertThat(topics.find("Aa")).isNull();
        topics.addAll(List.of(topic("Aa", 1), topic("BB", 2), topic("Aa", 3)));

        assertThat(topics.find("BB").numPartitions()).isEqualTo(2);
        assertThat(topics.findAll("Aa")).map(CreatableTopic::numPartitions).containsExactly(1, 3);

        topics.removeIf(topic -> topic.numPartitions() == 1);
        assertThat(topics.find("t0")).isNull();
        assertThat(topics.find("Aa").numPartitions()).isEqualTo(3);
        assertThat(topics.valuesList()).map(CreatableTopic::name).containsExactly("BB", "Aa");
        assertThat(topics.duplicate().equals(topics)).isTrue();
    }

    @Test
    void anElementIsInOneCollectionAtATime() {
        CreatableTopicCollection first = new CreatableTopicCollection();
        CreatableTopicCollection second = new CreatableTopicCollection();
        CreatableTopic topic = topic("moved", 1);
        first.addAll(List.of(topic("moved", 2), topic));

        assertThat(second.add(topic)).isFalse();
        assertThat(first.remove(topic)).isTrue();
        assertThat(second.add(topic)).isTrue();
        assertThat(first.find("moved").numPartitions()).isEqualTo(2);
    }

    private static CreatableTopic topic(String name, int partitions) {
        return new CreatableTopic().setName(name).setNumPartitions(partitions);
    }

    private static URL location(Class<?> type) {
        return type.getProtectionDomain().getCodeSource().getLocation();
    }

    private static List<String> signatures(Class<?> type) {
        Stream<String> constructors = Stream.of(type.getConstructors()).map(ReplacedCollectionsTest::signature);
        Stream<String> methods = Stream.of(type.getMethods())
                .filter(method -> !Modifier.isStatic(method.getModifiers()))
                .map(method -> method.getReturnType().getName() + " " + signature(method));
        return Stream.concat(constructors, methods).toList();
    }

    private static String signature(Executable member) {
        return member.getName() + Arrays.toString(member.getParameterTypes());
    }
}
