package akkord.protocol.door.mqtt.session;

import akkord.protocol.door.mqtt.packet.ClientPacket;
import akkord.protocol.door.mqtt.packet.ClientPacket.Connect;
import akkord.protocol.door.mqtt.packet.Message;
import akkord.protocol.door.mqtt.packet.MessageRecords;
import akkord.protocol.door.mqtt.packet.PacketWriter;
import akkord.protocol.door.mqtt.packet.ProtocolViolation;
import akkord.protocol.door.mqtt.packet.Reason;
import akkord.protocol.door.mqtt.packet.ReasonCode;
import akkord.protocol.door.mqtt.packet.ServerPacket;
import akkord.protocol.door.mqtt.packet.Version;
import akkord.protocol.door.mqtt.state.Checkpoint;
import akkord.protocol.door.mqtt.state.Owner;
import akkord.protocol.door.mqtt.state.Owners;
import akkord.protocol.door.mqtt.state.StateChange;
import akkord.protocol.door.mqtt.state.StateKey;
import akkord.protocol.grpc.v1.MqttNode;
import akkord.protocol.grpc.v1.MqttPresence;
import akkord.protocol.grpc.v1.MqttSession;
import akkord.protocol.grpc.v1.MqttWill;
import akkord.protocol.roster.ClientReport;
import akkord.protocol.security.authentication.UserSource;
import akkord.protocol.services.common.RecordProtos;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * One connection's use of a session, from CONNECT to its last checkpoint. The connection claims the client id in the state topic, and
 * acts on a write only when it has read that write back before any newer claim. A later owner therefore finds everything that this one
 * has promised to the client. One thread.
 */
public final class Session {

    public static final Reason OTHER_USER = new Reason(
            ReasonCode.NOT_AUTHORIZED,
            "another user has the session of this client id; an operator can end it with `akkord mqtt kick --end-session`");

    private static final Reason STATE_UNAVAILABLE =
            new Reason(ReasonCode.SERVER_BUSY, "the session could not be stored; connect again");

    private static final long REWRITE_PAUSE_MILLIS = 500;

    /** In the order in which they are passed; most connections skip some. */
    private enum Phase {
        /** The claim is being written, or the previous owner is handing over. */
        CLAIMING,
        SENDING_PREVIOUS_WILL,
        /** The first checkpoint is being written. */
        ESTABLISHING,
        /** The writes of earlier connections are being stopped. */
        FENCING,
        CONNECTED,
        /** The client's last messages are being written. */
        DRAINING,
        /** The last checkpoint is being written. */
        LEAVING,
        /** Ended while the previous will is being written. The claim stays until then, so that a newer connection waits. */
        WITHDRAWING,
        ENDED
    }

    /** The state that is needed only until CONNACK. */
    private static final class Opening {
        final Connect connect;
        final Identity identity;
        boolean isSessionPresent;
        boolean hasWaitBegun;
        boolean isWaitOver;

        /** Whether the presence that replaces the claim has been read back. */
        boolean isEstablished;

        /** The token of the previous connection, once this one has begun to mark it as offline. */
        long endedToken;

        final Set<MqttNode> earlierWriters = new LinkedHashSet<>(0);

        /** Null until the claim has been read back. */
        @Nullable
        Owners owners;

        Opening(Connect connect, Identity identity) {
            this.connect = connect;
            this.identity = identity;
        }
    }

    private final long token;
    private final SessionParts parts;
    private final ClientLink link;
    private final StateLog state;
    private final Outbox outbox;
    private final Subscriptions subscriptions;
    private final Deliveries deliveries;

    private final Version version;
    private final int keepAliveSeconds;
    private long expirySeconds;
    private Phase phase = Phase.CLAIMING;
    private @Nullable Opening opening;

    /** Null while it would hold nothing, as for a client that only receives. */
    private @Nullable Requests requests;

    /** Null before the first checkpoint, and once another node has marked the connection as offline or deleted it. */
    private @Nullable MqttPresence presence;

    private @Nullable Reason farewell;
    private boolean keepsWill = true;
    private boolean hasLostGroups;
    private boolean isFenced;
    private boolean isDeleted;
    private boolean isClosed;
    private boolean isAdvancing;

