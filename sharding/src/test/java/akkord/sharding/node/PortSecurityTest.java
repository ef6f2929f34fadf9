package akkord.sharding.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatNoException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import akkord.protocol.config.BrokerSettings;
import akkord.protocol.domain.ListenerAddress;
import akkord.protocol.security.authentication.Authenticator;
import akkord.protocol.security.listener.NodeSecurity;
import akkord.sharding.metadata.ImageCache;
import akkord.sharding.settings.ConfigLayers;
import akkord.sharding.settings.NodeSettings;
import akkord.sharding.settings.SettingOverride;
import akkord.sharding.settings.SettingsException;
import akkord.sharding.settings.SettingsReader;
import com.typesafe.config.Config;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.Properties;
import java.util.stream.Stream;
import javax.security.auth.login.Configuration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What follows from the settings before any port is open. */
class PortSecurityTest {

    private static final Addresses PORTS = new Addresses(8080, 9192, 25520);
    private static final String SASL = "listeners=SASL_PLAINTEXT://0.0.0.0:9092";
    private static final String JAAS_FILE = "java.security.auth.login.config";
    private static final String NAMED = "akkord.advertised-host=localhost";

    private static final String SECRET = "akkord.cluster.secret=" + "s".repeat(32);

    private record Ports(NodeSettings settings, Config effective, NodeSecurity security, KafkaListeners listeners) {
        void check() {
            OpenPorts.check(effective, security, listeners, new Addresses(8080, 9192, 25520, settings.optionalPorts()));
        }
    }

