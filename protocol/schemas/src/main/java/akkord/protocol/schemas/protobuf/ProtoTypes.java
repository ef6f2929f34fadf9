package akkord.protocol.schemas.protobuf;

import com.google.protobuf.DescriptorProtos.DescriptorProto;
import com.google.protobuf.DescriptorProtos.FieldDescriptorProto;
import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.FileDescriptor;
import com.google.protobuf.Descriptors.MethodDescriptor;
import com.google.protobuf.Descriptors.ServiceDescriptor;
import com.google.protobuf.DynamicMessage;
import com.google.protobuf.ExtensionRegistry;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;

/** Walks over the types of linked files. */
final class ProtoTypes {

    private ProtoTypes() {}

    /** The file's messages, each before those nested in it. */
    static List<Descriptor> messagesOf(FileDescriptor file) {
        List<Descriptor> all = new ArrayList<>(file.getMessageTypes());
        for (int i = 0; i < all.size(); i++) all.addAll(all.get(i).getNestedTypes());
        return all;
    }

    /** The file and its direct and indirect imports. */
    static Set<FileDescriptor> withImports(FileDescriptor file) {
        Set<FileDescriptor> all = new LinkedHashSet<>();
        collect(file, all);
        return all;
    }

    private static void collect(FileDescriptor file, Set<FileDescriptor> all) {
        if (all.add(file)) file.getDependencies().forEach(imported -> collect(imported, all));
    }

    static ExtensionRegistry extensionsOf(FileDescriptor file) {
        ExtensionRegistry registry = ExtensionRegistry.newInstance();
        for (FileDescriptor each : withImports(file)) {
            List<FieldDescriptor> extensions = new ArrayList<>(each.getExtensions());
            messagesOf(each).forEach(message -> extensions.addAll(message.getExtensions()));
            for (FieldDescriptor extension : extensions) {
                if (extension.getJavaType() != FieldDescriptor.JavaType.MESSAGE) registry.add(extension);
                else registry.add(extension, DynamicMessage.getDefaultInstance(extension.getMessageType()));
            }
        }
        return registry;
    }

    /** The file as protoc describes it: every type has its kind and its full name. */
    static FileDescriptorProto resolved(FileDescriptor file) {
        FileDescriptorProto.Builder proto =
                file.toProto().toBuilder().clearMessageType().clearExtension();
        file.getMessageTypes().forEach(message -> proto.addMessageType(resolved(message)));
        file.getExtensions().forEach(extension -> proto.addExtension(resolved(extension)));
        for (ServiceDescriptor service : file.getServices())
            for (MethodDescriptor method : service.getMethods())
                proto.getServiceBuilder(service.getIndex())
                        .getMethodBuilder(method.getIndex())
                        .setInputType("." + method.getInputType().getFullName())
                        .setOutputType("." + method.getOutputType().getFullName());
        return proto.build();
    }

    private static DescriptorProto resolved(Descriptor message) {
        DescriptorProto.Builder proto =
                message.toProto().toBuilder().clearField().clearNestedType().clearExtension();
        message.getFields().forEach(field -> proto.addField(resolved(field)));
        message.getNestedTypes().forEach(nested -> proto.addNestedType(resolved(nested)));
        message.getExtensions().forEach(extension -> proto.addExtension(resolved(extension)));
        return proto.build();
    }

    private static FieldDescriptorProto resolved(FieldDescriptor field) {
        FieldDescriptorProto.Builder proto =
                field.toProto().toBuilder().setType(field.getType().toProto());
        if (proto.hasTypeName()) proto.setTypeName(nameOf(field));
        if (field.isExtension())
            proto.setExtendee("." + field.getContainingType().getFullName());
        return proto.build();
    }

    /** The field's type as a .proto file writes it; a message or enum by its full name, with a leading dot. */
    static String nameOf(FieldDescriptor field) {
        return switch (field.getJavaType()) {
            case MESSAGE -> "." + field.getMessageType().getFullName();
            case ENUM -> "." + field.getEnumType().getFullName();
            default -> field.getType().name().toLowerCase(Locale.ROOT);
        };
    }

    static boolean isProto3(FileDescriptor file) {
        return file.toProto().getSyntax().equals("proto3");
    }
}
