package akkord.protocol.services.exchange.routing;

import static org.assertj.core.api.Assertions.assertThat;

import akkord.protocol.domain.ErrorCode;
import akkord.protocol.domain.RefusedException;
import akkord.protocol.services.client.CallFailure;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class NodeExchangesTest {

    @ParameterizedTest
    @CsvSource({
        "INVALID_RECORD, true",
        "MESSAGE_TOO_LARGE, true",
        "NOT_ENOUGH_REPLICAS, false",
        "UNKNOWN_PRODUCER_ID, false",
        "UNKNOWN_SERVER_ERROR, false"
    })
    void aForwardedMessageIsGivenUpOnlyForItsSizeOrContent(ErrorCode code, boolean isGivenUp) {
        assertThat(CallFailure.of(new RefusedException(code, "refused")).refusesRecord())
                .isEqualTo(isGivenUp);
    }
}
