package akkord.system;

import static akkord.system.mqtt.MqttSocket.client;
import static org.assertj.core.api.Assertions.assertThat;

import akkord.system.mqtt.MqttSocket;
import java.util.stream.Stream;

/** MQTT devices with a persistent session and a retained state each, which use another node every time. */
final class MqttFleet {

    private static final int DEVICES = 4;

    private final int nodes;
    private final int firstPort;
    private int round;

    MqttFleet(int nodes) {
        this.nodes = nodes;
        firstPort = Ports.freeInARow(nodes);
    }

    /** The devices do not reconnect, so a node that pauses while it loads classes must not count as failed. */
    String[] options(int node, String[] others) {
        return Stream.concat(
                        Stream.of(others),
                        Stream.of(
                                "-Dakkord.failover.grace=8s",
                                "-Dakkord.journal.election-timeout-max=5s",
                                "--mqtt-port=" + (firstPort + node - 1)))
                .toArray(String[]::new);
    }

    void subscribe() {
        for (int device = 0; device < DEVICES; device++)
            device(device)
                    .subscribe("command", 2)
                    .publish("state/" + device, "0", 1, true)
                    .disconnect();
    }

    /** Every node has the last round's states, and every device gets the one command that it has missed. */
    void goesOn() {
        for (int node = 0; node < nodes; node++)
            try (MqttSocket dashboard = connect(node, client("")).subscribe("state/+", 1)) {
                assertThat(dashboard.payloads(DEVICES)).containsOnly("" + round);
            }
        round++;
        connect(round, client("")).publish("command", "" + round, 2, false).disconnect();
        for (int number = 0; number < DEVICES; number++) {
            MqttSocket device = device(number);
            assertThat(device.connAck().isSessionPresent).isTrue();
            assertThat(device.payloads(1)).containsExactly("" + round);
            device.publish("state/" + number, "" + round, 1, true).disconnect();
        }
    }

    /** A device stays connected while the feature level is raised. */
    void outlives(Runnable upgrade) {
        try (MqttSocket connected = device(0)) {
            upgrade.run();
            connected.publish("state/0", "" + round, 1, true).disconnect();
        }
        goesOn();
    }

    private MqttSocket device(int number) {
        return connect(number + round, client("device" + number).persistent());
    }

    private MqttSocket connect(int turn, MqttSocket.Options options) {
        return MqttSocket.open(firstPort + turn % nodes).connect(options);
    }
}