    public Session(
            Connect connect,
            Identity identity,
            SessionSettings settings,
            ClientLink link,
            StateLog state,
            Publishing publishing,
            Subscribing subscribing) {
        this.link = link;
        this.state = state;
        token = identity.token();
        opening = new Opening(connect, identity);
        expirySeconds = Math.min(connect.sessionExpirySeconds(), settings.sessionExpirySecondsMax());
        keepAliveSeconds = keepAliveSeconds(connect, settings.keepAliveSecondsMax());
        Runnable advance = this::advance;
        outbox = new Outbox(link, settings.checkpointDelayMillis(), advance, expirySeconds > 0);
        parts = new SessionParts(identity.clientId(), settings, link, outbox, publishing, subscribing, advance);
        subscriptions = new Subscriptions(parts);
        deliveries = new Deliveries(parts, subscriptions, PacketWriter.of(connect.version(), connect.limits()));
        version = connect.version();
    }

    public void start() {
        MqttPresence claim = MqttPresence.newBuilder()
                .setNode(Objects.requireNonNull(opening).identity.node())
                .setSinceMs(link.nowMillis())
                .build();
        write(List.of(StateKey.presence(parts.clientId(), token).set(claim)));
    }

    /** 0 if the client may stay silent for ever. */
    public int keepAliveSeconds() {
        return keepAliveSeconds;
    }

    public void describe(ClientReport report) {
        report.property("keep_alive", keepAliveSeconds());
        subscriptions.describe(report);
    }

    /** The shell passes no packet while this is false, and asks again after each callback. */
    public boolean wantsPackets() {
        return phase == Phase.CONNECTED && (requests == null || requests.hasRoom()) && !outbox.isOverfull();
    }

    /** Whether the session will never want another packet. */
    public boolean isEnding() {
        return phase.compareTo(Phase.CONNECTED) > 0;
    }

    /** The heap of the client's messages that are not acknowledged yet. */
    public long unwrittenBytes() {
        return requests == null ? 0 : requests.unwrittenBytes();
    }

    /** The heap beside {@link #unwrittenBytes}: that of the messages' writes, of subscriptions and of topic aliases. */
    public long keptBytes() {
        return subscriptions.heapBytes() + (requests == null ? 0 : requests.writesBytes() + requests.aliasBytes());
    }

    /** Call for every change of the client id from this connection's claim on, in the order of the state topic. */
    public void onOwners(Owners owners) {
        if (phase == Phase.ENDED) return;
        Owner own = owners.of(token);
        if (opening != null && own != null && own.isEstablished()) opening.isEstablished = true;
        if (own == null || !own.hasPresence() || (own.isEstablished() && !own.isOnline())) onOffline(own);
        else if (owners.hasNewerThan(own)) {
            isFenced = true;
            endNow(new Reason(ReasonCode.SESSION_TAKEN_OVER, "another connection uses this client id"));
        } else if (phase == Phase.CLAIMING) onClaimed(owners);
        else if (own.isOnline() && !isFenced) onStored(owners, own);
        advance();
    }

    /** Call {@link #advance} after the last packet of a read. */
    public void onPacket(ClientPacket packet) {
        try {
            if (packet instanceof ClientPacket.PubAck ack) deliveries.onPubAck(ack.packetId());
            else if (packet instanceof ClientPacket.PubRec ack) deliveries.onPubRec(ack.packetId(), ack.isRefused());
            else if (packet instanceof ClientPacket.PubComp ack) deliveries.onPubComp(ack.packetId());
            else if (packet instanceof ClientPacket.PubRel release) requests().onPubRel(release.packetId());
            else if (packet instanceof ClientPacket.PingReq) link.send(new ServerPacket.PingResp());
            else if (packet instanceof ClientPacket.Disconnect disconnect) onDisconnect(disconnect);
            else requests().add(packet);
        } catch (ProtocolViolation violation) {
            end(violation.reason());
        }
    }

