package akkord.protocol.door.http;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.concurrent.CompletableFuture.completedFuture;

import akka.NotUsed;
import akka.http.javadsl.model.AttributeKeys;
import akka.http.javadsl.model.ContentType;
import akka.http.javadsl.model.ContentTypes;
import akka.http.javadsl.model.HttpEntities;
import akka.http.javadsl.model.HttpRequest;
import akka.http.javadsl.model.HttpResponse;
import akka.http.javadsl.model.headers.RawHeader;
import akka.http.javadsl.model.ws.Message;
import akka.http.javadsl.model.ws.TextMessage;
import akka.http.javadsl.model.ws.WebSocketUpgrade;
import akka.japi.pf.PFBuilder;
import akka.stream.KillSwitches;
import akka.stream.SharedKillSwitch;
import akka.stream.javadsl.Flow;
import akka.stream.javadsl.Source;
import akka.util.ByteString;
import akkord.protocol.memory.MemoryAccount;
import akkord.protocol.security.Caller;
import akkord.protocol.security.CallerLimit;
import akkord.protocol.services.client.QueuedElements;
import com.google.common.base.Splitter;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;

/** Counts the open Server-Sent Event streams and WebSockets, keeps them alive, and ends them when the node stops. */
final class OpenStreams {

    private static final ContentType EVENTS = ContentTypes.parse(ServerEvent.TYPE);
    private static final ByteString FIRST = ByteString.fromString("retry: 1000\n");
    private static final ByteString HEARTBEAT = ByteString.fromString(":\n");

    private final HttpSettings settings;
    private final Bodies bodies;
    private final SharedKillSwitch stop = KillSwitches.shared("http-streams");
    private final CallerLimit open;

    OpenStreams(HttpSettings settings, Bodies bodies, CompletionStage<?> stopping) {
        this.settings = settings;
        this.bodies = bodies;
        this.open = new CallerLimit(settings.streamsMax());
        stopping.thenRun(stop::shutdown);
    }

    HttpResponse events(Caller caller, Source<ServerEvent, ?> events) {
        if (!open.hasRoomFor(caller)) throw full();
        Source<ByteString, ?> bytes = counted(caller, events)
                .via(stop.<ServerEvent>flow())
                .recover(last(error -> ServerEvent.of("failure", error.json())))
                .map(ServerEvent::bytes)
                .map(Pieces::of)
                .via(QueuedElements.<ByteString>oneByOne())
                .batchWeighted(Pieces.BYTES, event -> (long) event.size(), event -> event, ByteString::concat)
                .keepAlive(settings.heartbeatInterval(), () -> HEARTBEAT)
                .prepend(Source.single(FIRST))
                .backpressureTimeout(settings.answerTimeout())
                // A stalled client is not a node error. The client drops the partial event and reconnects.
                .recoverWithRetries(1, TimeoutException.class, Source::empty);
        return HttpResponse.create()
                .addHeader(RawHeader.create("X-Accel-Buffering", "no"))
                .withEntity(HttpEntities.createChunked(EVENTS, bytes));
    }

    HttpResponse socket(
            Caller caller,
            HttpRequest request,
            Function<byte[], CompletionStage<byte[]>> answer,
            Source<byte[], ?> unasked) {
        WebSocketUpgrade upgrade = request.getAttribute(AttributeKeys.webSocketUpgrade)
                .orElseThrow(() ->
                        new HttpError(426, "this is a WebSocket; open it with a client for those, over HTTP/1.1"));
        if (!open.hasRoomFor(caller)) throw full();
        Bodies.Share share = bodies.share(request);
        // The socket closes by ending its input, so that each accepted message gets its response first.
        SharedKillSwitch input = KillSwitches.shared("socket");
        AtomicReference<List<byte[]>> farewell = new AtomicReference<>(List.of());
        Function<HttpError, List<byte[]>> fail = error -> {
            farewell.set(List.of(Json.bytes(error.json().put("type", "failure"))));
            return List.of();
        };
        Source<Message, ?> pushed = counted(caller, unasked)
                .flatMapConcat(OpenStreams::inPieces)
                .map(message -> List.<Message>of(message))
                .recover(last(fail.andThen(none -> List.<Message>of())))
                .via(QueuedElements.<Message>ofLists())
                .watchTermination((ignored, ended) -> ended.thenRun(input::shutdown))
                .concat(Source.<Message>never());
        return upgrade.handleMessagesWith(Flow.<Message>create()
                .mapAsync(1, message -> receive(message, share).thenApply(whole -> List.<byte[]>of(whole)))
                .recover(last(fail))
                .via(QueuedElements.<byte[]>ofLists())
                .via(stop.<byte[]>flow())
                .via(input.<byte[]>flow())
                .mapAsync(1, message -> share.reserveRecords(message).thenApply(bytes -> new Reserved(message, bytes)))
                .mapAsync(settings.socketInFlightMax(), message -> answer(message, answer, share))
                .flatMapConcat(answered -> sendAndRelease(answered, share.records()))
                .merge(pushed, true)
                .concatLazy(Source.lazySource(() -> Source.from(farewell.get()).map(OpenStreams::whole)))
                .backpressureTimeout(settings.answerTimeout())
                .watchTermination((ignored, ended) -> ended.whenComplete((done, failure) -> share.close())));
    }

