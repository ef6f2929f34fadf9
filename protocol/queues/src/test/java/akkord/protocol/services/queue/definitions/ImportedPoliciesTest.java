package akkord.protocol.services.queue.definitions;

import static org.assertj.core.api.Assertions.assertThat;

import akkord.protocol.policy.HostPolicy;
import akkord.protocol.policy.Policies;
import akkord.protocol.policy.Target;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ImportedPoliciesTest {

    @ParameterizedTest
    @CsvSource({
        "ha-mode, CLASSIC_QUEUES, invoices",
        "ha-mode, QUORUM_QUEUES, expiry",
        "federation-upstream-set, CLASSIC_QUEUES, invoices",
        "federation-upstream-set, QUORUM_QUEUES, invoices",
        "stream-max-segment-size-bytes, CLASSIC_QUEUES, expiry"
    })
    void aPolicyWithoutKnownKeysStillDecidesWhichPolicyAQueueHas(String key, Target queue, String winner)
            throws Exception {
        String expiry = "'pattern': '.*', 'definition': {'message-ttl': 1000}";
        String invoices = "'pattern': '^invoices$', 'priority': 5, 'definition': {'" + key + "': 'all'}";
        String file = """
                {'policies': [{'name': 'expiry', %1$s}, {'name': 'invoices', %2$s}],
                 'parameters': [{'component': 'operator_policy', 'name': 'expiry', 'value': {%1$s}},
                                {'component': 'operator_policy', 'name': 'invoices', 'value': {%2$s}}]}""".formatted(expiry, invoices);

        List<HostPolicy> imported = new RabbitDefinitions(new ObjectMapper().readTree(file.replace('\'', '"')), "/")
                .policies.stream()
                        .map(each -> new HostPolicy(
                                "/",
                                each.getName(),
                                each.getOperator(),
                                each.getPattern(),
                                each.getApplyTo(),
                                each.getPriority(),
                                each.getDefinitionMap()))
                        .toList();

        Policies.Match match = new Policies(Map.of()).with(imported).match("/", queue, "invoices");
        assertThat(match.policy().map(HostPolicy::name)).contains(winner);
        assertThat(match.operatorPolicy().map(HostPolicy::name)).contains(winner);
    }
}
