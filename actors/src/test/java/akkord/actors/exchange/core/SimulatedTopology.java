package akkord.actors.exchange.core;

import static org.assertj.core.api.Assertions.assertThat;

import akkord.protocol.exchange.CopyCore;
import akkord.protocol.exchange.Exchange;
import akkord.protocol.exchange.ExchangeType;
import akkord.protocol.exchange.Topology;
import akkord.protocol.exchange.TopologyChange;
import akkord.protocol.exchange.TopologyReply;
import akkord.protocol.exchange.TopologyRequest;
import akkord.protocol.metadata.MetadataImage;
import akkord.protocol.queue.field.FieldTable;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;

/**
 * One history of the topology's actor and three nodes. The actor dies before and after its writes, nodes are cut off, and the network
 * loses and reorders. A node with a lease must have every confirmed change.
 */
final class SimulatedTopology {

    /** A planted bug that the simulation must find. */
    enum Fault {
        NONE,
        FORGETS_FOLLOWERS,
        TICKS_TOO_OFTEN,
        /** A node counts its lease from the reply, and not from its request. */
        LEASE_FROM_THE_REPLY
    }

    private static final int LEASE_MILLIS = 500;
    private static final int FAULTY_STEPS = 2_000;
    private static final int HEALED_STEPS = 500;
    private static final TopologyCore.Limits LIMITS = new TopologyCore.Limits(Long.MAX_VALUE, LEASE_MILLIS, 10);

    /** Large, so that a copy takes several replies. */
    private static final FieldTable ARGUMENTS = FieldTable.of(Map.of("note", "x".repeat(4_000)));

    private final Random random;
    private final Fault fault;
    private final List<Node> nodes = List.of(new Node(1), new Node(2), new Node(3));
    private final List<Runnable> network = new ArrayList<>();
    private final List<TopologyEvent> journal = new ArrayList<>();
    private final Set<String> requested = new HashSet<>();
    private final Set<String> confirmed = new HashSet<>();
    private TopologySnapshot snapshot = new TopologySnapshot(List.of(), List.of());
    private TopologyCore actor;
    private long now;
    private long nextTickMillis;
    private long logIds;
    private boolean isHealed;

    SimulatedTopology(long seed, Fault fault) {
        this.random = new Random(seed * 0x9E3779B97F4A7C15L);
        this.fault = fault;
        recover();
    }

    void run() {
        for (int step = 0; step < FAULTY_STEPS; step++) step();
        isHealed = true;
        for (int step = 0; step < HEALED_STEPS; step++) step();
        assertThat(confirmed).as("the confirmed exchanges").isEqualTo(requested).hasSizeGreaterThan(10);
        for (Node node : nodes)
            assertThat(node.core.view().copy().exchanges("/"))
                    .as("the copy of node %d", node.id)
                    .map(Exchange::name)
                    .containsAll(confirmed);
    }

    private void step() {
        now += random.nextInt(10);
        if (!isHealed && random.nextInt(50) == 0) requested.add("e" + requested.size());
        for (String name : requested) if (!confirmed.contains(name) && random.nextInt(20) == 0) declare(name);
        nodes.forEach(Node::step);
        for (int left = 1 + network.size() / 3; left > 0 && !network.isEmpty(); left--)
            network.remove(random.nextInt(network.size())).run();
        if (random.nextBoolean()) write();
        for (Node node : nodes)
            if (now < node.core.view().leaseEndMillis())
                for (String name : confirmed)
                    if (node.core.view().copy().exchange("/", name) == null)
                        throw new AssertionError("node " + node.id + " routes without " + name);
    }

    private void declare(String name) {
        TopologyChange change = new TopologyChange.AddExchange(
                "/", new Exchange(name, ExchangeType.FANOUT, true, false, false, ARGUMENTS));
        transmit(() -> actor.handle(new TopologyRequest.Change(change), reply -> confirmed.add(name)));
    }

    private void transmit(Runnable delivery) {
        if (isHealed || random.nextInt(30) > 0) network.add(delivery);
    }

    private void write() {
        if (now >= nextTickMillis) {
            actor.tick(MetadataImage.EMPTY);
            scheduleTick();
        }
        TopologyCore.Decision decision = actor.decide();
        int death = isHealed ? 2 : random.nextInt(300);
        if (death > 0)
            decision.events().stream()
                    .filter(event -> fault != Fault.FORGETS_FOLLOWERS || event instanceof TopologyEvent.Changed)
                    .forEach(journal::add);
        if (death > 0 && fault == Fault.NONE && random.nextInt(50) == 0) {
            snapshot = actor.snapshot();
            journal.clear();
        }
        if (death > 1) decision.replies().forEach(Runnable::run);
        else recover();
    }

    private void recover() {
        actor = new TopologyCore(LIMITS, () -> ++logIds);
        actor.load(snapshot);
        journal.forEach(actor::replay);
        scheduleTick();
    }

    private void scheduleTick() {
        nextTickMillis = now + LEASE_MILLIS / TopologyCore.LEASE_TICKS / (fault == Fault.TICKS_TOO_OFTEN ? 2 : 1);
    }

    private final class Node {
        final int id;
        final CopyCore<Topology> core = new CopyCore<>(() -> new Topology(new Topology.Listener() {}), copy -> copy);
        long requests;
        long nextRequestMillis;

        /** Until then it neither sends nor handles a reply, but goes on routing. */
        long stalledUntilMillis;

        Runnable reply = () -> {};

        Node(int id) {
            this.id = id;
        }

        void step() {
            if (!isHealed && random.nextInt(300) == 0) stalledUntilMillis = now + random.nextInt(2 * LEASE_MILLIS);
            if (now < stalledUntilMillis) return;
            reply.run();
            reply = () -> {};
            if (now < nextRequestMillis || random.nextBoolean()) return;
            nextRequestMillis = now + LEASE_MILLIS / 2;
            long number = ++requests;
            long sentMillis = now;
            TopologyRequest follow = core.nextRequest(id, "process-" + id, 0, now);
            transmit(() -> actor.handle(
                    follow,
                    changes -> transmit(() -> {
                        if (number == requests) reply = () -> apply((TopologyReply.Changes) changes, sentMillis);
                    })));
        }

        void apply(TopologyReply.Changes changes, long sentMillis) {
            nextRequestMillis = now;
            core.apply(changes);
            core.renew(changes, fault == Fault.LEASE_FROM_THE_REPLY ? now : sentMillis);
        }
    }
}
