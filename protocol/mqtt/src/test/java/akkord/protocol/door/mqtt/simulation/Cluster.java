package akkord.protocol.door.mqtt.simulation;

import akkord.protocol.door.mqtt.packet.Message;
import akkord.protocol.door.mqtt.state.Owner;
import akkord.protocol.door.mqtt.state.Owners;
import akkord.protocol.door.mqtt.state.RetainedMessage;
import akkord.protocol.door.mqtt.state.RetainedMessages;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/** One history: three nodes and three clients under random faults, then a calm, after which the promises are checked. */
final class Cluster {

    private static final int STEPS = 1500;
    static final int RETAINED = 6;

    final List<Node> nodes = new ArrayList<>();
    final List<Client> clients = new ArrayList<>();
    final Map<String, Client.Sent> byPayload = new HashMap<>();
    final Logs logs;

    /** By client id: the newest connection that was sent its CONNACK. */
    final Map<String, Long> acceptedGenerations = new HashMap<>();

    /** The payloads of transactions, each with the clients that had subscribed before. */
    private final Map<String, List<Client>> transactional = new LinkedHashMap<>();

    private final boolean hasTransactions;

    /** No node freezes or is wrongly suspected, no write fails or is late, and no timeout passes while work is left. */
    final boolean isPunctual;

    /** Partitions lose their leaders and tails, and clients subscribe late. The order across partitions is not checked. */
    final boolean hasLosses;

    boolean hasFailingWrites;
    private final World world;
    private long epochs;

    Cluster(long seed, Fault fault, boolean hasLosses) {
        this.hasLosses = hasLosses;
        world = new World(seed, fault);
        logs = new Logs(world, () -> nodes.forEach(Node::onAppend));
        isPunctual = !hasLosses && world.oneIn(4);
        hasFailingWrites = !isPunctual;
        hasTransactions = !logs.isPlain && world.oneIn(2);
        for (int number = 0; number < RETAINED; number++)
            logs.retain(Client.message("kept/" + number, "kept " + number, 2, true));
        for (int id = 0; id < 3; id++) nodes.add(new Node(world, this, id, ++epochs));
        for (String id : List.of("a", "b", "c")) clients.add(new Client(world, this, id));
    }

    void run() {
        for (int step = 0; step < STEPS; step++) if (world.oneIn(8) || !world.step()) disturb();
        calmDown();
        clients.forEach(this::checkMessages);
        checkCurrentValues();
        checkTransactions();
        if (!logs.isPlain && !hasLosses && world.oneIn(4)) checkLongOutages();
        killAllConnections();
        clients.forEach(this::checkWills);
        checkTables();
    }

    /** Two values go to different partitions at some step of a client's SUBSCRIBE. Its node reads the newer one first, and the other partition may lose its leader. */
    void subscribeDuringWrites() {
        hasFailingWrites = false;
        Client client = clients.get(0);
        Node node = nodes.get(0);
        node.hasSlowReads = true;
        client.connect(node);
        while (!client.isConnected) world.check(world.step(), client.id, "gets no CONNACK");
        for (int steps = world.random.nextInt(20); steps > 0; steps--) world.step();
        boolean wasSubscribed = client.isSubscribed;
        logs.appendAfterOtherPartition(Client.message("live/level", "older", 1, false), 0);
        logs.appendAfterOtherPartition(Client.message("live/level", "newer", 1, false), 1);
        node.readMessages(List.of(Logs.PARTITIONS.get(1)));
        boolean hasOutage = !logs.isPlain && world.oneIn(2);
        if (hasOutage) {
            logs.appendAfterOtherPartition(Client.message("live/gate", "open", 1, true), 0);
            logs.loseLeader(0);
        }
        if (world.oneIn(2)) client.lose();
        world.settle();
        calmDown();
        world.check(client.isIdle(), client.id, "is not served although nothing fails");
        world.check(!hasOutage || client.received.containsKey("open"), client.id, "lacks the unread retained value");
        String last = client.lastPayloads.get("live/level");
        world.check(last == null ? !wasSubscribed : last.equals("newer"), client.id, "ends with", String.valueOf(last));
    }

