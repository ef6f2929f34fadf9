package akkord.protocol.door.mqtt.session;

import static org.assertj.core.api.Assertions.assertThat;

import akkord.protocol.door.mqtt.packet.ClientPacket;
import akkord.protocol.door.mqtt.packet.ClientPacket.Filter;
import akkord.protocol.door.mqtt.packet.ClientPacket.RetainHandling;
import akkord.protocol.door.mqtt.packet.Message;
import akkord.protocol.door.mqtt.packet.PacketLimits;
import akkord.protocol.door.mqtt.state.HeapTable;
import akkord.protocol.door.mqtt.state.RetainedMessage;
import akkord.protocol.door.mqtt.state.RetainedMessages;
import akkord.protocol.grpc.v1.MqttSession;
import com.google.common.reflect.Reflection;
import com.google.protobuf.ByteString;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Checks which SUBSCRIBE of a persistent session needs a checkpoint or a search. */
class SubscriptionsTest {

    private static final Filter LAMP = new Filter("lamp", 1, false, false, RetainHandling.ALWAYS);

    private final RetainedMessages retained = new RetainedMessages(HeapTable::new);
    private final List<Object> sent = new ArrayList<>();
    private final ClientLink link = Reflection.newProxy(ClientLink.class, this::answer);
    private final Outbox outbox = new Outbox(link, 1000, () -> {}, true);
    private final Subscriptions subscriptions = new Subscriptions(new SessionParts(
            "client",
            new SessionSettings(
                    new PacketLimits(1000, 1000, 9, 9, 9), 9, 9, 9, 9, 9000, 9000, 0, 60, 1000, 1000, false),
            link,
            outbox,
            Reflection.newProxy(Publishing.class, this::answer),
            Reflection.newProxy(Subscribing.class, this::answer),
            () -> {}));
    private boolean isShardRemote;
    private Runnable duringSearch = () -> {};

    @Test
    void aRepeatedSubscribeWaitsOnlyForTheCheckpointOfTheFirst() {
        retain("door");
        subscribe(LAMP, 0);
        long first = outbox.beginCheckpoint();
        subscribe(LAMP, 0);
        assertThat(sent).isEmpty();

        outbox.onStored(first);

        assertThat(sent).hasSize(2);
        assertThat(outbox.isCheckpointDue()).isFalse();
    }

    @Test
    void eachChangedOptionIsStoredBeforeItsSubAck() {
        assertWaitsForCheckpoint(LAMP, 0);
        assertWaitsForCheckpoint(LAMP, 7);
        assertWaitsForCheckpoint(new Filter("lamp", 2, false, false, RetainHandling.ALWAYS), 7);
        assertWaitsForCheckpoint(new Filter("lamp", 2, true, false, RetainHandling.ALWAYS), 7);
        assertWaitsForCheckpoint(new Filter("lamp", 2, true, true, RetainHandling.ALWAYS), 7);
    }

    @Test
    void aRepeatedSubscribeStoresThatARetainedMessageIsDue() {
        assertWaitsForCheckpoint(LAMP, 0);
        retain("lamp");

        assertWaitsForCheckpoint(LAMP, 0);
    }

    @Test
    void aSearchThatFindsNothingOnAnotherNodeNeedsNoFurtherCheckpoint() {
        isShardRemote = true;
        assertWaitsForCheckpoint(LAMP, 0);
        subscribe(LAMP, 0);

        assertThat(sent).hasSize(2);
        assertThat(outbox.isCheckpointDue()).isFalse();
    }

    @Test
    void anEmptySearchThatWasStoredAsDueIsStoredAsDone() {
        isShardRemote = true;
        assertWaitsForCheckpoint(LAMP, 0);
        duringSearch = () -> subscriptions.store(MqttSession.newBuilder());

        assertWaitsForCheckpoint(LAMP, 0);
    }

    private void assertWaitsForCheckpoint(Filter filter, int identifier) {
        sent.clear();
        subscribe(filter, identifier);
        assertThat(sent).isEmpty();
        outbox.onStored(outbox.beginCheckpoint());
        assertThat(sent).hasSize(1);
    }

    private void subscribe(Filter filter, int identifier) {
        subscriptions.subscribe(new ClientPacket.Subscribe(1, identifier, List.of(filter)), () -> {});
    }

    private void retain(String topic) {
        retained.set(new RetainedMessage(
                new Message(topic, ByteString.copyFromUtf8("on"), 1, true, Message.Properties.NONE, ""), null));
    }

    /** Stands in for a node whose log is empty. */
    @SuppressWarnings("unchecked")
    private @Nullable Object answer(Object unused, Method method, Object[] arguments) {
        switch (method.getName()) {
            case "send" -> sent.add(arguments[0]);
            case "syncRetained" -> ((Runnable) arguments[0]).run();
            case "searchRetained" -> {
                duringSearch.run();
                ((Consumer<Object>) arguments[2]).accept(retained.read("lamp"));
            }
            case "findEnds" -> ((Consumer<Object>) arguments[0]).accept(Map.of());
            default -> {}
        }
        return switch (method.getName()) {
            case "heads", "position", "close" -> Map.of();
            case "probe" -> Reflection.newProxy(Subscribing.Probe.class, this::answer);
            case "hasReached" -> true;
            case "withoutRetained" -> isShardRemote || retained.mayMatch("lamp") ? List.of() : List.of("lamp");
            default -> null;
        };
    }
}
