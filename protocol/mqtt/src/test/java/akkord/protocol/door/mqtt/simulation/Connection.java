package akkord.protocol.door.mqtt.simulation;

import akkord.protocol.domain.TopicIdPartition;
import akkord.protocol.door.mqtt.packet.ClientPacket;
import akkord.protocol.door.mqtt.packet.Message;
import akkord.protocol.door.mqtt.packet.MessageRecords;
import akkord.protocol.door.mqtt.packet.PacketLimits;
import akkord.protocol.door.mqtt.packet.Reason;
import akkord.protocol.door.mqtt.packet.ServerPacket;
import akkord.protocol.door.mqtt.session.ClientLink;
import akkord.protocol.door.mqtt.session.Identity;
import akkord.protocol.door.mqtt.session.Outcome;
import akkord.protocol.door.mqtt.session.Publishing;
import akkord.protocol.door.mqtt.session.Session;
import akkord.protocol.door.mqtt.session.SessionSettings;
import akkord.protocol.door.mqtt.session.StateLog;
import akkord.protocol.door.mqtt.session.Subscribing;
import akkord.protocol.door.mqtt.state.Checkpoint;
import akkord.protocol.door.mqtt.state.HeapTable;
import akkord.protocol.door.mqtt.state.Offsets;
import akkord.protocol.door.mqtt.state.Origin;
import akkord.protocol.door.mqtt.state.Owner;
import akkord.protocol.door.mqtt.state.Owners;
import akkord.protocol.door.mqtt.state.RetainedMessage;
import akkord.protocol.door.mqtt.state.RetainedMessages;
import akkord.protocol.door.mqtt.state.SessionCopy;
import akkord.protocol.door.mqtt.state.StateChange;
import akkord.protocol.door.mqtt.state.StateKey;
import akkord.protocol.grpc.v1.MqttInFlight;
import akkord.protocol.grpc.v1.MqttNode;
import akkord.protocol.grpc.v1.MqttOffset;
import akkord.protocol.grpc.v1.MqttSession;
import akkord.protocol.grpc.v1.MqttShardPage;
import akkord.protocol.grpc.v1.MqttSlot;
import akkord.protocol.services.client.EpochOffset;
import akkord.protocol.services.fanout.core.Inbox;
import akkord.protocol.services.fanout.core.Match;
import akkord.protocol.services.fanout.core.PartitionLanes;
import com.google.common.collect.Lists;
import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** A socket, and the shell of a real {@link Session} on a simulated node. The {@link Fault}s are planted here. */
final class Connection implements ClientLink, StateLog, Publishing {

    static final SessionSettings SETTINGS = new SessionSettings(
            new PacketLimits(1 << 20, 1 << 16, 16, 16, 16),
            100,
            3,
            4,
            16,
            1 << 20,
            1000,
            0,
            ClientPacket.FOREVER_SECONDS,
            1000,
            2000,
            false);

    final long token;
    final Node node;
    private final World world;
    private final Logs logs;
    private final String clientId;
    private final Session session;
    private final SessionCopy copy;
    private final Consumer<ServerPacket> client;
    private final Runnable onClosed;
    private final World.Channel toServer;
    private final World.Channel toClient;
    private final Queue<ClientPacket> undecoded = new ArrayDeque<>();
    private final Map<Integer, MqttInFlight> beforePubRec = new HashMap<>();
    private @Nullable Owners lastOwners;
    private long producerId = -1;
    private long generation;
    private int nextSequence;
    private int unread;
    private boolean isBroken;
    private boolean isCut;
    private boolean isClaimed;
    private boolean isClosed;
    private boolean hasInputEnded;

    Connection(Node node, ClientPacket.Connect connect, Consumer<ServerPacket> client, Runnable onClosed) {
        this.node = node;
        this.client = client;
        this.onClosed = onClosed;
        world = node.world;
        logs = node.cluster.logs;
        token = world.random.nextLong();
        clientId = connect.clientId();
        copy = new SessionCopy(node.records);
        toServer = world.channel(() -> true);
        toClient = world.channel(() -> true);
        session = new Session(
                connect,
                new Identity(clientId, token, node.self(), "User:a", ""),
                SETTINGS,
                this,
                this,
                this,
                new Reads());
        toServer.add(() -> run(() -> {
            Node holder = node.holder();
            if (holder.stateOffset < node.stateOffset && world.fault != Fault.TAKES_OLD_SNAPSHOT) holder.readState();
            copy.load(holder.table.get(clientId), holder.stateOffset);
            node.connections.put(token, this);
            session.start();
        }));
    }

    void fromClient(ClientPacket packet) {
        if (!isCut) toServer.add(() -> run(() -> undecoded.add(packet)));
    }