    private void disturb() {
        Client client = world.anyOf(clients);
        Node node = world.anyOf(nodes);
        int choice = world.random.nextInt(100);
        if (!client.hasSocket() && !node.isDead) client.connect(node);
        else if (hasLosses && world.oneIn(12)) changeLeader();
        else if (choice < 5 && hasTransactions) writeInTransaction();
        else if (choice < 6 && hasTransactions) logs.commit();
        else if (choice < 58) client.publish();
        else if (choice < 66) client.publishValue();
        else if (choice < 70) node.hasSlowWrites = !node.hasSlowWrites && !node.isDead;
        else if (choice < 77) client.lose();
        else if (choice < 79) client.disconnect();
        else if (choice < 83) killOrRestart(node);
        else if (choice < 86) compact();
        else if (choice < 89) nodes.forEach(Node::sweep);
        else if (isPunctual) return;
        else if (choice < 94) world.pass(world.random.nextInt(2500));
        else if (choice < 97) {
            node.isFrozen = !node.isFrozen && !node.isDead;
            world.trace("node", node.self(), "is frozen:", node.isFrozen);
            if (node.isFrozen) clients.forEach(each -> each.loseIfAt(node));
        } else node.isSuspected = !node.isSuspected;
    }

    private void changeLeader() {
        for (Node node : nodes) node.hasSlowReads = world.oneIn(3);
        boolean hadLeaders = logs.leaderless < 0;
        if (hadLeaders) logs.loseLeader(world.random.nextInt(Logs.PARTITIONS.size()));
        if (!hadLeaders || !world.oneIn(3)) logs.elect(world.random.nextInt(4));
    }

    private void writeInTransaction() {
        String payload = "transactional " + transactional.size();
        transactional.put(
                payload, clients.stream().filter(client -> client.isSubscribed).toList());
        logs.appendInTransaction(world.random.nextInt(Logs.PARTITIONS.size()), payload);
    }

    /** The last transaction has stayed open during the other checks. */
    private void checkTransactions() {
        logs.commit();
        rest(2500);
        transactional.keySet().removeAll(logs.lost);
        transactional.forEach((payload, due) -> due.forEach(
                client -> world.check(client.received.containsKey(payload), client.id, "never gets", payload)));
    }

    private void killOrRestart(Node node) {
        world.trace(node.isDead ? "restarting" : "killing", node.self());
        if (node.isDead)
            nodes.set(node.self().getId(), new Node(world, this, node.self().getId(), ++epochs));
        else {
            node.kill();
            node.isSuspected = isPunctual || world.oneIn(2);
            clients.forEach(client -> client.loseIfAt(node));
        }
    }

    /** The topic's compaction lag keeps the records that a running node has not read. */
    private void compact() {
        logs.compactState(nodes.stream()
                .filter(node -> !node.isDead)
                .mapToLong(node -> node.stateOffset)
                .min()
                .orElse(logs.stateEnd));
    }

    private void calmDown() {
        world.trace("the faults end");
        hasFailingWrites = false;
        if (logs.leaderless >= 0) logs.elect(0);
        if (hasLosses) for (Client client : clients) if (!client.isSubscribed) client.lose();
        for (Node node : List.copyOf(nodes)) {
            node.isFrozen = false;
            node.hasSlowReads = false;
            node.hasSlowWrites = false;
            node.isSuspected = false;
            if (node.isDead) killOrRestart(node);
        }
        for (int round = 0; round < 8; round++) {
            for (Client client : clients) if (!client.hasSocket()) client.connect(world.anyOf(nodes));
            rest(2500);
        }
    }

    /** One node dies for good, with its clients. The other clients close their sockets. */
    private void killAllConnections() {
        Node victim = world.anyOf(nodes);
        killOrRestart(victim);
        victim.isSuspected = true;
        for (Client client : clients) client.sockets.forEach(Connection::closeFromClient);
        rest(2500);
        rest(Node.CLAIM_TIMEOUT_MILLIS);
        rest(2500);
    }

    private void rest(long millis) {
        world.settle();
        world.pass(millis);
        nodes.forEach(Node::sweep);
        world.settle();
    }

    private void checkMessages(Client client) {
        world.check(client.isIdle(), client.id, "is not served although nothing fails");
        for (int number = 0; number < RETAINED; number++)
            world.check(client.received.containsKey("kept " + number), client.id, "lacks the retained message", number);
        List<String> log = logs.payloadsOf(client.id);
        for (Client.Sent sent : client.sent) {
            int copies = Collections.frequency(log, sent.payload());
            world.check(
                    copies == 1 || (copies > 1 && sent.message.qos() == 1),
                    "the log has",
                    copies,
                    "copies of",
                    sent.payload());
            if (logs.lost.contains(sent.payload())) continue;
            for (Client subscriber : sent.dueTo)
                world.check(
                        subscriber.received.containsKey(sent.payload()), subscriber.id, "never gets", sent.payload());
        }
    }

