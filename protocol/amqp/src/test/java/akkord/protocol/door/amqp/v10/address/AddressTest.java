package akkord.protocol.door.amqp.v10.address;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import akkord.protocol.door.amqp.v10.codec.AmqpException;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class AddressTest {

    @ParameterizedTest
    @CsvSource({
        "jobs, '', jobs",
        "queue://jobs, '', jobs",
        "/queues/a%20b+c, '', a b+c",
        "/queue/a%20b%2Fc, '', a%20b/c",
        "/amq/queue/jobs, '', jobs",
        "topic://a.b, amq.topic, a.b",
        "/exchanges/x%2Fy/a/b, x/y, a/b",
        "/exchange/x, x, ''"
    })
    void anAddressNamesAnExchangeAndAKey(String text, String exchange, String key) {
        assertThat(Address.parse(text, false))
                .extracting(Address::exchange, Address::routingKey)
                .containsExactly(exchange, key);
    }

    @ParameterizedTest
    @CsvSource({"jobs, true", "/queue/jobs, true", "/queues/jobs, false", "/reply-queue/jobs, false", "amq.gen-1, false"
    })
    void onlySomeFormsCreateTheirQueue(String text, boolean isCreated) {
        assertThat(((Address.OfQueue) Address.parse(text, false)).isCreated()).isEqualTo(isCreated);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "/", "/jobs", "/queues/", "/queues/%zz", "/exchanges//key", "/amq/jobs"})
    void aMalformedAddressIsRefused(String text) {
        assertThatThrownBy(() -> Address.parse(text, false)).isInstanceOf(AmqpException.class);
    }
}