    /** The client closes the socket after what it has sent. */
    void closeFromClient() {
        toServer.add(() -> run(() -> hasInputEnded = node.connections.containsKey(token)));
        isCut = true;
        toClient.clear();
    }

    /** The packets on their way are lost, and the node does not notice until {@link #closeFromClient}. */
    void cut() {
        isCut = true;
        toServer.clear();
        toClient.clear();
    }

    void onRecord(long offset, StateChange change) {
        Owners owners = change.key().name().equals(clientId) ? copy.apply(offset, change) : null;
        if (owners == null) return;
        isClaimed |= owners.of(token) != null;
        if (isClaimed) node.post(() -> onOwners(owners));
    }

    private void onOwners(Owners owners) {
        lastOwners = owners;
        Owner own = owners.of(token);
        boolean isBlind = world.fault == Fault.IGNORES_NEWER_CLAIMS && own != null && own.isOnline();
        session.onOwners(isBlind ? new Owners(clientId, List.of(own)) : owners);
        world.check(
                isClosed || own == null || !own.isOnline() || !owners.hasNewerThan(own),
                clientId,
                "keeps a connection after a newer one has claimed its id");
        decode();
    }

    @Override
    public long nowMillis() {
        return world.nowMillis;
    }

    @Override
    public void after(long delayMillis, Runnable task) {
        if (delayMillis == 0) run(task);
        else world.after(delayMillis, () -> run(task));
    }

    @Override
    public void send(ServerPacket packet) {
        if (packet instanceof ServerPacket.ConnAck)
            node.cluster.acceptedGenerations.merge(clientId, generation, Math::max);
        unread++;
        if (isCut) return;
        toClient.add(() -> {
            if (unread-- >= 4) run(session::advance);
            client.accept(packet);
        });
    }

    @Override
    public boolean isWritable() {
        return unread < 4;
    }

    @Override
    public void close() {
        isClosed = true;
        if (!isCut) toClient.add(onClosed);
    }

    @Override
    public void log(Reason reason) {}

    @Override
    public void write(List<StateChange> changes, Runnable onFailure) {
        List<StateChange> written = changes.stream().map(this::withFault).toList();
        node.write(node.toState, () -> false, () -> logs.write(written), outcome -> {
            if (!(outcome instanceof Outcome.Written)) run(onFailure);
        });
    }

    @Override
    public boolean isAlive(MqttNode other) {
        return world.fault != Fault.SKIPS_HANDOVER && node.isAlive(other);
    }

    @Override
    public void release() {
        node.post(() -> {
            node.connections.remove(token);
            node.review(clientId);
        });
    }

    @Override
    public void claimed(long ownGeneration) {
        generation = ownGeneration;
    }

    @Override
    public int packetBytesMax() {
        return Integer.MAX_VALUE;
    }

    @Override
    public @Nullable Reason refusal(Message message) {
        return null;
    }

    @Override
    public void admitRetained(Message message, Consumer<Outcome> done) {
        run(() -> done.accept(Outcome.WRITTEN));
    }

    @Override
    public void append(Message message, Consumer<Outcome> done) {
        boolean isEarly = world.fault == Fault.ACKNOWLEDGES_BEFORE_WRITING;
        publishOwn(() -> logs.append(message), isEarly ? late -> {} : done);
        if (isEarly) run(() -> done.accept(Outcome.WRITTEN));
    }

    @Override
    public void reserve(Message message, int packetId, Consumer<@Nullable MqttSlot> done) {
        if (producerId < 0) producerId = logs.producerIds++;
        if (message.retain()) node.readRetained();
        MqttSlot slot = MqttSlot.newBuilder()
                .setPacketId(packetId)
                .setProducerId(producerId)
                .setSequence(nextSequence)
                .build();
        run(() -> done.accept(slot));
    }

    @Override
    public void appendOnce(Message message, MqttSlot slot, Consumer<Outcome> done) {
        publishOwn(() -> logs.appendOnce(message, slot), outcome -> {
            if (slot.getProducerId() == producerId) nextSequence++;
            done.accept(outcome);
        });
    }

    @Override
    public void publishWill(Message will, Consumer<Outcome> done) {
        publish(node.toMessages, () -> logs.append(will), done);
    }

    @Override
    public void fence(Collection<MqttNode> writers, Consumer<Outcome> done) {
        node.write(node.toState, () -> false, () -> logs.revoke(writers), outcome -> run(() -> done.accept(outcome)));
    }

    private void publishOwn(Runnable append, Consumer<Outcome> done) {
        BooleanSupplier passes = node.permit(() -> node.table.get(clientId).isHeldBy(token));
        node.write(
                node.toMessages,
                () -> isBroken || !passes.getAsBoolean(),
                () -> {
                    world.check(
                            node.cluster.acceptedGenerations.getOrDefault(clientId, 0L) <= generation,
                            clientId,
                            "writes after its successor's CONNACK");
                    append.run();
                },
                reporting(done));
    }

