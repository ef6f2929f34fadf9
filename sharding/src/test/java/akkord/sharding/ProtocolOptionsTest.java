package akkord.sharding;

import static akkord.sharding.settings.OptionalProtocol.STOMP;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import akkord.sharding.settings.ConfigLayers;
import akkord.sharding.settings.OptionalProtocol;
import akkord.sharding.settings.SettingsException;
import akkord.sharding.settings.SettingsReader;
import java.util.Map;
import java.util.Properties;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import picocli.CommandLine;

@Execution(ExecutionMode.CONCURRENT)
class ProtocolOptionsTest {

    @CommandLine.Command
    private static final class Start {
        @CommandLine.Mixin
        final ProtocolOptions protocols = new ProtocolOptions();
    }

    @Test
    void aProtocolIsOffUntilItsPortIsSet() {
        assertThat(ports()).isEmpty();
        assertThat(ports("--stomp-port", "4711")).isEqualTo(Map.of(STOMP, 4711));
    }

    @Test
    void allProtocolsOpensTheUsualPortsUnlessAFlagSaysOtherwise() {
        assertThat(ports("--all-protocols"))
                .containsOnlyKeys(OptionalProtocol.values())
                .containsEntry(STOMP, 61613);
        assertThat(ports("--all-protocols", "--stomp-port", "4711")).containsEntry(STOMP, 4711);
        assertThat(ports("--all-protocols", "--stomp-port", "off")).doesNotContainKey(STOMP);
    }

    @Test
    void aValueThatIsNoPortIsRefusedWithItsFlag() {
        assertThatThrownBy(() -> ports("--stomp-port", "65536"))
                .isInstanceOf(SettingsException.class)
                .hasMessageContainingAll("akkord.stomp.port", "--stomp-port");
    }

    @Test
    void theNodesOfALocalClusterGetConsecutivePorts() {
        assertThat(parsed().flags(2)).isEmpty();
        assertThat(parsed("--all-protocols").flags(2)).containsSequence("--stomp-port", "61615");
        assertThat(parsed("--stomp-port", "4711").flags(2)).containsExactly("--stomp-port", "4713");
        assertThat(parsed("--stomp-port", "0").flags(2)).containsExactly("--stomp-port", "0");
    }

    private static ProtocolOptions parsed(String... flags) {
        return CommandLine.populateCommand(new Start(), flags).protocols;
    }

    private static Map<OptionalProtocol, Integer> ports(String... flags) {
        return SettingsReader.read(ConfigLayers.load(null, parsed(flags).overrides(), new Properties()))
                .optionalPorts();
    }
}
