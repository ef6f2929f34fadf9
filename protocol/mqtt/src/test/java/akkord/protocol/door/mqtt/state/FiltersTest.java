package akkord.protocol.door.mqtt.state;

import static org.assertj.core.api.Assertions.assertThat;

import akkord.protocol.door.mqtt.packet.Message;
import akkord.protocol.door.mqtt.packet.TopicFilters;
import akkord.protocol.grpc.v1.MqttRetainedLevel;
import akkord.protocol.grpc.v1.MqttRule;
import akkord.protocol.grpc.v1.MqttShardPage;
import akkord.protocol.grpc.v1.MqttStoredRoute;
import akkord.protocol.security.Acls;
import akkord.protocol.security.Caller;
import akkord.protocol.services.fanout.core.FilterSyntax;
import com.google.protobuf.ByteString;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Compares every way of matching with a regular expression, over all short names and filters. */
class FiltersTest {

    private static final List<String> NAMES = texts(List.of("", "a", "a!", "$s"), 4);
    private static final List<String> FILTERS = texts(List.of("", "a", "$s", "+", "#"), 3).stream()
            .filter(filter -> TopicFilters.problem(filter, 9).isEmpty())
            .toList();

    @Test
    void theTrieTheRulesAndTheRetainedMessagesMatchAlike() {
        RetainedMessages retained = new RetainedMessages(HeapTable::new);
        NAMES.forEach(name -> retained.set(new RetainedMessage(message(name), null)));

        for (String filter : FILTERS) {
            List<String> found = new ArrayList<>();
            for (MqttShardPage page =
                            MqttShardPage.newBuilder().setScannedTo("").build();
                    page.hasScannedTo(); ) {
                page = retained.search(new RetainedMessages.Matcher(List.of(filter)), page.getScannedTo());
                page.getEntriesList().forEach(entry -> found.add(RetainedMessages.topic(entry.getKey())));
            }
            Set<String> expected = matching(filter);
            assertThat(found).as(filter).containsExactlyInAnyOrderElementsOf(expected);
            for (String name : NAMES)
                assertThat(List.of(TopicFilters.covers(filter, name), FilterSyntax.MQTT.matches(filter, name)))
                        .as("%s and %s", filter, name)
                        .containsOnly(expected.contains(name));
        }
    }

    @Test
    void aFilterCoversOnlyFiltersWhoseNamesItMatchesAndOverlapsThoseWithACommonName() {
        List<Set<String>> names = FILTERS.stream().map(FiltersTest::matching).toList();
        for (int one = 0; one < FILTERS.size(); one++)
            for (int other = 0; other < FILTERS.size(); other++) {
                String pair = FILTERS.get(one) + " and " + FILTERS.get(other);
                if (TopicFilters.covers(FILTERS.get(one), FILTERS.get(other)))
                    assertThat(names.get(one).containsAll(names.get(other)))
                            .as(pair)
                            .isTrue();
                if (names.get(one).stream().anyMatch(names.get(other)::contains))
                    assertThat(TopicFilters.overlap(FILTERS.get(one), FILTERS.get(other)))
                            .as(pair)
                            .isTrue();
            }
        assertThat(TopicFilters.covers("a/#", "a/+/b")).isTrue();
        assertThat(TopicFilters.overlap("a/+", "a/b/+")).isFalse();
    }

    @Test
    void theRetainedTreeIsListedLevelByLevel() {
        RetainedMessages retained = new RetainedMessages(HeapTable::new);
        List.of("a", "a/x", "a!", "b/y/z", "/c")
                .forEach(name -> retained.set(new RetainedMessage(message(name), null)));

        assertThat(levels(retained.levels("", null))).containsExactly("/", "a=/", "a!=", "b/");
        assertThat(levels(retained.levels("", "a"))).containsExactly("a!=", "b/");
        assertThat(levels(retained.levels("b/", null))).containsExactly("y/");
    }

    @Test
    void theMostSpecificRouteApplies() {
        Routes routes = new Routes(
                "mqtt",
                List.of(route("a/#", "all"), route("a/+/t", "any"), route("a/1/#", "one"), route("a", "exact")));

        assertThat(List.of("a/1/t", "a/2/t", "a/2", "a", "b").stream().map(routes::topicOf))
                .containsExactly("one", "any", "all", "exact", "mqtt");
        assertThat(routes.topicsOf("a/+/t")).containsExactly("one", "any");
        assertThat(routes.topicsOf("+/2")).containsExactly("all", "mqtt");
    }

    @Test
    void aNameWithASeparatorOrAWildcardGetsNothingFromAPlaceholder() {
        AccessRules rules = new AccessRules(List.of(MqttRule.newBuilder()
                .setPrincipal("User:*")
                .setFilter("d/%u/%c/#")
                .setSubscribe(true)
                .build()));
        Caller alice = Caller.user("alice", InetAddress.getLoopbackAddress());

        assertThat(rules.toSubscribe(alice, Acls.NONE, "%u$1").allowed()).containsExactly("d/alice/%u$1/#");
        assertThat(rules.toPublish(alice, Acls.NONE, "one").allowed()).isEmpty();
        for (String clientId : List.of("+", "#", "one/two"))
            assertThat(rules.toSubscribe(alice, Acls.NONE, clientId).allowed())
                    .as(clientId)
                    .isEmpty();
    }

    private static Set<String> matching(String filter) {
        String regex = filter.replace("$", "\\$")
                .replace("+", "[^/]*")
                .replace("/#", "(/.*)?")
                .replace("#", ".*");
        boolean hidesDollar = filter.startsWith("+") || filter.startsWith("#");
        Pattern pattern = Pattern.compile(regex);
        return NAMES.stream()
                .filter(name -> pattern.matcher(name).matches() && !(hidesDollar && name.startsWith("$")))
                .collect(Collectors.toSet());
    }

    private static List<String> texts(List<String> levels, int depth) {
        List<String> all = new ArrayList<>(levels);
        List<String> longest = levels;
        for (int length = 2; length <= depth; length++) {
            longest = longest.stream()
                    .flatMap(text -> levels.stream().map(level -> text + "/" + level))
                    .toList();
            all.addAll(longest);
        }
        all.remove("");
        return all;
    }

    private static MqttStoredRoute route(String filter, String topic) {
        return MqttStoredRoute.newBuilder().setFilter(filter).setTopic(topic).build();
    }

    private static Message message(String topic) {
        return new Message(topic, ByteString.copyFromUtf8("x"), 0, true, Message.Properties.NONE, "");
    }

    private static Stream<String> levels(MqttShardPage page) {
        return page.getEntriesList().stream()
                .map(entry -> Pages.value(entry, MqttRetainedLevel.parser()))
                .map(level ->
                        level.getLevel() + (level.getSize() > 0 ? "=" : "") + (level.getHasChildren() ? "/" : ""));
    }
}
