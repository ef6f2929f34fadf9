package akkord.protocol.door.http.sql;

import static java.util.concurrent.CompletableFuture.completedFuture;

import akka.actor.typed.ActorSystem;
import akka.http.javadsl.model.ContentTypes;
import akka.http.javadsl.model.HttpEntities;
import akka.http.javadsl.model.HttpResponse;
import akka.stream.javadsl.Sink;
import akka.stream.javadsl.Source;
import akkord.protocol.door.http.HttpCall;
import akkord.protocol.door.http.HttpError;
import akkord.protocol.door.http.Json;
import akkord.protocol.door.http.Route;
import akkord.protocol.door.http.Schema;
import akkord.protocol.door.http.ServerEvent;
import akkord.protocol.grpc.v1.Sql;
import akkord.protocol.grpc.v1.SqlParameter;
import akkord.protocol.grpc.v1.SqlRequest;
import akkord.protocol.grpc.v1.SqlResponse;
import com.fasterxml.jackson.databind.JsonNode;
import com.google.common.base.Utf8;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionStage;

/** {@code POST /sql}. */
public final class SqlRoutes {

    /** The status waits so long for the first rows, so that an early error gets its own. Then spaces keep the connection open. */
    private static final Duration SILENCE_MAX = Duration.ofSeconds(10);

    private static final Schema REQUEST = Schema.OBJECT
            .with("statement", Schema.TEXT)
            .optional("parameters", Schema.arrayOf(Schema.ANY).meaning("The values of $1, $2 and so on"))
            .optional("time_zone", Schema.TEXT.meaning("Such as Europe/Berlin; by default UTC"))
            .optional("timeout_ms", Schema.INTEGER)
            .optional(
                    "lenient",
                    Schema.BOOLEAN.meaning("Read a value that does not fit its column as NULL, instead of failing"));

    private static final Schema RESULT = Schema.OBJECT
            .with(
                    "columns",
                    Schema.arrayOf(Schema.OBJECT.with("name", Schema.TEXT).with("type", Schema.TEXT)))
            .with("rows", Schema.arrayOf(Schema.arrayOf(Schema.ANY)))
            .with(
                    "notices",
                    Schema.arrayOf(Schema.OBJECT.with("message", Schema.TEXT).with("records", Schema.INTEGER)))
            .optional("command", Schema.TEXT)
            .optional(
                    "error",
                    Schema.OBJECT.meaning(
                            "The statement failed after the response had begun; the rows are incomplete"));

    private SqlRoutes() {}

    public static List<Route> all(ActorSystem<?> system) {
        return List.of(Route.post("/sql", "Run an SQL statement on the topics")
                .accepts(REQUEST, Json.TYPE)
                .accepts(Schema.TEXT, "application/sql")
                .answers(RESULT, Json.TYPE)
                .answers(Schema.TEXT, ServerEvent.TYPE)
                .to(call -> execute(call, system)));
    }

    private static CompletionStage<HttpResponse> execute(HttpCall call, ActorSystem<?> system) {
        Source<SqlResponse, ?> responses = call.service(Sql.class).execute(request(call));
        ResultJson json = new ResultJson();
        if (call.header("Accept").orElse("").contains(ServerEvent.TYPE))
            return completedFuture(call.events(responses.map(json::event)));
        return responses
                .mapConcat(json::parts)
                .takeWhile(part -> !part.isLast(), true)
                .keepAlive(SILENCE_MAX, () -> ResultJson.Part.SPACE)
                .prefixAndTail(1)
                .runWith(Sink.head(), system)
                .thenApply(parts -> {
                    ResultJson.Part first = parts.first().get(0);
                    if (first.status() == 200)
                        return HttpResponse.create()
                                .withEntity(HttpEntities.createChunked(
                                        ContentTypes.APPLICATION_JSON,
                                        Source.single(first)
                                                .concat(parts.second())
                                                .map(ResultJson.Part::json)));
                    parts.second().runWith(Sink.cancelled(), system);
                    return HttpResponse.create()
                            .withStatus(first.status())
                            .withEntity(ContentTypes.APPLICATION_JSON, first.json());
                });
    }

    private static SqlRequest request(HttpCall call) {
        SqlRequest.Builder request = SqlRequest.newBuilder();
        if (call.mediaType().equals("application/sql")) {
            if (!Utf8.isWellFormed(call.body())) throw new HttpError(422, "the statement is not UTF-8");
            return request.setStatement(new String(call.body(), StandardCharsets.UTF_8))
                    .build();
        }
        JsonNode body = call.json();
        request.setStatement(Json.text(body, "statement"));
        if (body.has("parameters"))
            Json.list(body, "parameters").forEach(value -> request.addParameters(parameter(value)));
        if (body.has("time_zone")) request.setTimeZone(Json.text(body, "time_zone"));
        if (body.has("lenient") && !body.path("lenient").isBoolean())
            throw new HttpError(422, "lenient must be true or false");
        request.setLenient(body.path("lenient").booleanValue());
        if (body.has("timeout_ms"))
            request.setTimeoutMs(
                    (int) HttpCall.number("timeout_ms", body.path("timeout_ms").asText(), Integer.MAX_VALUE));
        return request.build();
    }

    /** A string takes the type that the statement needs, like a quoted literal. */
    private static SqlParameter.Builder parameter(JsonNode value) {
        SqlParameter.Builder parameter = SqlParameter.newBuilder();
        if (value.isNull()) return parameter;
        if (value.isContainerNode()) return parameter.setType("json").setText(value.toString());
        if (value.isBoolean()) parameter.setType("bool");
        if (value.isNumber())
            parameter.setType(value.isIntegralNumber() && value.canConvertToLong() ? "int8" : "numeric");
        return parameter.setText(value.asText());
    }
}
