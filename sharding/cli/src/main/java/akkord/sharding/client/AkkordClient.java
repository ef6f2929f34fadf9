package akkord.sharding.client;

import akkord.protocol.grpc.v1.ClusterEvent;
import akkord.protocol.grpc.v1.ClusterMethods;
import akkord.protocol.grpc.v1.ConsumeRequest;
import akkord.protocol.grpc.v1.ConsumeResponse;
import akkord.protocol.grpc.v1.ConsumerMethods;
import akkord.protocol.grpc.v1.FetchMethods;
import akkord.protocol.grpc.v1.FetchRequest;
import akkord.protocol.grpc.v1.FetchResponse;
import akkord.protocol.grpc.v1.JoinConsumers;
import akkord.protocol.grpc.v1.ProducerMethods;
import akkord.protocol.grpc.v1.QueryMethods;
import akkord.protocol.grpc.v1.QueryRequest;
import akkord.protocol.grpc.v1.QueryResponse;
import akkord.protocol.grpc.v1.SqlMethods;
import akkord.protocol.grpc.v1.SqlRequest;
import akkord.protocol.grpc.v1.SqlResponse;
import akkord.protocol.grpc.v1.WatchClusterRequest;
import io.grpc.CallOptions;
import io.grpc.ChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.MethodDescriptor;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.grpc.netty.shaded.io.netty.util.internal.logging.InternalLoggerFactory;
import io.grpc.netty.shaded.io.netty.util.internal.logging.JdkLoggerFactory;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.logging.Level;
import java.util.logging.Logger;

/**
 * A connection to one node, opened on first use. Thread-safe; each stream that it opens belongs to one thread. Every
 * failure is a {@link ServerRefusedException} with a readable message.
 */
public final class AkkordClient implements AutoCloseable {

    /**
     * The response size limit in bytes. It fits a fetch of the largest record that a node can be configured to accept.
     */
    public static final int ANSWER_BYTES_MAX = 128 << 20;

    /** The unanswered bytes at which a produce stream blocks. */
    public static final long IN_FLIGHT_BYTES_MAX = 8L << 20;

    /** The number of responses that a fetch stream prefetches. */
    public static final int ANSWERS_AHEAD = 4;

    private static final Duration CLOSE_AT_MOST = Duration.ofSeconds(2);
    private static final Duration PING_EVERY = Duration.ofSeconds(20);
    // Kept in a static field: a logger that is garbage collected loses its level.
    private static final Logger GRPC_LOGGER = Logger.getLogger("io.grpc");

    private final ServerAddress server;
    private final ManagedChannel channel;
    private final Duration answerWithin;
    private final Supplier<ChannelCredentials> credentials;

    /** Without TLS and credentials, and with {@link #silenceTransport}. */
    public AkkordClient(ServerAddress server, Duration answerWithin) {
        this(silenced(server), answerWithin, ClientSecurity.NONE);
    }

    /**
     * @param answerWithin the deadline of every call that is not a stream
     * @throws IllegalArgumentException if a file that {@code security} names cannot be used
     */
    public AkkordClient(ServerAddress server, Duration answerWithin, ClientSecurity security) {
        this(server, answerWithin, security::credentials);
    }

    /** @param credentials asked once for each new connection */
    public AkkordClient(ServerAddress server, Duration answerWithin, Supplier<ChannelCredentials> credentials) {
        this.server = server;
        this.answerWithin = answerWithin;
        this.credentials = credentials;
        this.channel = NettyChannelBuilder.forAddress(server.host(), server.port(), credentials.get())
                .maxInboundMessageSize(ANSWER_BYTES_MAX)
                .keepAliveTime(PING_EVERY.toSeconds(), TimeUnit.SECONDS)
                .directExecutor()
                .build();
    }

    /**
     * Turns gRPC's logging off, for tools that report failures themselves. It affects the whole JVM, so a library must
     * not call it.
     */
    public static void silenceTransport() {
        GRPC_LOGGER.setLevel(Level.OFF);
        // Otherwise Netty initializes the node's logging, at a verbose level.
        InternalLoggerFactory.setDefaultFactory(JdkLoggerFactory.INSTANCE);
    }

    private static ServerAddress silenced(ServerAddress server) {
        silenceTransport();
        return server;
    }

    public ServerAddress server() {
        return server;
    }

    /** A new client of another node, with the same deadline and security. */
    public AkkordClient at(ServerAddress other) {
        return new AkkordClient(other, answerWithin, credentials);
    }

