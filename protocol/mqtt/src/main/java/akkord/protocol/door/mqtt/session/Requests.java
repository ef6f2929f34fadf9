package akkord.protocol.door.mqtt.session;

import akkord.protocol.door.mqtt.packet.ClientPacket;
import akkord.protocol.door.mqtt.packet.ClientPacket.Publish;
import akkord.protocol.door.mqtt.packet.Message;
import akkord.protocol.door.mqtt.packet.ProtocolViolation;
import akkord.protocol.door.mqtt.packet.Reason;
import akkord.protocol.door.mqtt.packet.ReasonCode;
import akkord.protocol.door.mqtt.packet.Version;
import akkord.protocol.grpc.v1.MqttSession;
import com.google.common.collect.Lists;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.Iterator;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Runs a client's PUBLISH, SUBSCRIBE and UNSUBSCRIBE in their order. Messages are written several at a time. A change of subscriptions
 * waits for the earlier messages, and later messages wait for it.
 */
final class Requests {

    private final SessionParts parts;
    private final Version version;
    private final Consumer<Reason> fail;
    private final Subscriptions subscriptions;
    private final ArrayDeque<ClientPacket> waiting = new ArrayDeque<>(1);
    private Map<Integer, String> aliases = Map.of();

    /** Null until the client publishes, which many never do. */
    private @Nullable Publications publications;

    private long waitingBytes;
    private long aliasBytes;

    /** The waiting QoS 2 messages. */
    private int waitingIds;

    private boolean isSubscribing;
    private boolean isFinishing;

    /** @param fail ends the connection, after which the client sends its unacknowledged messages again */
    Requests(SessionParts parts, Version version, Subscriptions subscriptions, Consumer<Reason> fail) {
        this.parts = parts;
        this.version = version;
        this.subscriptions = subscriptions;
        this.fail = fail;
    }

    void restore(MqttSession stored) {
        if (stored.getReceivedCount() + stored.getSlotsCount() > 0)
            publications().restore(stored);
    }

    void store(MqttSession.Builder stored) {
        if (publications != null) publications.store(stored);
    }

    /** @throws ProtocolViolation for a wrong topic alias, or too many unreleased QoS 2 messages */
    void add(ClientPacket packet) {
        if (!(packet instanceof Publish publish)) {
            waiting.add(packet);
            return;
        }
        Message message = resolved(publish).withPublisher(parts.clientId());
        // Clients that ignore the receive maximum are common, so QoS 1 is limited only by not reading.
        if (message.qos() == 2 && version == Version.V5) checkReceiveMaximum(publish.packetId());
        waiting.add(new Publish(message, publish.packetId(), 0));
        waitingBytes += message.weight();
        if (message.qos() == 2) waitingIds++;
    }

    /** A client of version 3 may repeat PUBLISH on the same connection. A waiting copy must not be taken for a new message later. */
    void onPubRel(int packetId) {
        if (waitingIds > 0 && publications().isOpen(packetId))
            for (Iterator<ClientPacket> all = waiting.iterator(); all.hasNext(); ) {
                if (!(all.next() instanceof Publish copy)
                        || copy.packetId() != packetId
                        || copy.message().qos() != 2) continue;
                all.remove();
                waitingBytes -= copy.message().weight();
                waitingIds--;
            }
        publications().onPubRel(packetId);
    }

    /** The heap of the messages that are not acknowledged yet. */
    long unwrittenBytes() {
        return waitingBytes + (publications == null ? 0 : publications.bytes());
    }

    /** The heap of the writes of those messages. */
    long writesBytes() {
        return publications == null ? 0 : publications.writesBytes();
    }

    long aliasBytes() {
        return aliasBytes;
    }

    /** False behind a change of subscriptions, so that at most one waits. */
    boolean hasRoom() {
        return unwrittenBytes() < parts.settings().unwrittenBytesMax()
                && (waiting.isEmpty() || waiting.getLast() instanceof Publish);
    }

