package akkord.system.door;

import static java.util.concurrent.CompletableFuture.completedFuture;

import akka.NotUsed;
import akka.actor.typed.ActorSystem;
import akka.japi.pf.PFBuilder;
import akka.stream.FlowShape;
import akka.stream.KillSwitches;
import akka.stream.SharedKillSwitch;
import akka.stream.javadsl.Broadcast;
import akka.stream.javadsl.Flow;
import akka.stream.javadsl.Framing;
import akka.stream.javadsl.FramingTruncation;
import akka.stream.javadsl.GraphDSL;
import akka.stream.javadsl.Sink;
import akka.stream.javadsl.Source;
import akka.stream.javadsl.Tcp;
import akka.util.ByteString;
import akkord.protocol.codec.LogRecord;
import akkord.protocol.domain.TopicPartition;
import akkord.protocol.grpc.v1.CreateTopicRequest;
import akkord.protocol.grpc.v1.Topics;
import akkord.protocol.services.access.Credentials;
import akkord.protocol.services.access.LoginRequest;
import akkord.protocol.services.client.Acknowledgement;
import akkord.protocol.services.client.CallFailure;
import akkord.protocol.services.client.Client;
import akkord.protocol.services.client.PostedRecord;
import akkord.protocol.services.client.Publisher;
import akkord.protocol.services.client.Receipt;
import akkord.protocol.services.client.ShareGroupEvent;
import akkord.protocol.services.client.StreamPosition;
import akkord.protocol.services.client.TailEvent;
import akkord.protocol.services.client.TopicCalls;
import akkord.protocol.services.node.Door;
import akkord.protocol.services.node.NodeServices;
import akkord.protocol.share.AckType;
import com.google.common.base.Splitter;
import java.net.InetAddress;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.qpid.protonj2.types.transport.Open;

/**
 * The smallest door, and the example for a new one. A connection sends {@code USER PASSWORD}, then one command, then its lines:
 *
 * <pre>
 * CREATE topic
 * PUBLISH topic       each further line is a record's value
 * FOLLOW topic        from the beginning
 * TAKE topic group    each further line acknowledges a record: ACCEPT partition offset
 * </pre>
 */
public final class LineDoor implements Door {

    private static final int LINE_BYTES_MAX = 1024;

    private final NodeServices services;
    private final int port;
    private final SharedKillSwitch connections = KillSwitches.shared("line");

    LineDoor(NodeServices services, int port) {
        this.services = services;
        this.port = port;
    }

    @Override
    public CompletionStage<Open> open() {
        ActorSystem<?> system = services.system();
        return Tcp.get(system)
                .bind("127.0.0.1", port, 16, List.of(), true, Optional.empty())
                .to(Sink.foreach(connection ->
                        connection.handleWith(lines(connection.remoteAddress().getAddress()), system)))
                .run(system)
                .thenApply(binding -> new Open() {
                    @Override
                    public CompletionStage<?> unbind() {
                        return binding.unbind();
                    }

                    @Override
                    public CompletionStage<?> drain() {
                        connections.shutdown();
                        return CompletableFuture.allOf();
                    }
                });
    }

    private Flow<ByteString, ByteString, NotUsed> lines(InetAddress address) {
        return Framing.delimiter(ByteString.fromString("\n"), LINE_BYTES_MAX, FramingTruncation.DISALLOW)
                .via(discardAfterCancel())
                .map(ByteString::utf8String)
                .flatMapPrefix(2, first -> Flow.completionStageFlow(session(address, first.iterator())))
                .recover(new PFBuilder<Throwable, String>()
                        .matchAny(LineDoor::error)
                        .build())
                .map(line -> ByteString.fromString(line + "\n"))
                .via(connections.<ByteString>flow());
    }

    /** Cancelling the socket's input with a failure would reset the connection before the error line is sent. */
    private static Flow<ByteString, ByteString, NotUsed> discardAfterCancel() {
        return Flow.fromGraph(GraphDSL.create(graph -> {
            var both = graph.add(Broadcast.<ByteString>create(2, false));
            graph.from(both.out(1)).to(graph.add(Sink.<ByteString>ignore()));
            return FlowShape.of(both.in(), both.out(0));
        }));
    }

