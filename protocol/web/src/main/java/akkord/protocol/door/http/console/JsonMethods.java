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
import com.fasterxml.jackson.databind.JsonNode;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.protobuf.util.JsonFormat;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;
import java.util.function.Supplier;
import java.util.regex.Pattern;

/** Makes a route of a gRPC method: messages in protobuf's mapping to JSON, a stream of answers as Server-Sent Events. */
final class JsonMethods {

    private static final Pattern WHOLE_NUMBER_OR_NAME = Pattern.compile("-?\\d{1,20}|[A-Z_]+|null");

    private JsonMethods() {}

    static <S, Q extends Message, A extends Message> Route unary(
            Class<S> service, String name, Supplier<Q> empty, BiFunction<S, Q, CompletionStage<A>> method) {
        return route(service, name).answers(Schema.OBJECT, Json.TYPE).to(call -> method.apply(
                        call.service(service), request(call, empty.get()))
                .thenApply(answer -> HttpResponse.create().withEntity(ContentTypes.APPLICATION_JSON, json(answer))));
    }

    static <S, Q extends Message, A extends Message> Route streaming(
            Class<S> service, String name, Supplier<Q> empty, BiFunction<S, Q, Source<A, NotUsed>> method) {
        return route(service, name).answers(Schema.TEXT, ServerEvent.TYPE).to(call -> {
            Source<A, NotUsed> answers = method.apply(call.service(service), request(call, empty.get()));
            return CompletableFuture.completedFuture(
                    call.events(answers.map(answer -> new ServerEvent("", "", json(answer)))));
        });
    }

    private static Route.Builder route(Class<?> service, String name) {
        String method = service.getSimpleName() + "/" + name;
        return Route.post("/console/api/" + method, "For the console: the gRPC method " + method + " as JSON")
                .accepts(Schema.OBJECT, Json.TYPE);
    }

    @SuppressWarnings("unchecked") // a message's builder builds its own type
    private static <Q extends Message> Q request(HttpCall call, Q empty) {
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
        return (Q) request.build();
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