    /** A socket's message or its answer, with the bytes reserved for both. */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    private record Reserved(byte[] json, long bytes) {}

    private static CompletionStage<Reserved> answer(
            Reserved message, Function<byte[], CompletionStage<byte[]>> handler, Bodies.Share share) {
        int messageBytes = message.json().length;
        long reservedBytes = message.bytes();
        return handler.apply(message.json())
                .whenComplete((answered, failure) -> share.giveBack(messageBytes))
                .thenApply(answered -> {
                    share.records().awaitClient();
                    return new Reserved(answered, reservedBytes);
                });
    }

    private static Source<Message, ?> sendAndRelease(Reserved answer, MemoryAccount account) {
        int answerBytes = answer.json().length;
        long reservedBytes = answer.bytes();
        Runnable release = () -> {
            account.clientTransferred(answerBytes);
            account.release(reservedBytes);
        };
        if (answerBytes <= Pieces.BYTES) {
            release.run();
            return inPieces(answer.json());
        }
        account.awaitClient();
        return inPieces(answer.json())
                .watchTermination((ignored, ended) -> ended.whenComplete((done, failure) -> release.run()));
    }

    private static Message whole(byte[] json) {
        return TextMessage.create(new String(json, UTF_8));
    }

    /** Completes only when the socket has taken the last piece, so that at most one large message is in flight. */
    private static Source<Message, NotUsed> inPieces(byte[] json) {
        if (json.length <= Pieces.BYTES) return Source.single(whole(json));
        Queue<String> pieces =
                new ArrayDeque<>(Splitter.fixedLength(Pieces.BYTES).splitToList(new String(json, UTF_8)));
        CompletableFuture<List<Message>> sent = new CompletableFuture<>();
        Source<String, ?> text = Source.single(pieces)
                .via(QueuedElements.<String>oneByOne())
                .watchTermination((ignored, ended) -> ended.whenComplete((done, failure) -> sent.complete(List.of())));
        return Source.<Message>single(TextMessage.create(text))
                .concat(Source.completionStage(sent).mapConcat(none -> none));
    }

    private static CompletionStage<byte[]> receive(Message message, Bodies.Share share) {
        if (!message.isText()) return share.receive(message.asBinaryMessage().getStreamedData());
        TextMessage text = message.asTextMessage();
        return text.isStrict()
                ? completedFuture(share.receive(ByteString.fromString(text.getStrictText())))
                : share.receive(text.getStreamedText().map(ByteString::fromString));
    }

    /**
     * Counts a stream only once it runs: if the client disconnects earlier, the stream never runs and would stay
     * counted.
     */
    private <T> Source<T, ?> counted(Caller caller, Source<T, ?> stream) {
        return Source.fromMaterializer((materializer, attributes) -> {
            boolean isAdmitted = open.tryAcquire(caller);
            Source<T, ?> admitted = isAdmitted ? stream : Source.<T>failed(full());
            return admitted.watchTermination((ignored, ended) -> ended.whenComplete((done, failure) -> {
                if (isAdmitted) open.release(caller);
            }));
        });
    }

    private HttpError full() {
        return new HttpError(
                503,
                "this node has " + settings.streamsMax()
                        + " streams open (akkord.http.streams-max); close some, or ask another node");
    }

    private static <T> scala.PartialFunction<Throwable, T> last(Function<HttpError, T> element) {
        return new PFBuilder<Throwable, T>()
                .matchAny(failure -> element.apply(HttpError.of(failure)))
                .build();
    }
}