    /**
     * Ends the connection once the messages that the client has sent are written and acknowledged.
     *
     * @param reason for the client and the log; null if the client has closed the connection
     */
    public void end(@Nullable Reason reason) {
        if (isEnding()) return;
        farewell = reason;
        if (phase == Phase.CLAIMING) release();
        else if (phase == Phase.SENDING_PREVIOUS_WILL) {
            phase = Phase.WITHDRAWING;
            close();
        } else {
            phase = Phase.DRAINING;
            requests().finish();
            advance();
        }
    }

    /** Ends the connection because its login has ended. If a directory has ended it, its groups no longer count for the will. */
    public void endWithLogin(Reason reason) {
        hasLostGroups =
                presence != null && UserSource.isDirectory(presence.getGroups().getSource());
        end(reason);
    }

    /** Ends the session without another write, after a bug in it or its shell. The last checkpoint stays valid. */
    public void abort() {
        release();
    }

    /** As {@link #abort()}, for a session whose position does not fit into memory. The client is told why. */
    public void abort(Reason reason) {
        farewell = reason;
        release();
    }

    /** Bounds how much of the log an idle session has to read again after its node has died. */
    public void checkpointIfMoved() {
        if (phase != Phase.CONNECTED || !outbox.isPersistent() || !subscriptions.hasMoved()) return;
        outbox.requireCheckpoint();
        advance();
    }

    /** Does whatever can be done now. */
    public void advance() {
        if (isAdvancing || (phase != Phase.CONNECTED && phase != Phase.DRAINING)) return;
        isAdvancing = true;
        try {
            if (requests != null) requests.advance();
            if (requests != null && requests.isBlank()) requests = null;
            if (phase == Phase.CONNECTED) deliveries.deliver();
            if (phase == Phase.CONNECTED && outbox.isCheckpointDue()) write(List.of(checkpoint()));
            if (phase == Phase.DRAINING) requests().advance();
            if (phase == Phase.DRAINING && requests().isDrained()) leave();
        } finally {
            isAdvancing = false;
        }
    }

    private Requests requests() {
        if (requests == null) requests = new Requests(parts, version, subscriptions, this::end);
        return requests;
    }

    private void onClaimed(Owners owners) {
        Opening own = Objects.requireNonNull(opening);
        boolean isFirst = own.owners == null;
        own.owners = owners;
        if (isFirst)
            parts.publishing().claimed(Objects.requireNonNull(owners.of(token)).generation());
        Owner previous = owners.current();
        if (parts.settings().bindsSessionsToUsers()
                && owners.belongsToOtherThan(own.identity.principal(), link.nowMillis())) end(OTHER_USER);
        else if (own.isWaitOver || !Takeover.shouldWaitFor(owners, token, state::isAlive)) takeOver(own, previous);
        else if (!own.hasWaitBegun) {
            own.hasWaitBegun = true;
            link.after(parts.settings().handoverTimeoutMillis(), () -> {
                own.isWaitOver = true;
                if (phase == Phase.CLAIMING) onClaimed(Objects.requireNonNull(own.owners));
            });
        }
    }

    /** The previous connection is ended and fenced before its will, so that none of its messages follows the will. */
    private void takeOver(Opening own, @Nullable Owner previous) {
        Takeover takeover = Takeover.from(previous, own.connect.cleanStart(), link.nowMillis());
        Message will = takeover.will();
        if (previous == null || will == null) establish(takeover.session());
        else if (previous.isOnline()) {
            if (own.endedToken != previous.token())
                write(List.of(StateKey.presence(parts.clientId(), previous.token())
                        .set(previous.offline(link.nowMillis()).build())));
            own.endedToken = previous.token();
        } else {
            phase = Phase.SENDING_PREVIOUS_WILL;
            fence(previous.presence().getWritersList(), () -> {
                if (phase == Phase.SENDING_PREVIOUS_WILL) publishWill(will, takeover.session());
                else release();
            });
        }
    }

    private void publishWill(Message will, @Nullable MqttSession inherited) {
        parts.publishing().publishWill(will, outcome -> {
            endIfUnknown(outcome);
            if (phase == Phase.SENDING_PREVIOUS_WILL) establish(inherited);
            else release();
        });
    }

    /** Ends the connection if the nodes cannot be fenced. Runs {@code then} in either case. */
    private void fence(Collection<MqttNode> writers, Runnable then) {
        if (writers.isEmpty()) then.run();
        else
            parts.publishing().fence(writers, outcome -> {
                endIfUnknown(outcome);
                then.run();
                advance();
            });
    }