    @Test
    void aNodeThatIsToldNothingIsOnLoopbackAndRegistersNoListeners() {
        Ports ports = read(false);
        assertThatNoException().isThrownBy(ports::check);
        assertThat(ports.security().secret()).isEmpty();
        assertThat(ports.listeners().registered()).isNull();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            akkord.host=0.0.0.0                                     | the listener PLAINTEXT (9192), the gRPC port (8080)
            akkord.host=::                                          | the gRPC port (8080)
            listeners=PLAINTEXT://:9092                             | the listener PLAINTEXT (9192)
            akkord.mqtt.listeners=PLAINTEXT://0.0.0.0:1883          | (1883)
            akkord.mqtt.listeners=GRPC+ws://0.0.0.0:8083            | (8083)
            akkord.amqp.listeners=PLAINTEXT+proxy://0.0.0.0:5672    | (5672)
            akkord.stomp.listeners=PLAINTEXT://[::]:61613           | (61613)
            akkord.sql.listeners=PLAINTEXT://192.0.2.1:5432         | (5432)
            akkord.management.listeners=PLAINTEXT://0.0.0.0:15672   | (15672)
            """)
    void aPortBeyondLoopbackWithoutLoginsIsRefusedUnlessTheNetworkIsTrusted(String setting, String port) {
        assertThatThrownBy(read(false, setting, NAMED, SECRET)::check)
                .isInstanceOf(SettingsException.class)
                .hasMessageContainingAll(port, "--secure", "--trusted-network");
        assertThatNoException().isThrownBy(read(false, setting, NAMED, "akkord.trusted-network=true")::check);
    }

    @Test
    void aNodeWithLoginsStartsBeyondLoopbackOnlyIfEveryPortThereHasThem() {
        assertThatNoException().isThrownBy(read(true, SASL, NAMED, "akkord.all-protocols=true")::check);
        assertThatThrownBy(read(true, SASL, NAMED, "listener.security.protocol.map=GRPC:PLAINTEXT")::check)
                .hasMessageContaining("the gRPC port")
                .hasMessageNotContaining("the listener");
        String urls = "PLAINTEXT://:1883,SASL_PLAINTEXT://:1884,PLAINTEXT://127.0.0.1:1885";
        assertThatThrownBy(read(true, SASL, NAMED, "akkord.mqtt.listeners=" + urls)::check)
                .hasMessageContaining("MQTT port (1883)")
                .hasMessageNotContainingAny("1884", "1885");
    }

    @Test
    void aPortBeyondLoopbackNeedsAClusterSecretEvenIfTheClusterPortIsOnLoopback() {
        String devices = "akkord.mqtt.listeners=SASL_PLAINTEXT://0.0.0.0:1883";
        assertThatThrownBy(read(true, devices)::check)
                .hasMessageContainingAll("no cluster secret", "--secure", "--trusted-network");
        assertThatNoException().isThrownBy(read(true, devices, SECRET)::check);
    }

    @Test
    void aSecuredNodeNeverHasAnOpenClusterPort() {
        for (String secured : List.of(
                SASL,
                "listener.security.protocol.map=GRPC:SASL_PLAINTEXT",
                "authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer")) {
            assertThat(read(true, secured, NAMED).security().secret()).isPresent();
            assertThatThrownBy(() -> read(false, secured, NAMED))
                    .isInstanceOf(SettingsException.class)
                    .hasMessageContaining("akkord.cluster.secret-file");
        }
    }

    @Test
    void theInterBrokerListenerIsTheNodesAddressAndOthersHaveTheirOwn() {
        Ports ports = read(
                false,
                "listeners=outside://127.0.0.1:0,INSIDE://127.0.0.2:9092,CONTROLLER://:9093",
                "advertised.listeners=OUTSIDE://[2001:db8::7]:443,INSIDE://localhost:9092",
                "listener.security.protocol.map=INSIDE:PLAINTEXT,OUTSIDE:PLAINTEXT",
                "inter.broker.listener.name=INSIDE");
        assertThat(ports.settings().host()).isEqualTo("127.0.0.2");
        assertThat(ports.listeners().registered())
                .containsExactly(
                        new ListenerAddress("INSIDE", "localhost", 9192),
                        new ListenerAddress("OUTSIDE", "2001:db8::7", 443));
    }

    @Test
    void theGrpcPortHasTheUsersOfTheInterBrokerListenersSectionOfAJaasFile(@TempDir Path folder) throws IOException {
        Path file = Files.writeString(folder.resolve("jaas.conf"), """
                KafkaServer { PlainLoginModule required user_bob="general"; };
                sasl_plaintext.KafkaServer { PlainLoginModule required user_alice="own"; };
                """);
        System.setProperty(JAAS_FILE, file.toString());
        try {
            Configuration.setConfiguration(null);
            Authenticator grpc = read(true, SASL, NAMED, "sasl.enabled.mechanisms=PLAIN")
                    .security()
                    .grpc()
                    .authenticator();
            assertThat(grpc.password("alice", "own")).succeedsWithin(Duration.ofMinutes(1));
            assertThat(grpc.password("bob", "general"))
                    .failsWithin(Duration.ofMinutes(1))
                    .withThrowableThat()
                    .withMessageContaining("invalid user name");
        } finally {
            System.clearProperty(JAAS_FILE);
            Configuration.setConfiguration(null);
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            listeners=SSL://127.0.0.1:1                      | set ssl.keystore.location
            listeners=SSL://:1,SSL://:2                      | has a name twice
            listeners=localhost:9092                         | is no listener
            inter.broker.listener.name=OTHER                 | is not among the listeners
            sasl.enabled.mechanisms=NTLM                     | must name PLAIN
            sasl.enabled.mechanisms=GSSAPI                   | sasl.jaas.config of GSSAPI
            sasl.enabled.mechanisms=OAUTHBEARER              | signed tokens only
            sasl.server.callback.handler.class=com.Directory | are not loaded
            sasl.jaas.config=Module required user_a hunter2; | sasl.jaas.config cannot be read
            akkord.cluster.secret=hunter2                    | at least 32
            akkord.mqtt.listeners=SSL://:8883                | set ssl.keystore.location
            akkord.mqtt.listeners=DEVICES://:8883            | must give the listener DEVICES
            akkord.mqtt.listeners=SSL+wss://:8883            | only +ws and +proxy
            akkord.sql.listeners=PLAINTEXT+ws://:5433        | not served over WebSocket
            akkord.doors.trusted-proxies=balancer            | not an IP address
            """)
    void whatCannotBeUsedIsRefusedInASentence(String setting, String sentence) {
        assertThatThrownBy(() -> read(true, SASL, NAMED, "sasl.enabled.mechanisms=PLAIN", setting))
                .isInstanceOf(SettingsException.class)
                .hasMessageContaining(sentence)
                .hasMessageNotContaining("hunter2");
    }

    private static Ports read(boolean isAlone, String... lines) {
        List<SettingOverride> given = Stream.of(lines)
                .map(line -> line.split("=", 2))
                .map(pair -> SettingOverride.property(pair[0], pair[1]))
                .toList();
        ConfigLayers layers = ConfigLayers.load(null, given, new Properties());
        NodeSettings settings = SettingsReader.read(layers);
        BrokerSettings broker = SettingsReader.broker(layers);
        NodeSecurity security =
                PortSecurity.read(settings, broker, layers.effective(), isAlone, new ImageCache(1), Clock.systemUTC());
        return new Ports(
                settings, layers.effective(), security, KafkaListeners.check(settings, PORTS, broker, security));
    }
}
