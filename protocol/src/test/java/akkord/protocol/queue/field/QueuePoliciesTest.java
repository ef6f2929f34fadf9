package akkord.protocol.queue.field;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import akkord.protocol.policy.HostPolicy;
import akkord.protocol.policy.NameRegex;
import akkord.protocol.policy.Policies;
import akkord.protocol.queue.QueueChange;
import akkord.protocol.queue.QueueConfig;
import akkord.protocol.queue.QueueOptions;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class QueuePoliciesTest {
    private static final Map<String, Object> QUORUM = Map.of("x-queue-type", "quorum");

    @Test
    void onlyTheMatchingPolicyOfTheHighestPriorityApplies() {
        QueueOptions options = effective(
                Map.of(),
                policy("", 0, "message-ttl", "5"),
                policy("^(?!amq\\.)", 1, "max-length", "7"),
                policy("^other", 2, "max-length", "1"),
                new HostPolicy("/", "elsewhere", false, "", "all", 9, Map.of("max-length", "2")),
                new HostPolicy("shop", "exchanges", false, "", "exchanges", 9, Map.of("max-length", "3")));
        assertThat(options).isEqualTo(QueueOptions.builder().lengthMax(7).build());
    }

    @Test
    void theLowestLimitCountsWhereverItIsSet() {
        for (List<Integer> limits : List.of(List.of(1, 2, 3), List.of(2, 1, 3), List.of(3, 2, 1)))
            assertThat(effective(
                                    Map.of("x-max-length", limits.get(0)),
                                    policy("", 0, "max-length", "" + limits.get(1)),
                                    operators("max-length", "" + limits.get(2)))
                            .lengthMax())
                    .isEqualTo(1);
    }

    @Test
    void aQueuesOwnDestinationForDeadLettersCountsBeforeThePolicy() {
        HostPolicy policy = policy("", 0, "dead-letter-exchange", "shared");
        assertThat(effective(Map.of("x-dead-letter-exchange", "own"), policy).deadLetterExchange())
                .isEqualTo("own");
        QueueOptions toQueue = QueueOptions.builder().deadLetterQueue("failed").build();
        assertThat(QueuePolicies.effective(
                        new QueueConfig("vhost:shop:jobs", toQueue), Policies.NONE.with(List.of(policy))))
                .isEqualTo(toQueue);
        assertThat(effective(Map.of(), policy("", 0, "dead-letter-routing-key", "alone")))
                .isEqualTo(QueueOptions.DURABLE);
    }

    @Test
    void aDeclaredOverflowCountsBeforeThePolicyExceptInAQuorumQueue() {
        HostPolicy rejects = policy("", 0, "overflow", "reject-publish");
        assertThat(effective(Map.of("x-overflow", "drop-head"), rejects).overflow())
                .isEqualTo(QueueOptions.Overflow.DROP_HEAD);
        assertThat(effective(Map.of("x-overflow", "drop-head", "x-queue-type", "quorum"), rejects)
                        .overflow())
                .isEqualTo(QueueOptions.Overflow.REJECT_PUBLISH);
    }

    @Test
    void aPolicyLiftsTheDefaultDeliveryLimitButNotAnOperatorsLimit() {
        HostPolicy unlimited = policy("", 0, "delivery-limit", "-1");
        assertThat(effective(QUORUM, unlimited).deliveriesMax()).isEqualTo(QueueOptions.UNLIMITED_DELIVERIES);
        assertThat(effective(QUORUM, unlimited, operators("delivery-limit", "50"))
                        .deliveriesMax())
                .isEqualTo(51);
    }

    @Test
    void messageGroupsAreOrderedOnlyOnRequest() {
        assertThat(effective(Map.of()).orderBy()).hasToString("none");
        assertThat(effective(Map.of(), policy("", 0, "akkord-order-by", "message-group"))
                        .orderBy())
                .hasToString("message-group");
    }

    @Test
    void aSearchThatBacktracksTooMuchCountsAsNoMatch() {
        // The first alternative fails after millions of reads, and the second then matches.
        String regex = "^(.*a){4}b|c$";
        String name = "a".repeat(80) + "c";

        assertThat(name).containsPattern(regex);
        assertThat(NameRegex.finds(regex, name)).isFalse();
        assertThat(NameRegex.finds(regex, "aaaaac")).isTrue();
    }

    @Test
    void anExpressionThatBacktracksWithoutReadingIsRefused() {
        for (String regex :
                List.of("(|)".repeat(40) + "(?!)", "(a?|\\x41*)".repeat(40), "((){99999}){99999}", "^?".repeat(40)))
            assertThatThrownBy(() -> NameRegex.check(regex), regex).hasMessageContaining("could backtrack");
        for (String regex : List.of("()\\1?", "(?x)( | )", "\\Q\\E", "[[a]]", "(?<!(?<!a))", "a{0}{9}"))
            assertThatThrownBy(() -> NameRegex.check(regex), regex).hasMessageContaining("not supported");
    }

    @Test
    void usualExpressionsAreAccepted() {
        List.of(
                        "",
                        ".*",
                        "^$",
                        "^(?!amq\\.).*",
                        "^(amq\\.gen.*|amq\\.default|)$",
                        "(?i)^[a-z_\\-|(]+\\d{1,3}(.*)?",
                        ".*(?<!\\.dlq)(?<!-retry)$",
                        "(?:é|\\p{L})+?[^]]")
                .forEach(NameRegex::check);
    }

    @Test
    void ofTwoChangesOfTheSameDefinitionOnlyTheFirstIsAccepted() {
        QueueConfig first = changed("ttl-ms");
        assertThat(QueueChange.leads(new QueueConfig("jobs", QueueOptions.DURABLE), first))
                .isTrue();
        assertThat(QueueChange.leads(first, changed("max-length"))).isFalse();
    }

    private static QueueConfig changed(String option) {
        return new QueueConfig("jobs", new QueueChange(Map.of(option, "5"), List.of()).applyTo(QueueOptions.DURABLE));
    }

    private static QueueOptions effective(Map<String, Object> arguments, HostPolicy... policies) {
        return QueuePolicies.effective(
                new QueueConfig("vhost:shop:jobs", QueueArguments.options(true, false, false, arguments)),
                Policies.NONE.with(List.of(policies)));
    }

    private static HostPolicy policy(String pattern, int priority, String key, String value) {
        return new HostPolicy("shop", "p" + priority, false, pattern, "queues", priority, Map.of(key, value));
    }

    private static HostPolicy operators(String key, String value) {
        return new HostPolicy("shop", "p0", true, "", "queues", 0, Map.of(key, value));
    }

    @Test
    void aListFilterLooksAheadAndRefusesAListThatCostsTooMuch() {
        assertThat(Stream.of("jobs", "jobs.DLQ").filter(NameRegex.listFilter("^(?!.*dlq$)")))
                .containsExactly("jobs");

        Predicate<String> costly = NameRegex.listFilter("(?!b).*c");
        assertThatThrownBy(() ->
                        Collections.nCopies(10_000, "a".repeat(200)).stream().anyMatch(costly))
                .hasMessageContaining("backtracks too much");
    }
}
