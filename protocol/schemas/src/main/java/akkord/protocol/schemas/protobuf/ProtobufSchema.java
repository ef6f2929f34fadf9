package akkord.protocol.schemas.protobuf;

import akkord.protocol.schema.SchemaType;
import akkord.protocol.schemas.Incompatibility;
import akkord.protocol.schemas.InvalidPayloadException;
import akkord.protocol.schemas.ParsedSchema;
import akkord.protocol.schemas.PayloadType;
import akkord.protocol.schemas.SchemaLimits;
import akkord.protocol.schemas.SchemaSource;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FileDescriptor;
import java.util.Base64;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A .proto file with its imports. */
public final class ProtobufSchema implements ParsedSchema {

    private final FileDescriptor file;
    private final ProtoContext context;

    private ProtobufSchema(FileDescriptor file, SchemaLimits limits) {
        this.file = file;
        this.context = new ProtoContext(file, limits);
    }

    public static ParsedSchema parse(SchemaSource source, SchemaLimits limits) {
        return new ProtobufSchema(new ProtoLinker(source.references(), limits).link(source.text()), limits);
    }

    @Override
    public SchemaType type() {
        return SchemaType.PROTOBUF;
    }

    @Override
    public String canonical() {
        return ProtoPrinter.print(file, context.limits());
    }

    @Override
    public String normalized() {
        return ProtoPrinter.printSorted(file, context.limits());
    }

    @Override
    public String serialized() {
        return Base64.getEncoder().encodeToString(ProtoTypes.resolved(file).toByteArray());
    }

    @Override
    public List<Incompatibility> problemsReading(ParsedSchema writer) {
        if (!(writer instanceof ProtobufSchema other)) return List.of(Incompatibility.ofFormats(this, writer));
        return ProtoCompatibility.problems(file, other.file);
    }

    @Override
    public PayloadType payloadType() {
        return payloadType(List.of(0));
    }

    @Override
    public PayloadType payloadType(List<Integer> messageIndexes) {
        Descriptor message = find(messageIndexes, true);
        if (message == null) message = find(messageIndexes, false);
        if (message == null)
            throw new InvalidPayloadException("the schema has no message at the indexes " + messageIndexes);
        return new ProtoPayloads(message, context);
    }

    /** Descriptors count the entries of maps among the nested messages, but some clients do not. */
    private @Nullable Descriptor find(List<Integer> indexes, boolean countsMapEntries) {
        Descriptor found = null;
        for (int index : indexes) {
            List<Descriptor> level = found == null ? file.getMessageTypes() : found.getNestedTypes();
            if (!countsMapEntries)
                level = level.stream()
                        .filter(type -> !type.getOptions().getMapEntry())
                        .toList();
            if (index < 0 || index >= level.size()) return null;
            found = level.get(index);
            if (found.getOptions().getMapEntry()) return null;
        }
        return found;
    }

    @Override
    public PayloadType payloadType(String messageName) {
        for (Descriptor message : ProtoTypes.messagesOf(file)) {
            String name = message.getFullName();
            boolean isNamed = name.equals(messageName) || name.equals(file.getPackage() + "." + messageName);
            if (isNamed && !message.getOptions().getMapEntry()) return new ProtoPayloads(message, context);
        }
        throw new InvalidPayloadException("the schema has no message " + messageName);
    }
}
