package akkord.protocol.controller;

import akka.actor.typed.ActorSystem;
import akka.serialization.Serialization;
import akka.serialization.SerializationExtension;
import akka.serialization.Serializer;
import akka.serialization.Serializers;
import akkord.protocol.controller.MetadataUpdate.Packed;
import akkord.protocol.controller.MetadataUpdate.Part;

/**
 * Serializes the parts of large updates in the sender and deserializes them in the receiver. Otherwise the remoting
 * threads would do it, and a two-core machine has only one. With a hundred thousand topics that blocks heartbeats for
 * seconds, and nodes take each other for dead.
 */
public final class UpdatePacking {

    private final Serialization serialization;

    public UpdatePacking(ActorSystem<?> system) {
        this.serialization = SerializationExtension.get(system.classicSystem());
    }

    public Packed pack(Part part) {
        Serializer serializer = serialization.findSerializerFor(part);
        return new Packed(
                serializer.identifier(), Serializers.manifestFor(serializer, part), serializer.toBinary(part));
    }

    public Part unpack(Packed packed) {
        return (Part) serialization
                .deserialize(packed.bytes(), packed.serializer(), packed.manifest())
                .get();
    }
}
