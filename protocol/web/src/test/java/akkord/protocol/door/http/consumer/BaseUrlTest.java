package akkord.protocol.door.http.consumer;

import static org.assertj.core.api.Assertions.assertThat;

import akka.http.javadsl.model.Uri;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class BaseUrlTest {

    @ParameterizedTest
    @CsvSource({
        "mapped:18080,    1, false, http://mapped:18080",
        "mapped,          1, false, http://mapped",
        "node-1:18080,    3, false, http://node-1:18080",
        "localhost:18080, 3, false, http://localhost:18080",
        "[::1]:18080,     3, false, http://[::1]:18080",
        "balancer:8080,   3, false, http://node-1:8080",
        "mapped:18080,    1, true,  http://node-1:8080"
    })
    void theRequestsAddressCountsUnlessItMayLeadToAnotherNode(
            String asked, int nodes, boolean isConfigured, String url) {
        BaseUrl base = new BaseUrl("http://node-1:8080", isConfigured, "node-1");

        assertThat(base.of(Uri.create("http://" + asked + "/consumers/g"), nodes))
                .isEqualTo(url);
    }
}