    private void publish(World.Channel channel, Runnable append, Consumer<Outcome> done) {
        node.write(channel, () -> isBroken, append, reporting(done));
    }

    private Consumer<Outcome> reporting(Consumer<Outcome> done) {
        return outcome -> {
            isBroken |= outcome instanceof Outcome.Unknown;
            run(() -> done.accept(outcome));
        };
    }

    private void run(Runnable task) {
        node.post(() -> {
            task.run();
            decode();
        });
    }

    private void decode() {
        while (!undecoded.isEmpty() && session.wantsPackets()) {
            session.onPacket(undecoded.remove());
            if (undecoded.isEmpty() || !session.wantsPackets() || world.oneIn(2)) session.advance();
        }
        if (hasInputEnded && undecoded.isEmpty()) session.end(null);
    }

    private StateChange withFault(StateChange change) {
        ByteString value = change.value();
        if (world.fault == Fault.NONE || change.key().kind() != StateKey.Kind.SESSION || value == null) return change;
        MqttSession.Builder stored;
        try {
            stored = MqttSession.parseFrom(value).toBuilder();
        } catch (InvalidProtocolBufferException impossible) {
            throw new AssertionError(impossible);
        }
        switch (world.fault) {
            case FORGETS_RECEIVED_IDS -> stored.clearReceived();
            case FORGETS_IN_FLIGHT -> stored.clearInFlight();
            case FORGETS_DUE_RETAINED ->
                stored.getSubscriptionsBuilderList().forEach(each -> each.clearRetainedAfter());
            case FORGETS_HELD_BACK -> stored.getSubscriptionsBuilderList().forEach(each -> each.clearHeldBack());
            case STORES_PRESENT_EPOCHS ->
                stored.getPositionBuilderList()
                        .forEach(each -> each.setLeaderEpoch(logs.epoch(Offsets.partition(each.build()))));
            case FORGETS_PUBREC -> {
                for (MqttInFlight.Builder each : stored.getInFlightBuilderList()) {
                    if (each.hasRecord()) beforePubRec.put(each.getPacketId(), each.build());
                    else
                        each.mergeFrom(
                                beforePubRec.getOrDefault(each.getPacketId(), MqttInFlight.getDefaultInstance()));
                }
            }
            case TRUSTS_UNREAD_CHECKPOINTS ->
                confirm(new Checkpoint(stored.getSequence(), stored.getSequence(), value, null, List.of(), 0));
            default -> {}
        }
        return change.key().set(stored.build());
    }

    private void confirm(Checkpoint checkpoint) {
        Owner own = lastOwners == null ? null : lastOwners.of(token);
        if (own != null && own.isOnline())
            run(() -> session.onOwners(new Owners(clientId, List.of(new Owner(token, own.presence(), checkpoint)))));
    }

    private final class Reads implements Subscribing {
        private @Nullable Inbox inbox;

        @Override
        public @Nullable Reason refusal(String filter) {
            return null;
        }

        @Override
        public @Nullable Reason refusalToGrow(boolean isPersistent, long bytes) {
            return null;
        }

        @Override
        public boolean mayReceive(Message message, @Nullable String storedIn) {
            return true;
        }

        @Override
        public void resumeLog(String filter, Map<TopicIdPartition, EpochOffset> position) {}

        @Override
        public Map<TopicIdPartition, EpochOffset> logPosition(String filter) {
            return Map.of();
        }

        @Override
        public void prepare(List<String> filters, Runnable done) {
            run(() -> {
                node.readMessages();
                run(done);
            });
        }

        /** The probe never reports, so the session's timer must suffice. */
        @Override
        public Probe probe(List<String> filters, Runnable onReady) {
            Inbox own = node.dispatcher.open(() -> {});
            for (String filter : filters) node.dispatcher.addFilter(own, filter);
            return new Probe() {
                @Override
                public void skipDue() {
                    node.dispatcher.skipDue(own);
                }

                @Override
                public boolean hasReached(Map<TopicIdPartition, EpochOffset> goal) {
                    return node.dispatcher.unreached(own, goal).isEmpty();
                }

                @Override
                public Map<TopicIdPartition, EpochOffset> close() {
                    Map<TopicIdPartition, EpochOffset> last = node.dispatcher.position(own);
                    node.dispatcher.close(own);
                    return last;
                }
            };
        }