    private void endIfUnknown(Outcome outcome) {
        if (outcome instanceof Outcome.Unknown unknown) end(new Reason(ReasonCode.SERVER_BUSY, unknown.why()));
    }

    private void establish(@Nullable MqttSession inherited) {
        Opening own = Objects.requireNonNull(opening);
        phase = Phase.ESTABLISHING;
        own.isSessionPresent = inherited != null;
        if (inherited != null) {
            subscriptions.restore(inherited);
            deliveries.restore(inherited);
            requests().restore(inherited);
        }
        Owner claim = Objects.requireNonNull(Objects.requireNonNull(own.owners).of(token));
        MqttPresence.Builder online = claim.presence().toBuilder()
                .setPhase(MqttPresence.Phase.PHASE_ONLINE)
                .setSinceMs(link.nowMillis())
                .setSessionExpirySeconds((int) expirySeconds)
                .setPrincipal(own.identity.principal())
                .setAddress(own.identity.address())
                .setProtocolLevel(own.connect.version().level());
        if (!own.identity.groups().getSource().isEmpty()) online.setGroups(own.identity.groups());
        ClientPacket.Will will = own.connect.will();
        if (will != null)
            online.setWill(MqttWill.newBuilder()
                    .setMessage(RecordProtos.proto(
                            MessageRecords.record(will.message().withPublisher(parts.clientId()))))
                    .setDelaySeconds((int) will.delaySeconds())
                    .setExpirySeconds((int) will.expirySeconds()));
        // The earlier writers are stored too, because this node may fail before it has fenced them.
        own.earlierWriters.addAll(Takeover.writers(own.owners, token, state::isAlive));
        own.earlierWriters.forEach(writer -> Owner.addWriter(online, writer));
        Owner.addWriter(online, own.identity.node());
        presence = online.build();
        write(List.of(checkpoint(), StateKey.presence(parts.clientId(), token).set(presence)));
    }

    private void onStored(Owners owners, Owner own) {
        // Shares the table's copy, which may hold a large will.
        if (presence != null) presence = own.presence();
        if (phase == Phase.ESTABLISHING) {
            phase = Phase.FENCING;
            Set<MqttNode> writers = Objects.requireNonNull(opening).earlierWriters;
            writers.addAll(Takeover.writers(owners, token, state::isAlive));
            fence(writers, () -> {
                if (phase == Phase.FENCING) accept();
            });
        }
        Checkpoint checkpoint = own.checkpoint();
        if (checkpoint != null && !isClosed) outbox.onStored(checkpoint.sequence());
    }

    private void accept() {
        Opening own = Objects.requireNonNull(opening);
        Connect connect = own.connect;
        SessionSettings settings = parts.settings();
        opening = null;
        phase = Phase.CONNECTED;
        link.send(new ServerPacket.ConnAck(
                own.isSessionPresent,
                connect.clientId().isEmpty() ? parts.clientId() : "",
                keepAliveSeconds == connect.keepAliveSeconds() ? -1 : keepAliveSeconds,
                expirySeconds == connect.sessionExpirySeconds() ? -1 : expirySeconds,
                settings.receiveMaximum(),
                Math.min(settings.packets().packetBytesMax(), parts.publishing().packetBytesMax()),
                settings.topicAliasesMax()));
        subscriptions.start();
    }

    /** Either this connection's last write has come back, or an operator or the reaper has ended the connection. */
    private void onOffline(@Nullable Owner own) {
        isFenced = true;
        isDeleted = own == null || !own.hasPresence();
        presence = null;
        if (phase == Phase.LEAVING) release();
        else if (own != null && own.presence().getKicked())
            endNow(new Reason(ReasonCode.ADMINISTRATIVE_ACTION, "an operator has disconnected this client"));
        else if (own == null)
            endNow(new Reason(ReasonCode.SERVER_BUSY, "the session has moved or ended; connect again"));
        else endNow(new Reason(ReasonCode.SERVER_BUSY, "the cluster has taken this node for dead; connect again"));
    }

