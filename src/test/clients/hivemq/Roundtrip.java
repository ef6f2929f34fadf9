import com.hivemq.client.mqtt.MqttGlobalPublishFilter;
import com.hivemq.client.mqtt.datatypes.MqttQos;
import com.hivemq.client.mqtt.mqtt5.Mqtt5BlockingClient;
import com.hivemq.client.mqtt.mqtt5.Mqtt5Client;
import com.hivemq.client.mqtt.mqtt5.message.publish.Mqtt5Publish;
import java.util.concurrent.TimeUnit;

/** Runs HiveMQ's client, which checks every packet strictly, with topic aliases and a small receive maximum. Takes the port. */
public final class Roundtrip {

    public static void main(String[] arguments) throws InterruptedException {
        Mqtt5BlockingClient client = Mqtt5Client.builder().serverHost("127.0.0.1").serverPort(Integer.parseInt(arguments[0])).buildBlocking();
        client.connectWith().restrictions().receiveMaximum(2).topicAliasMaximum(2).applyRestrictions().sessionExpiryInterval(60).send();
        try (Mqtt5BlockingClient.Mqtt5Publishes messages = client.publishes(MqttGlobalPublishFilter.SUBSCRIBED)) {
            client.subscribeWith().topicFilter("hive/+").qos(MqttQos.EXACTLY_ONCE).send();
            for (MqttQos qos : MqttQos.values()) {
                for (int number = 0; number < 20; number++)
                    client.toAsync().publishWith().topic("hive/" + number % 3).qos(qos).userProperties().add("n", "" + number).applyUserProperties().send();
                for (int number = 0; number < 20; number++) {
                    Mqtt5Publish got = messages.receive(90, TimeUnit.SECONDS).orElseThrow();
                    String seen = got.getTopic() + " " + got.getQos() + " " + got.getUserProperties().asList().get(0).getValue();
                    if (!seen.equals("hive/" + number % 3 + " " + qos + " " + number)) throw new AssertionError(number + ": " + seen);
                }
            }
        } finally {
            client.disconnect();
        }
    }
}