    /** The connection ends. Waiting messages are still written, up to the first that needs a checkpoint. */
    void finish() {
        isFinishing = true;
        isSubscribing = false;
    }

    /** Whether a write has failed, and so may still arrive. */
    boolean hasFailed() {
        return publications != null && publications.hasFailed();
    }

    /** Whether a new object could take this one's place. A SUBSCRIBE stays among the waiting requests until it is done. */
    boolean isBlank() {
        return publications == null && waiting.isEmpty() && aliases.isEmpty() && !isFinishing;
    }

    boolean isDrained() {
        return waiting.isEmpty() && !isWriting();
    }

    void advance() {
        if (isFinishing && publications != null) publications.abandonSlot();
        do {
            if (publications != null) publications.advance();
        } while (!waiting.isEmpty() && !isSubscribing && start(waiting.element()));
    }

    private Publications publications() {
        if (publications == null) publications = new Publications(parts, version, fail);
        return publications;
    }

    private boolean isWriting() {
        return publications != null && !publications.isIdle();
    }

    /** False if the request has to wait. */
    private boolean start(ClientPacket request) {
        if (request instanceof Publish publish) return start(publish);
        if (isWriting()) return false;
        if (request instanceof ClientPacket.Subscribe subscribe && !isFinishing) {
            isSubscribing = true;
            parts.subscribing().prepare(Lists.transform(subscribe.filters(), ClientPacket.Filter::text), () -> {
                if (!isSubscribing) return;
                subscriptions.subscribe(subscribe, this::onSubscribed);
                parts.advance().run();
            });
            return false;
        }
        waiting.remove();
        if (request instanceof ClientPacket.Unsubscribe unsubscribe) subscriptions.unsubscribe(unsubscribe);
        return true;
    }

    private void onSubscribed() {
        if (!isSubscribing) return;
        isSubscribing = false;
        waiting.remove();
    }

    private boolean start(Publish publish) {
        Message message = publish.message();
        if (publications().hasGap() || (isFinishing && publications().needsSlot(message))) {
            waiting.clear();
            waitingBytes = 0;
            return false;
        }
        if (!publications().mayStart(message)) return false;
        waiting.remove();
        waitingBytes -= message.weight();
        if (message.qos() == 2) waitingIds--;
        publications().start(message, publish.packetId());
        return true;
    }

    private void checkReceiveMaximum(int packetId) {
        int max = parts.settings().receiveMaximum();
        if (publications().isOpen(packetId) || publications().openIds() + waitingIds < max) return;
        long unknown = waiting.stream()
                .filter(each -> each instanceof Publish other
                        && other.message().qos() == 2
                        && !publications().isOpen(other.packetId()))
                .count();
        if (publications().openIds() + unknown >= max)
            throw new ProtocolViolation(
                    ReasonCode.RECEIVE_MAXIMUM_EXCEEDED,
                    "more than " + max + " QoS 2 messages wait for their PUBREL (akkord.mqtt.receive-maximum)");
    }

    private Message resolved(Publish publish) {
        Message message = publish.message();
        int alias = publish.topicAlias();
        if (alias == 0) return message;
        if (alias > parts.settings().topicAliasesMax())
            throw new ProtocolViolation(
                    ReasonCode.TOPIC_ALIAS_INVALID,
                    "the topic alias " + alias + " is above the maximum of "
                            + parts.settings().topicAliasesMax());
        if (!message.topic().isEmpty()) {
            if (aliases.isEmpty()) aliases = new HashMap<>();
            String replaced = aliases.put(alias, message.topic());
            aliasBytes += message.topic().length() - (replaced == null ? 0 : replaced.length());
            return message;
        }
        String topic = aliases.get(alias);
        if (topic == null)
            throw ProtocolViolation.protocolError("the topic alias " + alias + " was not set on this connection");
        return message.withTopic(topic);
    }
}