    private void onDisconnect(ClientPacket.Disconnect disconnect) {
        long asked = disconnect.sessionExpirySeconds().orElse(expirySeconds);
        if (asked > 0 && !outbox.isPersistent())
            throw ProtocolViolation.protocolError("DISCONNECT cannot set a session expiry if that of CONNECT was 0");
        expirySeconds = Math.min(asked, parts.settings().sessionExpirySecondsMax());
        keepsWill = disconnect.keepsWill();
        end(null);
    }

    /** As {@link #end}, but the client does not wait for its last acknowledgements. */
    private void endNow(Reason reason) {
        end(reason);
        close();
    }

    private void leave() {
        phase = Phase.LEAVING;
        boolean wasAccepted = opening == null;
        close();
        List<StateChange> changes = new ArrayList<>();
        if (outbox.isPersistent() && !isDeleted) changes.add(checkpoint());
        parts.subscribing().close();
        MqttPresence last = presence;
        if (last != null) {
            MqttPresence.Builder offline = last.toBuilder()
                    .setPhase(MqttPresence.Phase.PHASE_OFFLINE)
                    .setConnectedMs(last.getSinceMs())
                    .setSinceMs(link.nowMillis())
                    .setSessionExpirySeconds((int) expirySeconds);
            if (!keepsWill || !wasAccepted) offline.clearWill();
            if (opening != null) offline.clearWriters().addAllWriters(opening.earlierWriters);
            else if (!requests().hasFailed()) offline.clearWriters();
            if (!offline.hasWill()) offline.clearGroups();
            else if (hasLostGroups) offline.getGroupsBuilder().clearNames().setUnknown(true);
            changes.add(StateKey.presence(parts.clientId(), token).set(offline.build()));
        }
        if (!changes.isEmpty()) writeLast(changes);
        if (last == null) release();
    }

    /**
     * The reaper deletes a released connection of which this node has read only the claim. A failed write may have made that
     * connection the session's only owner, so it repeats its last write until it has read more than its claim.
     */
    private void writeLast(List<StateChange> changes) {
        state.write(changes, () -> {
            if (opening == null || opening.isEstablished) release();
            else if (phase == Phase.LEAVING)
                link.after(REWRITE_PAUSE_MILLIS, () -> {
                    if (phase == Phase.LEAVING) writeLast(changes);
                });
        });
    }

    private void close() {
        if (isClosed) return;
        isClosed = true;
        if (farewell != null)
            link.send(
                    opening == null
                            ? new ServerPacket.Disconnect(farewell)
                            : new ServerPacket.ConnRefused(forConnAck(farewell)));
        link.close();
    }

    private void release() {
        if (phase == Phase.ENDED) return;
        phase = Phase.ENDED;
        close();
        parts.subscribing().close();
        state.release();
    }

    private StateChange checkpoint() {
        long sequence = outbox.beginCheckpoint();
        MqttSession.Builder stored = MqttSession.newBuilder().setSequence(sequence);
        // The last checkpoint does not wait for the one before, whose write may fail.
        if (!outbox.isStored(sequence - 1)) subscriptions.storeAllNext();
        subscriptions.store(stored);
        deliveries.store(stored);
        if (requests != null) requests.store(stored);
        StateKey key = stored.getBaseSequence() == 0
                ? StateKey.session(parts.clientId(), token)
                : StateKey.changes(parts.clientId(), token);
        return key.set(stored.build());
    }

    private void write(List<StateChange> changes) {
        state.write(changes, () -> endNow(STATE_UNAVAILABLE));
    }

    /** CONNACK lacks some of the codes of DISCONNECT. */
    private static Reason forConnAck(Reason reason) {
        return switch (reason.code()) {
            case SESSION_TAKEN_OVER, ADMINISTRATIVE_ACTION, SERVER_SHUTTING_DOWN, KEEP_ALIVE_TIMEOUT ->
                new Reason(ReasonCode.SERVER_UNAVAILABLE, reason.text());
            default -> reason;
        };
    }

    /** Only version 5 can tell the client another value. */
    private static int keepAliveSeconds(Connect connect, int max) {
        int asked = connect.keepAliveSeconds();
        return connect.version() == Version.V5 && max > 0 && (asked == 0 || asked > max) ? max : asked;
    }
}