    /**
     * All nodes have the same retained messages, and each is the last value that every subscriber has got. A value of QoS 0 may have been
     * lost with a connection. A message of an earlier connection never ends
     * up replacing that of a later one, except at QoS 2, where the later connection may have resent it.
     */
    private void checkCurrentValues() {
        nodes.forEach(Node::readRetained);
        RetainedMessages retained = nodes.get(0).retained;
        for (String topic = retained.topicAfter(""); topic != null; topic = retained.topicAfter(topic)) {
            if (hasLostLastValue(topic)) continue;
            RetainedMessage each = Objects.requireNonNull(retained.get(topic));
            Message current = each.message();
            String payload = current.payload().toStringUtf8();
            for (Node node : nodes)
                world.check(
                        each.equals(node.retained.get(current.topic())), "the nodes disagree about", current.topic());
            for (Client client : clients) {
                String last = client.lastValues.get(current.topic());
                world.check(
                        payload.equals(last) || current.qos() == 0,
                        client.id,
                        "has",
                        String.valueOf(last),
                        "instead of",
                        payload);
            }
        }
        for (Client client : clients) {
            RetainedMessage current = retained.get("live/" + client.id);
            Client.Sent kept = current == null
                    ? null
                    : byPayload.get(current.message().payload().toStringUtf8());
            if (kept == null || kept.message.qos() == 2 || hasLostLastValue(kept.message.topic())) continue;
            for (Client.Sent later : client.sent.subList(kept.number + 1, client.sent.size()))
                world.check(
                        !later.message.retain()
                                || later.message.qos() == 2
                                || !later.message.topic().equals(kept.message.topic()),
                        kept.payload(),
                        "has replaced",
                        later.payload());
        }
        checkReturningSubscriber();
        checkLateWrite();
        if (world.oneIn(4)) checkLostAcknowledgements();
        if (hasLosses) checkLeavingDuringElection();
        if (hasLosses) checkStartWithoutLeader();
    }

    /** A subscriber leaves a node that has not noticed the loss of a value yet. The next value has the same offset. */
    private void checkLeavingDuringElection() {
        Client away = world.anyOf(clients);
        logs.append(Client.message("live/pump", "lost", 1, true));
        rest(2500);
        for (Node node : nodes) node.hasSlowReads = true;
        logs.loseLeader(Logs.partitionOf("live/pump"));
        logs.elect(1);
        logs.append(Client.message("live/pump", "running", 1, true));
        away.disconnect();
        world.settle();
        calmDown();
        for (Client client : clients)
            world.check(
                    "running".equals(client.lastValues.get("live/pump")),
                    client.id,
                    "skips the value at a reused offset");
    }

    /** A client subscribes at a node that has started while a partition has no leader, and then moves. */
    private void checkStartWithoutLeader() {
        for (String topic : List.of("live/0", "live/1"))
            for (String value : List.of("old", "current")) logs.append(Client.message(topic, value, 1, true));
        logs.loseLeader(Logs.partitionOf("live/0"));
        killOrRestart(nodes.get(0));
        killOrRestart(nodes.get(0));
        Client late = new Client(world, this, "late");
        late.connect(nodes.get(0));
        rest(2500);
        world.check("current".equals(late.lastValues.get("live/1")), "the other partition's value is held back");
        logs.appendAfterOtherPartition(Client.message("live/0", "newer", 1, false), Logs.partitionOf("live/1"));
        world.settle();
        late.disconnect();
        world.settle();
        late.connect(world.anyOf(nodes));
        calmDown();
        world.check("current".equals(late.lastValues.get("live/0")), "the held-back value never comes");
        world.check("newer".equals(late.lastPayloads.get("live/0")), "the held-back value follows a newer one");
    }

    /**
     * One topic has values in both partitions, and one of them stays without a leader, twice. Meanwhile nodes restart and sessions move.
     * A further session begins during the first outage, and returns during the second.
     */
    private void checkLongOutages() {
        int absent = world.random.nextInt(2);
        Client late = new Client(world, this, "late");
        List<String> values = new ArrayList<>();
        for (int outage = 0; outage < 2; outage++) {
            for (Client client : clients) if (world.oneIn(3)) client.disconnect();
            world.settle();
            for (int count = 0; count < 4; count++) {
                appendValue(values, world.random.nextInt(2));
                if (world.oneIn(2)) world.settle();
            }
            logs.loseLeader(absent);
            Node stopped = world.anyOf(nodes);
            killOrRestart(stopped);
            killOrRestart(stopped);
            Node started = nodes.get(stopped.self().getId());
            RetainedMessages shard = started.followRetained("rerouted");
            late.connect(started);
            for (int round = 0; round < 3; round++) {
                appendValue(values, 1 - absent);
                for (Client client : clients) if (!client.hasSocket()) client.connect(world.anyOf(nodes));
                rest(2500);
                nodes.forEach(Node::outlastWaits);
                world.settle();
            }
            if (outage == 0) late.disconnect();
            world.settle();
            logs.elect(0);
            calmDown();
            String kept = Objects.requireNonNull(shard.get("rerouted"))
                    .message()
                    .payload()
                    .toStringUtf8();
            world.check(kept.equals(values.get(values.size() - 1)), "the older value", kept, "stays retained");
            for (Client client : clients) {
                world.check(client.received.keySet().containsAll(values), client.id, "loses a value in an outage");
                checkLastValue(client, values);
            }
        }
        checkLastValue(late, values);
    }

