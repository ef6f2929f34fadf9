package akkord.protocol.schemas.protobuf;

import akkord.protocol.schemas.InvalidSchemaException;
import akkord.protocol.schemas.SchemaLimits;
import com.google.protobuf.DescriptorProtos.DescriptorProto;
import com.google.protobuf.DescriptorProtos.EnumDescriptorProto;
import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import com.google.protobuf.Descriptors.DescriptorValidationException;
import com.google.protobuf.Descriptors.FileDescriptor;
import com.google.protobuf.InvalidProtocolBufferException;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;

/** Parses a file and its imports, which come only from the references and from {@link BuiltInFiles}. For one schema. */
final class ProtoLinker {

    /** The name that Confluent's clients give a schema's own file. */
    private static final String OWN_PATH = "default";

    private static final Pattern BASE64 = Pattern.compile("[A-Za-z0-9+/]++={0,2}");

    private final Map<String, String> references;
    private final SchemaLimits limits;
    private final Map<String, FileDescriptor> linked = new HashMap<>();
    private final Set<String> importing = new LinkedHashSet<>();

    ProtoLinker(Map<String, String> references, SchemaLimits limits) {
        this.references = references;
        this.limits = limits;
    }

    FileDescriptor link(String source) {
        return link(OWN_PATH, source);
    }

    private FileDescriptor link(String path, String source) {
        try {
            // A descriptor goes through its text, so that both forms give the same file and the stored text is known to
            // parse.
            String text = BASE64.matcher(source.strip()).matches()
                    ? ProtoPrinter.print(build(path, descriptor(source.strip())), limits)
                    : source;
            FileDescriptor file = build(path, ProtoTextParser.parse(text, limits));
            ProtoRules.check(file);
            return file;
        } catch (InvalidSchemaException explained) {
            throw explained;
        } catch (DescriptorValidationException | RuntimeException invalid) {
            // Both libraries report some faults as unchecked exceptions of the JDK.
            throw new InvalidSchemaException((path.equals(OWN_PATH) ? "The Protobuf schema" : "The reference " + path)
                    + " is invalid: " + String.valueOf(invalid.getMessage()).replace(" in :", " in line "));
        }
    }

    private static FileDescriptorProto descriptor(String base64) {
        FileDescriptorProto file;
        try {
            file = FileDescriptorProto.parseFrom(Base64.getDecoder().decode(base64));
        } catch (InvalidProtocolBufferException | IllegalArgumentException wrong) {
            throw new InvalidSchemaException("The Protobuf schema is neither the text of a .proto file nor a descriptor"
                    + " in base64: " + wrong.getMessage());
        }
        if (!List.of("", "proto2", "proto3").contains(file.getSyntax()))
            throw new InvalidSchemaException("The Protobuf schema has the syntax \"" + file.getSyntax()
                    + "\"; proto2 and proto3 are supported.");
        return file;
    }

    private FileDescriptor build(String path, FileDescriptorProto file) throws DescriptorValidationException {
        SchemaLimits.checkName(file.getPackage());
        checkNames(file.getPackage(), file.getMessageTypeList(), file.getEnumTypeList());
        file.getServiceList().forEach(service -> SchemaLimits.checkName(service.getName()));
        List<FileDescriptor> imports = new ArrayList<>();
        for (String name : file.getDependencyList()) imports.add(imported(name));
        return FileDescriptor.buildFrom(file.toBuilder().setName(path).build(), imports.toArray(FileDescriptor[]::new));
    }

    private static void checkNames(String scope, List<DescriptorProto> messages, List<EnumDescriptorProto> enums) {
        enums.forEach(type -> SchemaLimits.checkName(scope + "." + type.getName()));
        for (DescriptorProto message : messages) {
            String name = scope + "." + message.getName();
            SchemaLimits.checkName(name);
            checkNames(name, message.getNestedTypeList(), message.getEnumTypeList());
        }
    }

    private FileDescriptor imported(String path) {
        FileDescriptor known = linked.getOrDefault(path, BuiltInFiles.wellKnown(path));
        if (known != null) return known;
        String text = references.getOrDefault(path, BuiltInFiles.confluentText(path));
        if (text == null) {
            FileDescriptor builtIn = BuiltInFiles.googleType(path);
            if (builtIn != null) return builtIn;
            throw new InvalidSchemaException("The import \"" + path
                    + "\" is not among the schema's references. Register that file, and reference it by this name.");
        }
        if (!importing.add(path))
            throw new InvalidSchemaException(
                    "The imports are circular: " + String.join(" imports ", importing) + " imports " + path + ".");
        FileDescriptor file = link(path, text);
        importing.remove(path);
        linked.put(path, file);
        return file;
    }
}
