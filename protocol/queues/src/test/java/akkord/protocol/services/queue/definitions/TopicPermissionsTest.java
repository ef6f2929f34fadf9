package akkord.protocol.services.queue.definitions;

import static org.assertj.core.api.Assertions.assertThat;

import akkord.protocol.grpc.v1.HostPermission;
import akkord.protocol.grpc.v1.ListMqttRulesResponse;
import akkord.protocol.policy.NameRegex;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class TopicPermissionsTest {

    @ParameterizedTest
    @CsvSource(
            delimiter = ';',
            value = {
                "^meters\\.{username}\\.; meters/ann/#",
                "^meters\\.{client_id}\\..*$; meters/%c/#",
                "^status$; status",
                "^files\\.a/png$; files/a.png",
                "^(eu|us)\\.|^all$; eu/# all us/# all",
                "^$; ''"
            })
    void anExpressionOfWholeWordsBecomesRulesInPlaceOfThePermission(String keys, String filters) {
        RabbitDefinitions read = read("ann", "/", ".*", "amq.topic", keys);

        assertThat(read.leftOut).isEmpty();
        assertThat(read.rules.stream()
                        .filter(each -> each.getRule().getSubscribe())
                        .map(each -> each.getRule().getFilter()))
                .hasSameElementsAs(filters.isEmpty() ? List.of() : List.of(filters.split(" ", -1)));
        assertClosed(read, "amq.topic");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "meters",
                "^meters",
                "^{username}-.*",
                "^a.b$",
                "^(?!secret)",
                "^(a\\.)+",
                "^a\\.|",
                "^[ab]\\.",
                "^%u\\.",
                "^a\\.#$",
                "("
            })
    void anyOtherExpressionClosesTheExchange(String keys) {
        RabbitDefinitions read = read("ann", "/", ".*", "amq.topic", keys);

        assertThat(read.leftOut).hasSize(2);
        assertThat(read.rules).isEmpty();
        assertClosed(read, "amq.topic");
    }

    @ParameterizedTest
    @CsvSource({"ann, shop, amq.topic", "ann, /, logs (eu)", "*, /, amq.topic"})
    void anExchangeWithoutRulesForTheUserIsClosed(String user, String host, String exchange) {
        RabbitDefinitions read = read(user, host, ".*", exchange, "^a\\.");

        assertThat(read.leftOut).hasSize(2);
        assertThat(read.rules).isEmpty();
        assertClosed(read, exchange);
    }

    @ParameterizedTest
    @ValueSource(strings = {".*", "^.*$", "^"})
    void oneThatRestrictsNothingChangesNothing(String keys) {
        RabbitDefinitions read = read("ann", "shop", ".*", "logs", keys);

        assertThat(read.leftOut).isEmpty();
        assertThat(read.permissions.get(0).getGranted(0).getRead()).isEqualTo(".*");
    }

    @Test
    void noRuleOpensAnExchangeThatThePermissionDoesNotCover() {
        assertThat(read("ann", "/", "^ann-", "amq.topic", "^a\\.").rules).isEmpty();
    }

    @Test
    void aNarrowedPermissionFindsNoNewNames() {
        String narrowed = read("ann", "/", "^amq\\.|jobs$", "amq.topic", "")
                .permissions
                .get(0)
                .getGranted(0)
                .getWrite();

        assertThat(List.of("amq.topic", "amq.direct", "my-amq.direct", "old-jobs", "jobs-old"))
                .filteredOn(name -> NameRegex.finds(narrowed, name))
                .containsExactly("amq.direct", "old-jobs");
    }

    @Test
    void aMalformedOneLeavesTheWholePermissionOut() {
        RabbitDefinitions read = read("ann", "/", ".*", "amq.topic", 7);

        assertThat(read.permissions).isEmpty();
        assertThat(read.leftOut).singleElement().asString().contains("topic permissions");
    }

    @ParameterizedTest
    @CsvSource({"^a\\., 1", ".*, 0"})
    void aRestrictionWithoutAPermissionInTheFileIsLeftOut(String keys, int leftOut) {
        Map<String, String> entry =
                Map.of("user", "ann", "vhost", "/", "exchange", "amq.topic", "write", ".*", "read", keys);

        RabbitDefinitions read =
                new RabbitDefinitions(new ObjectMapper().valueToTree(Map.of("topic_permissions", List.of(entry))), "/");

        assertThat(read.leftOut).hasSize(leftOut);
    }

    @Test
    void noRuleReplacesOneThatDenies() {
        RabbitDefinitions read = read("ann", "/", ".*", "amq.topic", "^status$");

        read.keepDenials(ListMqttRulesResponse.newBuilder()
                .addRules(read.rules.get(0).getRule().toBuilder().setDeny(true))
                .build());

        assertThat(read.rules).isEmpty();
    }

    private static void assertClosed(RabbitDefinitions read, String exchange) {
        HostPermission granted = read.permissions.get(0).getGranted(0);
        for (String regex : List.of(granted.getWrite(), granted.getRead()))
            assertThat(List.of(exchange, "jobs", exchange + "2"))
                    .filteredOn(name -> NameRegex.finds(regex, name))
                    .containsExactly("jobs", exchange + "2");
    }

    private static RabbitDefinitions read(String user, String host, String names, String exchange, Object keys) {
        return new RabbitDefinitions(
                new ObjectMapper()
                        .valueToTree(Map.of(
                                "permissions",
                                List.of(Map.of(
                                        "user",
                                        user,
                                        "vhost",
                                        host,
                                        "configure",
                                        names,
                                        "write",
                                        names,
                                        "read",
                                        names)),
                                "topic_permissions",
                                List.of(Map.of(
                                        "user",
                                        user,
                                        "vhost",
                                        host,
                                        "exchange",
                                        exchange,
                                        "write",
                                        keys,
                                        "read",
                                        keys)))),
                "/");
    }
}