    private void appendValue(List<String> values, int partition) {
        String value = "level " + values.size();
        values.add(value);
        logs.appendAfterOtherPartition(
                Client.message("live/level", value, 2, partition == 0 && world.oneIn(2)), partition);
        logs.appendAfterOtherPartition(Client.message("rerouted", value, 1, true), partition);
    }

    private void checkLastValue(Client client, List<String> values) {
        String last = String.valueOf(client.lastPayloads.get("live/level"));
        world.check(last.equals(values.get(values.size() - 1)), client.id, "ends an outage with the older value", last);
    }

    /** Only the nodes and subscribers that had read such a value have it. */
    private boolean hasLostLastValue(String topic) {
        return logs.all.stream()
                .filter(message -> message.retain() && message.topic().equals(topic))
                .reduce((earlier, later) -> later)
                .filter(last -> logs.lost.contains(last.payload().toStringUtf8()))
                .isPresent();
    }

    /** A value is under way while its client moves to another node and publishes the next one. */
    private void checkLateWrite() {
        Client device = world.anyOf(clients);
        Node slow = device.sockets.get(device.sockets.size() - 1).node;
        slow.hasSlowWrites = true;
        device.retain("live/gate", "open");
        world.settle();
        device.lose();
        device.connect(nodes.get((nodes.indexOf(slow) + 1) % nodes.size()));
        rest(2500);
        device.retain("live/gate", "closed");
        world.settle();
        slow.hasSlowWrites = false;
        rest(2500);
        for (Client client : clients)
            world.check(
                    "closed".equals(client.lastValues.get("live/gate")),
                    client.id,
                    "ends with the value of an earlier connection");
    }

    /** A value of QoS 1 is resent to two further connections. The newer value has any QoS. */
    private void checkLostAcknowledgements() {
        Client client = world.anyOf(clients);
        client.losesAcknowledgements = true;
        logs.append(Client.message("live/fan", "slow", 1, true));
        logs.append(Client.message("live/fan", "fast", world.random.nextInt(3), true));
        for (int round = 0; round < 2; round++) {
            rest(2500);
            client.lose();
            client.connect(world.anyOf(nodes));
        }
        client.losesAcknowledgements = false;
        rest(2500);
        world.check("fast".equals(client.lastValues.get("live/fan")), client.id, "ends with a resent older value");
    }

    /** A value of QoS 0 follows one of QoS 1 while a subscriber is away. */
    private void checkReturningSubscriber() {
        Client away = clients.get(0);
        away.disconnect();
        world.settle();
        logs.append(Client.message("live/door", "offline", 1, true));
        logs.append(Client.message("live/door", "online", 0, true));
        world.settle();
        away.connect(world.anyOf(nodes));
        rest(2500);
        world.check(
                "online".equals(away.lastValues.get("live/door")),
                away.id,
                "has missed the current value while it was away");
    }

    private void checkWills(Client client) {
        List<String> log = logs.payloadsOf(client.id);
        for (int number : client.willsDue)
            world.check(log.contains(client.will(number)), client.will(number), "is not published");
        if (!isPunctual) return;
        for (int number : client.willsDue)
            for (Client.Sent sent : client.sent)
                world.check(
                        client.firstSentOn.getOrDefault(sent.number, 0) <= number
                                || log.lastIndexOf(client.will(number)) < log.indexOf(sent.payload()),
                        client.will(number),
                        "follows the later connection's message",
                        sent.payload());
    }

    /** Also for a node that starts from the compacted topic. */
    private void checkTables() {
        compact();
        List<Node> readers =
                new ArrayList<>(nodes.stream().filter(node -> !node.isDead).toList());
        readers.add(new Node(world, this, 0, ++epochs));
        for (Client client : clients) {
            Owners owners = readers.get(0).table.get(client.id);
            Owner current = owners.current();
            world.check(
                    owners.all().size() == 1 && current != null && !current.isOnline(),
                    "records are left over:",
                    owners);
            for (Node reader : readers)
                world.check(reader.table.get(client.id).equals(owners), "the nodes disagree about", client.id);
        }
    }
}
