package akkord.sharding.ask;

import akka.actor.Address;
import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.Behavior;
import akka.actor.typed.Props;
import akka.actor.typed.SupervisorStrategy;
import akka.actor.typed.javadsl.Behaviors;
import akka.cluster.typed.Cluster;
import akka.serialization.Serialization;
import akka.serialization.SerializationExtension;
import akka.serialization.Serializer;
import akka.serialization.Serializers;
import java.io.ByteArrayOutputStream;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Carries messages that exceed a frame between nodes, which Akka would drop. Such a message travels in parts to an actor on the
 * other node, which joins and delivers it. Smaller messages may overtake it, and it is lost if a part is. Thread-safe.
 */
public final class LargeMessages {

    /** Half of a frame, which leaves room for the envelope. */
    private static final int PART_BYTES = 128 << 10;

    private final ActorSystem<?> system;
    private final String name;
    private final BooleanSupplier isAllowed;
    private long sent;

    /**
     * A part of a serialized message. The parts of one sender arrive in order, and those of two messages never mix.
     *
     * @param message the number of the message at its sender
     * @param actor the recipient, or null if the message is for {@code entity}
     */
    public record Part(
            String sender,
            long message,
            int from,
            int total,
            byte[] bytes,
            int serializer,
            String manifest,
            @Nullable ActorRef<Object> actor,
            String entity) {}

    /** A serialized message that needs several parts. */
    public record Large(byte[] bytes, int serializer, String manifest) {}

    /**
     * @param name of the receiving actor on each node
     * @param isAllowed whether there are other nodes, and all of them join parts
     */
    public LargeMessages(ActorSystem<?> system, String name, BooleanSupplier isAllowed) {
        this.system = system;
        this.name = name;
        this.isAllowed = isAllowed;
    }

    /** Starts this node's receiver. @param entities delivers a message to the named entity */
    public void start(BiConsumer<String, Object> entities) {
        system.systemActorOf(
                Behaviors.supervise(receiver(entities)).onFailure(SupervisorStrategy.resume()), name, Props.empty());
    }

    /** Returns null if the message is to be sent as it is. */
    public @Nullable Large ifLarge(Object message) {
        if (!isAllowed.getAsBoolean()) return null;
        Serialization serialization = SerializationExtension.get(system);
        byte[] bytes = serialization.serialize(message).get();
        if (bytes.length <= PART_BYTES) return null;
        Serializer serializer = serialization.findSerializerFor(message);
        return new Large(bytes, serializer.identifier(), Serializers.manifestFor(serializer, message));
    }

    /** Sends a message of any size. */
    public <T> void tell(ActorRef<T> actor, T message) {
        Address node = actor.path().address();
        Large large = node.hasLocalScope() ? null : ifLarge(message);
        if (large == null) actor.tell(message);
        else send(node, large, actor.unsafeUpcast(), "");
    }

    /** Sends a message to an entity that runs on {@code node}. */
    public void tell(Address node, String entity, Large message) {
        send(node, message, null, entity);
    }

    private synchronized void send(Address node, Large message, @Nullable ActorRef<Object> actor, String entity) {
        String sender = Cluster.get(system).selfMember().address().toString();
        int total = message.bytes().length;
        sent++;
        for (int from = 0; from < total; from += PART_BYTES) {
            byte[] bytes = Arrays.copyOfRange(message.bytes(), from, Math.min(total, from + PART_BYTES));
            WellKnown.tell(
                    system,
                    node,
                    name,
                    new Part(
                            sender, sent, from, total, bytes, message.serializer(), message.manifest(), actor, entity));
        }
    }

    private Behavior<Part> receiver(BiConsumer<String, Object> entities) {
        record Begun(long message, ByteArrayOutputStream bytes) {}
        Map<String, Begun> incomplete = new HashMap<>();
        return Behaviors.receiveMessage(part -> {
            Begun begun = incomplete.remove(part.sender());
            if (part.from() == 0) begun = new Begun(part.message(), new ByteArrayOutputStream());
            if (begun == null
                    || begun.message() != part.message()
                    || begun.bytes().size() != part.from()) return Behaviors.same();
            ByteArrayOutputStream joined = begun.bytes();
            joined.writeBytes(part.bytes());
            if (joined.size() < part.total()) incomplete.put(part.sender(), begun);
            else deliver(part, joined.toByteArray(), entities);
            return Behaviors.same();
        });
    }

    private void deliver(Part last, byte[] bytes, BiConsumer<String, Object> entities) {
        Object message = SerializationExtension.get(system)
                .deserialize(bytes, last.serializer(), last.manifest())
                .get();
        ActorRef<Object> actor = last.actor();
        if (actor != null) actor.tell(message);
        else entities.accept(last.entity(), message);
    }
}