    /** One request, one answer, within the deadline given to the constructor. */
    public <Q, R> R call(MethodDescriptor<Q, R> method, Q request) throws InterruptedException {
        return call(method, request, answerWithin);
    }

    /** Makes a unary call with the given deadline. */
    public <Q, R> R call(MethodDescriptor<Q, R> method, Q request, Duration within) throws InterruptedException {
        CallOptions options = CallOptions.DEFAULT.withDeadlineAfter(within.toMillis(), TimeUnit.MILLISECONDS);
        try (AnswerStream<Q, R> answers = new AnswerStream<>(channel.newCall(method, options), request, 2, server)) {
            R answer = answers.next();
            if (answer == null)
                throw new ServerRefusedException(io.grpc.Status.Code.INTERNAL, server + " ended the call unanswered.");
            answers.next();
            return answer;
        }
    }

    /**
     * Opens a pipelined produce stream.
     *
     * @param listener receives every response, in request order
     */
    public ProduceStream produceStream(ProduceStream.Listener listener) {
        return produceStream(
                ProducerMethods.PRODUCE_STREAM,
                request -> new ProduceStream.Encoded<>(request, same -> same),
                listener);
    }

    <Q, R> ProduceStream produceStream(
            MethodDescriptor<Q, R> method, ProduceStream.Encoding<Q, R> encoding, ProduceStream.Listener listener) {
        return new ProduceStream(
                channel.newCall(method, CallOptions.DEFAULT), encoding, listener, IN_FLIGHT_BYTES_MAX, server);
    }

    /** As {@link #fetchStream}, but the node sends stored batches where it can, and this client decodes them. */
    public AnswerStream<FetchRequest, FetchResponse> fetchBatches(FetchRequest request) {
        return new AnswerStream<>(new BatchFetchCall(channel), request, ANSWERS_AHEAD, server);
    }

    /** Opens a fetch stream at the positions in {@code request}. */
    public AnswerStream<FetchRequest, FetchResponse> fetchStream(FetchRequest request) {
        return new AnswerStream<>(
                channel.newCall(FetchMethods.FETCH_STREAM, CallOptions.DEFAULT), request, ANSWERS_AHEAD, server);
    }

    /** Searches for records by content. */
    public AnswerStream<QueryRequest, QueryResponse> query(QueryRequest request) {
        return new AnswerStream<>(
                channel.newCall(QueryMethods.QUERY, CallOptions.DEFAULT), request, ANSWERS_AHEAD, server);
    }

    /** Runs an SQL statement. */
    public AnswerStream<SqlRequest, SqlResponse> sql(SqlRequest request) {
        return new AnswerStream<>(
                channel.newCall(SqlMethods.EXECUTE, CallOptions.DEFAULT), request, ANSWERS_AHEAD, server);
    }

    /**
     * Reads as a member of a group.
     *
     * @param join the member's group, identity and topics
     */
    public AnswerStream<ConsumeRequest, ConsumeResponse> consume(JoinConsumers join) {
        return talk(
                ConsumerMethods.CONSUME,
                ConsumeRequest.newBuilder().setJoin(join).build());
    }

    /** Opens a call with one request and a stream of responses. */
    public <Q, R> AnswerStream<Q, R> stream(MethodDescriptor<Q, R> method, Q request) {
        return new AnswerStream<>(channel.newCall(method, CallOptions.DEFAULT), request, ANSWERS_AHEAD, server);
    }

    /** Opens a bidirectional streaming call. */
    public <Q, R> AnswerStream<Q, R> talk(MethodDescriptor<Q, R> method, Q first) {
        return AnswerStream.talk(channel.newCall(method, CallOptions.DEFAULT), first, ANSWERS_AHEAD, server);
    }

    /** Streams the cluster's events, starting with the {@code last} most recent ones. */
    public AnswerStream<WatchClusterRequest, ClusterEvent> watch(int last) {
        WatchClusterRequest request =
                WatchClusterRequest.newBuilder().setLast(last).build();
        return new AnswerStream<>(
                channel.newCall(ClusterMethods.WATCH, CallOptions.DEFAULT), request, ANSWERS_AHEAD, server);
    }

    /** Ends the connection, and with it every stream that is still open. */
    @Override
    public void close() {
        channel.shutdownNow();
        try {
            channel.awaitTermination(CLOSE_AT_MOST.toMillis(), TimeUnit.MILLISECONDS);
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        }
    }
}
