package akkord.protocol.door.grpc;

import akka.grpc.ServiceDescription;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.MethodDescriptor;
import com.google.protobuf.Message;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The methods of Akkord's .proto files, found in the files, and messages for them. */
final class ProtoMethods {
    private static final String PACKAGE = "akkord.protocol.grpc.v1.";
    private static final Pattern SERVICE = Pattern.compile("^service (\\w+)", Pattern.MULTILINE);

    private ProtoMethods() {}

    /** By name, as gRPC has it. */
    static Map<String, MethodDescriptor> all() throws IOException, ReflectiveOperationException {
        Map<String, MethodDescriptor> methods = new TreeMap<>();
        try (Stream<Path> files = Files.list(Path.of("../api/src/main/proto/akkord/v1"))) {
            for (Path file : files.toList()) {
                Matcher service = SERVICE.matcher(Files.readString(file));
                while (service.find()) {
                    var description = (ServiceDescription) Class.forName(PACKAGE + service.group(1))
                            .getField("description")
                            .get(null);
                    for (MethodDescriptor method : description
                            .descriptor()
                            .findServiceByName(service.group(1))
                            .getMethods()) methods.put(description.name() + "/" + method.getName(), method);
                }
            }
        }
        return methods;
    }

    static Message empty(Descriptor type) throws ReflectiveOperationException {
        return (Message) Class.forName(PACKAGE + type.getName())
                .getMethod("getDefaultInstance")
                .invoke(null);
    }

    /** With one of every part, the first of every choice, and texts by the names of their fields. */
    static Message filled(Descriptor type, UnaryOperator<String> text) throws ReflectiveOperationException {
        return filled(empty(type).toBuilder(), text);
    }

    private static Message filled(Message.Builder message, UnaryOperator<String> text) {
        for (FieldDescriptor field : message.getDescriptorForType().getFields()) {
            if (field.isMapField()
                    || (field.getRealContainingOneof() != null && message.hasOneof(field.getRealContainingOneof())))
                continue;
            Object value =
                    switch (field.getJavaType()) {
                        case STRING -> text.apply(field.getName());
                        case MESSAGE -> filled(message.newBuilderForField(field), text);
                        default -> null;
                    };
            if (value == null) continue;
            if (field.isRepeated()) message.addRepeatedField(field, value);
            else message.setField(field, value);
        }
        return message.build();
    }
}
