package akkord.protocol.door.http.follow;

import static java.util.concurrent.CompletableFuture.completedFuture;

import akka.NotUsed;
import akka.http.javadsl.model.HttpResponse;
import akka.stream.javadsl.Source;
import akkord.protocol.door.http.HttpCall;
import akkord.protocol.door.http.HttpError;
import akkord.protocol.door.http.Json;
import akkord.protocol.door.http.Route;
import akkord.protocol.door.http.Schema;
import akkord.protocol.door.http.ServerEvent;
import akkord.protocol.door.http.format.RecordFormat;
import akkord.protocol.door.http.produce.ReceiptJson;
import akkord.protocol.door.http.produce.RecordBodies;
import akkord.protocol.grpc.v1.TopicDescription;
import akkord.protocol.services.client.Client;
import akkord.protocol.services.client.EpochOffset;
import akkord.protocol.services.client.Publisher;
import akkord.protocol.services.client.StreamPosition;
import akkord.protocol.services.client.TopicCalls;
import com.google.common.base.Splitter;
import java.util.Iterator;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.stream.Collectors;

/** The stream of a topic, and its WebSocket. */
public final class FollowRoutes {

    private static final String FROM = "beginning, end, or the next offset of each partition, such as 0:15,1:7";

    private final RecordBodies bodies;

    public FollowRoutes(RecordBodies bodies) {
        this.bodies = bodies;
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
                .query("format", RecordFormat.NAMES_WITHOUT_SCHEMA + "; json if absent")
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
        Publisher publisher = call.client().publisher();
        return call.query("from")
                .map(from -> follow(call, from))
                .orElseGet(() -> nothing(call))
                .thenApply(events -> call.socket(
                        message -> write(publisher, call.path("topic"), format, message),
                        events.map(StreamEvent::toMessage)
                                .watchTermination(
                                        (ignored, ended) -> ended.whenComplete((done, failure) -> publisher.close()))));
    }

    /** The socket needs the right to describe the topic. The topic need not exist, since a write may create it. */
    private static CompletionStage<Source<StreamEvent, NotUsed>> nothing(HttpCall call) {
        return HttpError.ifFound(() -> call.client().topics().describe(call.path("topic")))
                .thenApply(allowed -> Source.never());
    }

    private CompletionStage<byte[]> write(Publisher publisher, String topic, RecordFormat format, byte[] message) {
        return completedFuture(bodies.reader(message))
                .thenCompose(reader -> publisher.publishReserved(topic, reader.records(format)))
                .thenApply(receipt -> Json.write(out -> {
                    out.writeStartObject();
                    out.writeStringField("type", "produced");
                    ReceiptJson.writeField(out, receipt);
                    out.writeEndObject();
                }))
                .exceptionally(
                        failure -> Json.bytes(HttpError.of(failure).json().put("type", "refused")));
    }

    private CompletionStage<Source<StreamEvent, NotUsed>> follow(HttpCall call, String from) {
        Client client = call.client();
        return client.topics().describe(call.path("topic")).thenCompose(topic -> {
            boolean isOffsets = !from.equals("beginning") && !from.equals("end");
            StreamPosition position = isOffsets ? position(from, topic) : new StreamPosition(topic.getId());
            Set<Integer> partitions = chosen(call, topic);
            RecordFormat format = format(call);
            return (from.equals("end")
                            ? client.followFromEnd(topic, partitions)
                            : client.follow(topic, partitions, position))
                    .thenApply(events -> events.map(event -> StreamEvent.of(event, format)));
        });
    }

    /** @param text as {@link StreamPosition} writes it; the topic's id and the epochs are optional */
    private static StreamPosition position(String text, TopicDescription topic) {
        List<String> parts = Splitter.on('@').limit(3).splitToList(text);
        StreamPosition position = new StreamPosition(parts.size() > 1 ? parts.get(1) : topic.getId());
        Iterator<String> epochs = Splitter.on(',')
                .omitEmptyStrings()
                .split(parts.size() > 2 ? parts.get(2) : "")
                .iterator();
        for (String entry : Splitter.on(',').omitEmptyStrings().split(parts.get(0))) {
            List<String> numbers = Splitter.on(':').splitToList(entry);
            if (numbers.size() != 2)
                throw new HttpError(
                        400,
                        "a stream is read from beginning, end, or partitions with offsets such as 0:15,1:7, not from \""
                                + entry + "\"");
            position.move(
                    (int) HttpCall.number("a partition", numbers.get(0), Integer.MAX_VALUE),
                    new EpochOffset(HttpCall.number("an offset", numbers.get(1), Long.MAX_VALUE), nextEpoch(epochs)));
        }
        position.check(topic);
        return position;
    }

    private static int nextEpoch(Iterator<String> epochs) {
        String epoch = epochs.hasNext() ? epochs.next() : "-1";
        return "-1".equals(epoch)
                ? EpochOffset.NO_EPOCH
                : (int) HttpCall.number("a leader epoch", epoch, Integer.MAX_VALUE);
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
        RecordFormat format = call.query("format").map(RecordFormat::named).orElse(RecordFormat.JSON);
        if (format.hasSchema())
            throw new HttpError(
                    42204, "the format of an event stream or socket must be " + RecordFormat.NAMES_WITHOUT_SCHEMA);
        return format;
    }
}
