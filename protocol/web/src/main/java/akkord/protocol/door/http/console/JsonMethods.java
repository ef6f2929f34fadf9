package akkord.protocol.door.http.console;

import akka.NotUsed;
import akka.http.javadsl.model.ContentTypes;
import akka.http.javadsl.model.HttpResponse;
import akka.stream.javadsl.Source;
import akka.util.ByteString;
import akkord.protocol.door.http.HttpCall;
import akkord.protocol.door.http.HttpError;
import akkord.protocol.door.http.Json;
import akkord.protocol.door.http.Route;
import akkord.protocol.door.http.Schema;
import akkord.protocol.door.http.ServerEvent;
import akkord.protocol.services.access.GuardedServices;
import com.fasterxml.jackson.databind.JsonNode;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Internal;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.protobuf.util.JsonFormat;
import java.lang.reflect.Method;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Makes a route of a gRPC method: messages in protobuf's mapping to JSON, a stream of answers as Server-Sent Events. */
final class JsonMethods {

    private static final Pattern WHOLE_NUMBER_OR_NAME = Pattern.compile("-?\\d{1,20}|[A-Z_]+|null");

    private JsonMethods() {}

    /** @param names methods of the service that take one request, separated by spaces */
    static Stream<Route> routes(Class<?> service, String names) {
        return Stream.of(names.split(" ")).map(name -> route(service, name));
    }

    @SuppressWarnings("unchecked") // a generated method returns a stage or a source of messages
    private static Route route(Class<?> service, String name) {
        String path = service.getSimpleName() + "/" + name;
        Method method = Stream.of(service.getMethods())
                .filter(each -> each.getName().equalsIgnoreCase(name))
                .findAny()
                .orElseThrow(() -> new IllegalArgumentException("there is no gRPC method " + path));
        Route.Builder route = Route.post(
                        "/console/api/" + path, "For the console: the gRPC method " + path + " as JSON")
                .accepts(Schema.OBJECT, Json.TYPE);
        if (method.getReturnType() == Source.class)
            return route.answers(Schema.TEXT, ServerEvent.TYPE).to(call -> {
                var answers = (Source<Message, NotUsed>) invoke(call, method);
                return CompletableFuture.completedFuture(
                        call.events(answers.map(answer -> new ServerEvent("", "", json(answer)))));
            });
        return route.answers(Schema.OBJECT, Json.TYPE).to(call -> ((CompletionStage<Message>) invoke(call, method))
                .thenApply(answer -> HttpResponse.create().withEntity(ContentTypes.APPLICATION_JSON, json(answer))));
    }

    private static Object invoke(HttpCall call, Method method) {
        Message empty = Internal.getDefaultInstance(method.getParameterTypes()[0].asSubclass(Message.class));
        return GuardedServices.invoke(call.service(method.getDeclaringClass()), method, request(call, empty));
    }

    private static Message request(HttpCall call, Message empty) {
        Message.Builder request = empty.newBuilderForType();
        try {
            // Through the door's own parser first, which is strict and bounded; protobuf's is neither.
            JsonNode json = call.json();
            checkNumbers(empty.getDescriptorForType(), json);
            JsonFormat.parser().merge(json.toString(), request);
        } catch (InvalidProtocolBufferException wrong) {
            throw new HttpError(
                    422, "the body is no " + empty.getDescriptorForType().getName() + ": " + wrong.getMessage());
        }
        return request.build();
    }

    /** Protobuf's parser would work out all digits of "1e99999999" before it finds that too large. */
    private static void checkNumbers(Descriptor type, JsonNode message) {
        for (FieldDescriptor field : type.getFields()) {
            checkNumbers(field, message.path(field.getName()));
            if (!field.getJsonName().equals(field.getName())) checkNumbers(field, message.path(field.getJsonName()));
        }
    }

    private static void checkNumbers(FieldDescriptor field, JsonNode value) {
        if (value.isMissingNode()) return;
        if (value.isArray()) {
            value.forEach(element -> checkNumbers(field, element));
            return;
        }
        switch (field.getJavaType()) {
            case MESSAGE -> checkNumbers(field.getMessageType(), value);
            case INT, LONG, ENUM -> {
                if (!WHOLE_NUMBER_OR_NAME.matcher(value.asText()).matches())
                    throw new HttpError(422, field.getJsonName() + " must be a whole number, in digits");
            }
            default -> {}
        }
    }

    private static ByteString json(Message answer) {
        try {
            return ByteString.fromString(JsonFormat.printer()
                    .includingDefaultValueFields()
                    .omittingInsignificantWhitespace()
                    .print(answer));
        } catch (InvalidProtocolBufferException impossible) {
            throw new IllegalStateException("no answer has a field of an unknown type", impossible);
        }
    }
}