    private CompletionStage<Flow<String, String, NotUsed>> session(InetAddress address, Iterator<String> first) {
        List<String> login = words(first.next());
        List<String> command = words(first.next());
        Credentials credentials =
                login.size() == 2 ? new Credentials.Password(login.get(0), login.get(1)) : Credentials.NONE;
        return services.logIn(
                        services.security().listener(), new LoginRequest(address, Optional.empty(), credentials, ""))
                .thenCompose(client -> switch (command.get(0)) {
                    case "CREATE" -> create(client, command.get(1));
                    case "PUBLISH" -> completedFuture(publish(client, command.get(1)));
                    case "FOLLOW" -> follow(client, command.get(1));
                    case "TAKE" -> completedFuture(take(client, command.get(1), command.get(2)));
                    default -> completedFuture(only(Source.single("ERROR unknown command")));
                });
    }

    private static CompletionStage<Flow<String, String, NotUsed>> create(Client client, String topic) {
        return client.service(Topics.class)
                .create(CreateTopicRequest.newBuilder()
                        .setName(topic)
                        .setPartitions(1)
                        .build())
                .thenApply(created -> only(Source.single("CREATED")));
    }

    private static Flow<String, String, NotUsed> publish(Client client, String topic) {
        Publisher publisher = client.publisher();
        return Flow.<String>create()
                .map(value -> new LogRecord(null, com.google.protobuf.ByteString.copyFromUtf8(value), List.of()))
                .mapAsync(
                        publisher.inFlightMax(),
                        record -> publisher.publish(topic, List.of(PostedRecord.anywhere(record))))
                .mapConcat(Receipt::entries)
                .map(entry -> entry instanceof Receipt.Written written
                        ? "WRITTEN " + written.offset()
                        : error(((Receipt.Failed) entry).why()))
                .watchTermination((unused, ended) -> {
                    ended.whenComplete((done, failure) -> publisher.close());
                    return unused;
                });
    }

    private static CompletionStage<Flow<String, String, NotUsed>> follow(Client client, String name) {
        return client.topics()
                .describe(name)
                .thenCompose(topic -> client.follow(topic, Set.of(), new StreamPosition(topic.getId())))
                .thenApply(events -> only(events.collectType(TailEvent.Fetched.class)
                        .map(fetched -> "RECORD " + text(fetched.record()))));
    }

    private static Flow<String, String, NotUsed> take(Client client, String topic, String group) {
        return Flow.<String>create()
                .map(line -> {
                    List<String> words = words(line);
                    long offset = Long.parseLong(words.get(2));
                    TopicPartition partition = new TopicPartition(topic, Integer.parseInt(words.get(1)));
                    return List.of(new Acknowledgement(partition, offset, offset, AckType.valueOf(words.get(0))));
                })
                .via(client.shareGroup(group, List.of(topic), Optional.of(TopicCalls.EARLIEST), 1))
                .map(event -> event instanceof ShareGroupEvent.Delivery delivery
                        ? "DELIVERY " + text(delivery.record()) + " #" + delivery.count()
                        : ((ShareGroupEvent.Confirmation) event)
                                .refusal()
                                .map(why -> "REFUSED " + why)
                                .orElse("CONFIRMED"));
    }

    private static Flow<String, String, NotUsed> only(Source<String, ?> responses) {
        return Flow.fromSinkAndSourceCoupled(Sink.<String>ignore(), responses);
    }

    private static String error(Throwable failure) {
        CallFailure why = CallFailure.of(failure);
        return "ERROR " + why.code() + " " + why.getMessage();
    }

    private static String text(LogRecord record) {
        return record.offset() + " " + record.valueOrEmpty().toStringUtf8();
    }

    private static List<String> words(String line) {
        return Splitter.on(' ').splitToList(line);
    }
}
