package akkord.protocol.schemas;

import static akkord.protocol.schemas.TestSchemas.assertStable;
import static akkord.protocol.schemas.TestSchemas.proto;
import static akkord.protocol.schemas.TestSchemas.randomOf;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.FileDescriptor;
import com.google.protobuf.DynamicMessage;
import com.google.protobuf.Message;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** Generated pairs of schemas and generated records, with protobuf-java's parser as the judge. */
class ProtobufPairsTest {

    private final Random random = randomOf("ProtobufPairsTest");

    @Test
    void compatibleMeansThatTheLibraryReadsEveryFieldThatBothHave() throws Exception {
        int compatible = 0;
        int incompatible = 0;
        for (int pair = 0; pair < 1000; pair++) {
            long seed = random.nextLong();
            ParsedSchema writer = proto(file(new Choices(seed, random, 0)));
            ParsedSchema reader = proto(file(new Choices(seed, random, 0.06)));
            if (reader.canonical().equals(writer.canonical())) continue;
            if (!reader.problemsReading(writer).isEmpty()) {
                incompatible++;
                continue;
            }
            compatible++;
            Descriptor written = first(writer);
            Descriptor read = first(reader);
            for (int i = 0; i < 10; i++) {
                Message record = message(written);
                assertThat(lostFields(record, DynamicMessage.parseFrom(read, record.toByteString())))
                        .as("reader %s, writer %s", reader.canonical(), writer.canonical())
                        .isEmpty();
                reader.payloadType().check(record.toByteString().asReadOnlyByteBuffer());
            }
        }
        assertThat(List.of(compatible, incompatible)).allMatch(count -> count > 50);
    }

    @Test
    void theLibrarysRecordsComeBackFromJsonAndDamagedOnesPassOnlyIfItReadsThem() throws Exception {
        for (int round = 0; round < 300; round++) {
            ParsedSchema schema = proto(file(new Choices(random.nextLong(), random, 0)));
            assertStable(schema, Map.of());
            PayloadType type = schema.payloadType();
            Descriptor descriptor = first(schema);
            byte[] bytes = message(descriptor).toByteArray();
            for (JsonStyle style : JsonStyle.values())
                assertThat(type.fromJson(type.toJson(ByteBuffer.wrap(bytes), style), style))
                        .isEqualTo(bytes);
            for (int i = 0; i < 20 && bytes.length > 0; i++) {
                byte[] damaged = bytes.clone();
                damaged[random.nextInt(bytes.length)] = (byte) random.nextInt();
                try {
                    type.check(ByteBuffer.wrap(damaged));
                } catch (InvalidPayloadException refused) {
                    continue;
                }
                DynamicMessage.newBuilder(descriptor).mergeFrom(damaged);
            }
        }
    }

    /** The generated values are never a default, so a field that was read is present. */
    private static List<String> lostFields(Message written, Message read) {
        List<String> lost = new ArrayList<>();
        Map<FieldDescriptor, Object> present = read.getAllFields();
        written.getAllFields().forEach((field, value) -> {
            FieldDescriptor same = read.getDescriptorForType().findFieldByNumber(field.getNumber());
            if (same != null && !present.containsKey(same)) lost.add(same.getFullName());
            else if (value instanceof Message inner && same != null && present.get(same) instanceof Message other)
                lost.addAll(lostFields(inner, other));
        });
        return lost;
    }

    private static String file(Choices choices) {
        boolean isProto3 = choices.oneIn(2);
        return "syntax = '" + (isProto3 ? "proto3" : "proto2") + "'; message M { "
                + fields(choices.of("M"), isProto3, "Inner") + "} message Inner { "
                + fields(choices.of("Inner"), isProto3, "string") + "}";
    }

    private static String fields(Choices choices, boolean isProto3, String nested) {
        StringBuilder plain = new StringBuilder();
        StringBuilder oneof = new StringBuilder();
        for (int number = 1; number <= 4; number++) {
            Choices its = choices.of("field " + number);
            String type = its.among(
                    "int32",
                    "int64",
                    "uint32",
                    "uint64",
                    "bool",
                    "sint32",
                    "sint64",
                    "fixed32",
                    "sfixed32",
                    "fixed64",
                    "float",
                    "double",
                    "string",
                    "bytes",
                    nested,
                    nested);
            String rest = " " + its.among("f_", "g_") + number + " = " + number + "; ";
            switch (its.below(7)) {
                case 0 -> {}
                case 1 -> oneof.append(type).append(rest);
                case 2 -> plain.append("repeated ").append(type).append(rest);
                case 3 -> plain.append("map<string, ").append(type).append('>').append(rest);
                case 4 -> plain.append(isProto3 ? "" : "required ").append(type).append(rest);
                default -> plain.append("optional ").append(type).append(rest);
            }
        }
        return oneof.isEmpty() ? plain.toString() : plain + "oneof choice { " + oneof + "} ";
    }

    private static Descriptor first(ParsedSchema schema) throws Exception {
        FileDescriptorProto file =
                FileDescriptorProto.parseFrom(Base64.getDecoder().decode(schema.serialized()));
        return FileDescriptor.buildFrom(file, new FileDescriptor[0])
                .getMessageTypes()
                .get(0);
    }

    private Message message(Descriptor type) {
        DynamicMessage.Builder message = DynamicMessage.newBuilder(type);
        for (FieldDescriptor field : type.getFields()) {
            if (!field.isRequired() && !type.getOptions().getMapEntry() && random.nextInt(3) == 0) continue;
            if (field.isRepeated()) message.addRepeatedField(field, value(field));
            else message.setField(field, value(field));
        }
        return message.build();
    }

    private Object value(FieldDescriptor field) {
        return switch (field.getJavaType()) {
            case BOOLEAN -> true;
            case INT -> random.nextInt() | 5;
            case LONG -> random.nextLong() | 5;
            case FLOAT -> 1 + random.nextFloat();
            case DOUBLE -> 1 + random.nextDouble();
            case STRING -> "é\"😀";
            case BYTE_STRING -> ByteString.fromHex("ff00");
            case MESSAGE -> message(field.getMessageType());
            case ENUM -> throw new IllegalArgumentException("no enum is generated");
        };
    }
}
