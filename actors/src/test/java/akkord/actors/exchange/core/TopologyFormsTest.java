package akkord.actors.exchange.core;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.testkit.typed.javadsl.ActorTestKit;
import akka.serialization.Serialization;
import akka.serialization.SerializationExtension;
import akka.serialization.Serializers;
import akkord.protocol.exchange.Binding;
import akkord.protocol.exchange.Endpoint;
import akkord.protocol.exchange.Exchange;
import akkord.protocol.exchange.ExchangeType;
import akkord.protocol.exchange.Instance;
import akkord.protocol.exchange.Link;
import akkord.protocol.exchange.TopologyChange;
import akkord.protocol.exchange.TopologyMessage;
import akkord.protocol.exchange.TopologyReply;
import akkord.protocol.exchange.TopologyRequest;
import akkord.protocol.queue.field.FieldTable;
import com.typesafe.config.ConfigFactory;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** Every request, reply, event and snapshot passes Akka's serializer unchanged, and the largest reply fits a frame. */
class TopologyFormsTest {

    private static final int FRAME_BYTES = 250 << 10;

    private static ActorTestKit kit;

    private final TopologyCore core = new TopologyCore(new TopologyCore.Limits(1 << 20, 5_000, 100), () -> 1);

    @BeforeAll
    static void start() {
        kit = ActorTestKit.create(ConfigFactory.load());
    }

    @AfterAll
    static void stop() {
        kit.shutdownTestKit();
    }

    @Test
    void everyFormSurvivesSerialization() {
        Instance queue = new Instance("process", 2, 7);
        Binding toExchange = new Binding(Endpoint.exchange("amq.topic"), Endpoint.exchange("é"), "#", FieldTable.EMPTY);
        List<TopologyChange> changes = List.of(
                new TopologyChange.AddHost("shop"),
                new TopologyChange.DescribeHost("shop", "the shop's queues", List.of("prod", "eu")),
                new TopologyChange.AddExchange("shop", exchange("é", Map.of("size", 3))),
                new TopologyChange.Bind(new Link("shop", Binding.toQueue("é", "q", "k"), queue), 9),
                new TopologyChange.Bind(new Link("shop", toExchange, null), 9),
                new TopologyChange.Unbind("shop", toExchange),
                new TopologyChange.RemoveExchange("shop", "é", true),
                new TopologyChange.RemoveInstance(queue),
                new TopologyChange.RequireImage(10),
                new TopologyChange.RemoveHost("shop"));
        assertThat(changes.stream().map(Object::getClass).distinct())
                .hasSameSizeAs(TopologyChange.class.getPermittedSubclasses());

        for (TopologyChange change : changes) {
            handle(new TopologyRequest.Change(change));
            handle(follow());
            roundTrip(core.snapshot());
            handle(new TopologyRequest.Leave("process"));
        }
    }

    @Test
    void aRequiredImageWaitsForANodeWithALeaseAndStaysInTheSnapshot() {
        handle(follow());

        assertThat(handle(new TopologyRequest.Change(new TopologyChange.RequireImage(10))))
                .isEmpty();
        assertThat(core.snapshot().topology()).containsExactly(new TopologyChange.RequireImage(10));
    }

    @Test
    void theTopologyStopsAtItsLimitAndIsCopiedInRepliesThatFitAFrame() {
        Random random = new Random(1);
        List<TopologyReply> replies = new ArrayList<>();
        for (int index = 0; index < 100; index++) {
            String incompressible = random.ints(4_000, 0x800, 0xd000)
                    .mapToObj(Character::toString)
                    .collect(Collectors.joining());
            replies.addAll(handle(new TopologyRequest.Change(
                    new TopologyChange.AddExchange("/", exchange("e" + index, Map.of("a", incompressible))))));
        }

        assertThat(replies.get(0)).isEqualTo(new TopologyReply.Done());
        assertThat(replies.get(99).toString()).contains("heap-size-max");
        assertThat(((TopologyReply.Changes) handle(follow()).get(0)).leaseMillis())
                .isZero();
    }

    private List<TopologyReply> handle(TopologyRequest request) {
        List<TopologyReply> replies = new ArrayList<>();
        roundTrip(new TopologyMessage.Command(
                request, kit.<TopologyReply>createTestProbe().ref()));
        core.handle(request, replies::add);
        TopologyCore.Decision decision = core.decide();
        decision.events().forEach(TopologyFormsTest::roundTrip);
        decision.replies().forEach(Runnable::run);
        replies.forEach(reply -> assertThat(roundTrip(reply)).isLessThan(FRAME_BYTES));
        return replies;
    }

    private static TopologyRequest follow() {
        return new TopologyRequest.Follow(2, "process", 3, 0, 0, true, false);
    }

    private static Exchange exchange(String name, Map<String, Object> arguments) {
        return new Exchange(name, ExchangeType.HEADERS, true, false, true, FieldTable.of(arguments));
    }

    private static int roundTrip(Object form) {
        Serialization serialization = SerializationExtension.get(kit.system());
        var serializer = serialization.findSerializerFor(form);
        byte[] bytes = serialization.serialize(form).get();
        assertThat(serialization
                        .deserialize(bytes, serializer.identifier(), Serializers.manifestFor(serializer, form))
                        .get())
                .isEqualTo(form);
        return bytes.length;
    }
}
