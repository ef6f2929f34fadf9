package akkord.system.client;

import akkord.protocol.grpc.v1.TopicLayout;
import akkord.sharding.client.ServerAddress;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.HandlerRegistry;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Server;
import io.grpc.ServerCall;
import io.grpc.ServerMethodDefinition;
import io.grpc.Status;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.grpc.netty.shaded.io.grpc.netty.NettyServerBuilder;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiPredicate;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** A gRPC server on loopback that passes every call on to a node. It can pose as another node or a bad network. */
public final class GrpcProxy implements AutoCloseable {

    private static final MethodDescriptor.Marshaller<byte[]> BYTES = new MethodDescriptor.Marshaller<>() {
        @Override
        public InputStream stream(byte[] message) {
            return new ByteArrayInputStream(message);
        }

        @Override
        public byte[] parse(InputStream message) {
            try {
                return message.readAllBytes();
            } catch (IOException unreadable) {
                throw new UncheckedIOException(unreadable);
            }
        }
    };

    private static final Status CUT = Status.INTERNAL.withDescription("the connection is cut");

    volatile UnaryOperator<TopicLayout.Builder> layouts = UnaryOperator.identity();

    /** So many responses of {@code Batches.Produce} are lost with their stream, after the node has written the records. */
    final AtomicInteger responsesToLose = new AtomicInteger();

    private final Map<String, Integer> requests = new ConcurrentHashMap<>();
    private volatile @Nullable BiPredicate<String, byte[]> isLastRequest;
    private volatile boolean isCut;
    private final ManagedChannel node;
    private final Server server;

    public GrpcProxy(String nodeAddress) throws IOException {
        ServerAddress to = ServerAddress.parse(nodeAddress);
        node = NettyChannelBuilder.forAddress(to.host(), to.port())
                .usePlaintext()
                .build();
        server = NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
                .fallbackHandlerRegistry(new HandlerRegistry() {
                    @Override
                    public ServerMethodDefinition<?, ?> lookupMethod(String method, String authority) {
                        return ServerMethodDefinition.create(
                                MethodDescriptor.newBuilder(BYTES, BYTES)
                                        .setType(MethodDescriptor.MethodType.BIDI_STREAMING)
                                        .setFullMethodName(method)
                                        .build(),
                                (call, headers) -> pass(call));
                    }
                })
                .build()
                .start();
    }

    /** Passes all calls on unchanged, up to the first request that matches. Its response is lost, and all later calls fail. */
    public void cutAfter(BiPredicate<String, byte[]> methodAndRequest) {
        isLastRequest = methodAndRequest;
        isCut = false;
    }

    public boolean isCut() {
        return isCut;
    }

    int port() {
        return server.getPort();
    }

    public String address() {
        return "127.0.0.1:" + port();
    }

    /** @param method such as {@code Batches/Produce} */
    int requests(String method) {
        return requests.getOrDefault(method, 0);
    }

    private ServerCall.Listener<byte[]> pass(ServerCall<byte[], byte[]> in) {
        String method = in.getMethodDescriptor().getFullMethodName().replace("akkord.v1.", "");
        if (isCut) {
            in.close(CUT, new Metadata());
            return new ServerCall.Listener<>() {};
        }
        ClientCall<byte[], byte[]> out = node.newCall(in.getMethodDescriptor(), CallOptions.DEFAULT);
        in.sendHeaders(new Metadata());
        out.start(
                new ClientCall.Listener<>() {
                    private boolean isLost;

                    @Override
                    public void onMessage(byte[] response) {
                        if (isLost) return;
                        if (isCut) {
                            isLost = true;
                            in.close(CUT, new Metadata());
                            return;
                        }
                        isLost = method.equals("Batches/Produce")
                                && responsesToLose.getAndUpdate(left -> Math.max(0, left - 1)) > 0;
                        if (isLost)
                            in.close(Status.UNAVAILABLE.withDescription("the response was lost"), new Metadata());
                        else in.sendMessage(changed(method, response));
                    }

                    @Override
                    public void onClose(Status status, Metadata trailers) {
                        if (!isLost) in.close(status, new Metadata());
                    }
                },
                new Metadata());
        out.request(Integer.MAX_VALUE);
        in.request(Integer.MAX_VALUE);
        return new ServerCall.Listener<>() {
            @Override
            public void onMessage(byte[] request) {
                requests.merge(method, 1, Integer::sum);
                if (isLastRequest != null && isLastRequest.test(method, request)) isCut = true;
                out.sendMessage(request);
            }

            @Override
            public void onHalfClose() {
                out.halfClose();
            }

            @Override
            public void onCancel() {
                out.cancel("the client has cancelled", null);
            }
        };
    }

    private byte[] changed(String method, byte[] response) {
        try {
            // An empty description has no addresses, so the client knows only this proxy.
            if (method.equals("Cluster/Describe") && isLastRequest == null) return new byte[0];
            if (!method.equals("Batches/Locate")) return response;
            return layouts.apply(TopicLayout.parseFrom(response).toBuilder())
                    .build()
                    .toByteArray();
        } catch (IOException unreadable) {
            throw new UncheckedIOException(unreadable);
        }
    }

    @Override
    public void close() {
        server.shutdownNow();
        node.shutdownNow();
    }
}