        /** A node without slow reads takes all partitions in one step, so its heads are a consistent cut. */
        @Override
        public void findEnds(Consumer<Map<TopicIdPartition, EpochOffset>> done) {
            if (!node.hasSlowReads) done.accept(heads());
            else
                run(() -> {
                    node.readMessages();
                    Map<TopicIdPartition, EpochOffset> ends = new HashMap<>(heads());
                    for (TopicIdPartition each : Logs.PARTITIONS)
                        if (logs.isLeaderless(each)) ends.put(each, EpochOffset.endOf(logs.epoch(each)));
                    run(() -> done.accept(ends));
                });
        }

        @Override
        public List<String> withoutRetained(List<String> filters) {
            // The node of every other connection does not hold the shard.
            if (token % 2 == 0) return List.of();
            RetainedMessages held = retained(node);
            if (!node.unreached(heads()).isEmpty()) return List.of();
            return filters.stream()
                    .filter(filter -> held.search(new RetainedMessages.Matcher(List.of(filter)), "")
                                    .getEntriesCount()
                            == 0)
                    .toList();
        }

        @Override
        public void syncRetained(Runnable done) {
            run(() -> {
                node.readMessages();
                run(done);
            });
        }

        @Override
        public boolean isLost(Origin origin) {
            return node.dispatcher.isLost(origin.partition(), origin.offset(), origin.leaderEpoch());
        }

        @Override
        public boolean isLeaderless(TopicIdPartition partition) {
            return logs.isLeaderless(partition);
        }

        @Override
        public boolean waitsFor(String mqttTopic, TopicIdPartition partition) {
            return world.fault != Fault.OVERTAKES_HELD_BACK;
        }

        @Override
        public Map<TopicIdPartition, EpochOffset> heads() {
            return node.dispatcher.heads();
        }

        @Override
        public void resume(Map<TopicIdPartition, EpochOffset> position, List<String> filters) {
            if (world.fault == Fault.FORGETS_TRANSACTIONAL_LANE)
                position.keySet().removeIf(PartitionLanes::isTransactional);
            if (position.keySet().stream().anyMatch(PartitionLanes::isTransactional)) node.split();
            inbox = node.dispatcher.resume(position, filters, () -> run(session::advance));
        }

        @Override
        public void add(String filter) {
            if (inbox == null) inbox = node.dispatcher.open(() -> run(session::advance));
            node.dispatcher.addFilter(inbox, filter);
        }

        @Override
        public void remove(String filter) {
            if (inbox != null) node.dispatcher.removeFilter(inbox, filter);
        }

        @Override
        public void sendCounters(String filter) {}

        @Override
        public @Nullable Match poll() {
            return inbox == null ? null : node.dispatcher.poll(inbox);
        }

        @Override
        public @Nullable SharedDelivery pollShared() {
            return null;
        }

        @Override
        public Map<TopicIdPartition, EpochOffset> position() {
            return inbox == null || world.fault == Fault.STORES_HEADS ? heads() : node.dispatcher.position(inbox);
        }

        @Override
        public boolean isDeleted(Origin origin) {
            return false;
        }

        @Override
        public void read(TopicIdPartition partition, EpochOffset at, Consumer<@Nullable Message> done) {
            Message message = node.log(partition).stream()
                    .filter(record -> record.offset() == at.offset() && at.includes(record.leaderEpoch()))
                    .map(record -> MessageRecords.message(record.keyText(), record.valueOrEmpty(), record.headers()))
                    .findFirst()
                    .orElse(null);
            run(() -> done.accept(message));
        }

        @Override
        public void searchRetained(List<String> filters, String afterKey, Consumer<MqttShardPage> done) {
            run(() -> {
                Node holder = node.holder();
                MqttShardPage all = retained(holder).search(new RetainedMessages.Matcher(filters), afterKey);
                MqttShardPage page = all.getEntriesCount() < 3
                        ? all
                        : MqttShardPage.newBuilder()
                                .addAllEntries(all.getEntriesList().subList(0, 2))
                                .setScannedTo(all.getEntries(1).getKey())
                                .build();
                List<MqttOffset> unreached = Offsets.stored(holder.unreached(heads()));
                run(() ->
                        done.accept(page.toBuilder().addAllUnreached(unreached).build()));
            });
        }

        private RetainedMessages retained(Node holder) {
            if (world.fault != Fault.ASKS_HOLDER_THAT_IS_BEHIND) holder.readRetained();
            if (world.fault != Fault.KNOWS_NO_NEWER_RETAINED) return holder.retained;
            RetainedMessages outdated = new RetainedMessages(HeapTable::new);
            logs.retained.forEach(outdated::set);
            for (Message each : Lists.reverse(logs.all))
                if (each.retain()) outdated.set(new RetainedMessage(each, null));
            return outdated;
        }

        @Override
        public void close() {
            if (inbox != null) node.dispatcher.close(inbox);
        }
    }
}
