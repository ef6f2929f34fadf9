package akkord.protocol.door.http.follow;

import static java.util.concurrent.CompletableFuture.completedFuture;

import akka.NotUsed;
import akka.http.javadsl.model.HttpResponse;
import akka.stream.javadsl.Source;
import akkord.protocol.door.http.HeldRecords;
import akkord.protocol.door.http.HttpCall;
import akkord.protocol.door.http.HttpContext;
import akkord.protocol.door.http.HttpError;
import akkord.protocol.door.http.Json;
import akkord.protocol.door.http.Route;
import akkord.protocol.door.http.Schema;
import akkord.protocol.door.http.ServerEvent;
import akkord.protocol.door.http.format.RecordFormat;
import akkord.protocol.door.http.produce.Producers;
import akkord.protocol.door.http.topic.TopicCalls;
import akkord.protocol.grpc.v1.TopicDescription;
import com.google.common.base.Splitter;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.stream.Collectors;

/** The stream of a topic, and its WebSocket. */
public final class FollowRoutes {

    private static final String FROM = "beginning, end, or the next offset of each partition, such as 0:15,1:7";

    private final FollowSettings settings;
    private final HeldRecords held;
    private final Producers producers;

    public FollowRoutes(HttpContext context, HeldRecords held, Producers producers) {
        this.held = held;
        this.settings = FollowSettings.from(context.config().getConfig("follow"));
        this.producers = producers;
    }

    public List<Route> all() {
        return List.of(
                get("/topics/{topic}/stream", "The records of a topic as Server-Sent Events")
                        .query("from", FROM + "; end if absent. The header Last-Event-ID overrules it")
                        .answers(Schema.TEXT, ServerEvent.TYPE)
                        .to(this::stream),
                get("/topics/{topic}/socket", "A WebSocket to write to a topic and to read it")
                        .query("from", FROM + "; if absent, nothing is read")
                        .answers(101)
                        .to(this::socket));
    }

    private static Route.Builder get(String path, String summary) {
        return Route.get(path, summary)
                .query("format", RecordFormat.NAMES + "; json if absent")
                .query("partitions", "to read, such as 0,1,2; all if absent");
    }

    private CompletionStage<HttpResponse> stream(HttpCall call) {
        String from = call.header("Last-Event-ID")
                .filter(id -> !id.isEmpty())
                .or(() -> call.query("from"))
                .orElse("end");
        return follow(call, from).thenApply(events -> call.events(events.map(StreamEvent::toServerEvent)));
    }

    private CompletionStage<HttpResponse> socket(HttpCall call) {
        RecordFormat format = format(call);
        Producers.Lease producer = producers.lease(call);
        return call.query("from")
                .map(from -> follow(call, from))
                .orElseGet(() -> nothing(call))
                .thenApply(events -> call.socket(
                        message -> write(producer, call.path("topic"), format, message),
                        events.map(StreamEvent::toMessage)
                                .watchTermination((ignored, ended) ->
                                        ended.whenComplete((done, failure) -> producer.giveBack()))));
    }

    /** Who may not know of the topic gets no socket. It need not exist, since a write may create it. */
    private static CompletionStage<Source<StreamEvent, NotUsed>> nothing(HttpCall call) {
        return HttpError.ifFound(() -> new TopicCalls(call.services()).describe(call.path("topic")))
                .thenApply(allowed -> Source.never());
    }

    private CompletionStage<byte[]> write(Producers.Lease producer, String topic, RecordFormat format, byte[] message) {
        return completedFuture(producers.reader(message))
                .thenCompose(reader -> producer.write(topic, reader.records(format)))
                .thenApply(receipt -> Json.write(out -> {
                    out.writeStartObject();
                    out.writeStringField("type", "produced");
                    receipt.writeField(out);
                    out.writeEndObject();
                }))
                .exceptionally(
                        failure -> Json.bytes(HttpError.of(failure).json().put("type", "refused")));
    }

    private CompletionStage<Source<StreamEvent, NotUsed>> follow(HttpCall call, String from) {
        TopicCalls topics = new TopicCalls(call.services());
        return topics.describe(call.path("topic")).thenCompose(topic -> {
            boolean isOffsets = !from.equals("beginning") && !from.equals("end");
            StreamPosition position = isOffsets ? StreamPosition.parse(from, topic) : new StreamPosition(topic.getId());
            TopicTail tail = new TopicTail(
                    topics, settings, held.share(), topic.getName(), chosen(call, topic), format(call), position);
            return from.equals("end") ? tail.fromEnd(topic) : tail.fromPosition(topic);
        });
    }

    private static Set<Integer> chosen(HttpCall call, TopicDescription topic) {
        return Splitter.on(',')
                .omitEmptyStrings()
                .splitToStream(call.query("partitions").orElse(""))
                .map(text -> (int) HttpCall.number("a partition", text, Integer.MAX_VALUE))
                .map(number -> TopicCalls.partitionOf(topic, number).getPartition())
                .collect(Collectors.toSet());
    }

    private static RecordFormat format(HttpCall call) {
        return call.query("format").map(RecordFormat::named).orElse(RecordFormat.JSON);
    }
}
