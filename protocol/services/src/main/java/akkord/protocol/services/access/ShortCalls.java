package akkord.protocol.services.access;

import static java.util.concurrent.CompletableFuture.completedFuture;

import akka.NotUsed;
import akka.actor.AbstractActor;
import akka.actor.ActorRef;
import akka.actor.ActorSelection;
import akka.actor.Address;
import akka.actor.ExtendedActorSystem;
import akka.actor.Props;
import akka.actor.typed.ActorSystem;
import akka.pattern.Patterns;
import akkord.protocol.metadata.Feature;
import akkord.protocol.metadata.NodeImage;
import com.google.protobuf.Message;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.IntSupplier;

/**
 * Sends small, frequent reads to another node as messages between actors, which cost a fraction of a gRPC call (decision 120). If a
 * read is large, slow or fails, the gRPC call is made after all, and its result counts. Checks no rights. Any thread.
 *
 * @param <Q> the request, which must change nothing
 * @param <R> the response
 */
public final class ShortCalls<Q extends Message, R extends Message> {

    /** The journal's messages share the connection, and must not wait behind bulk data. */
    private static final int MESSAGE_BYTES_MAX = 32 << 10;

    private static final Duration RESPONSE_TIMEOUT = Duration.ofSeconds(2);

    private final ExtendedActorSystem system;
    private final IntSupplier featureLevel;
    private final String name;
    private final Class<Q> requests;
    private final Class<R> responses;
    private final boolean hasClusterPort;

    /** @param name of the responding actor, under {@code /system} on every node */
    public ShortCalls(
            ActorSystem<?> system, IntSupplier featureLevel, String name, Class<Q> requests, Class<R> responses) {
        this.system = (ExtendedActorSystem) system.classicSystem();
        this.featureLevel = featureLevel;
        this.name = name;
        this.requests = requests;
        this.responses = responses;
        hasClusterPort = system.address().hasGlobalScope();
    }

    /** Starts to answer the other nodes. {@code read} runs on a thread that may wait for the disk. */
    public void serve(Function<Q, CompletionStage<R>> read) {
        if (hasClusterPort)
            system.systemActorOf(
                    Props.create(Responder.class, () -> new Responder<>(requests, read))
                            .withDispatcher("akkord.door-dispatcher"),
                    name);
    }

    /** @param grpc makes the same read through the node's gRPC port */
    public CompletionStage<R> call(NodeImage node, Q request, Function<Q, CompletionStage<R>> grpc) {
        if (!hasClusterPort || !Feature.SHORT_CALLS.isAllowedAt(featureLevel.getAsInt()) || !isSmall(request))
            return grpc.apply(request);
        CompletableFuture<Object> reply = new CompletableFuture<>();
        Patterns.ask(responderOf(node), request, RESPONSE_TIMEOUT)
                .whenCompleteAsync((response, silent) -> reply.complete(response), system.getDispatcher());
        return reply.thenCompose(response ->
                responses.isInstance(response) ? completedFuture(responses.cast(response)) : grpc.apply(request));
    }

    private ActorSelection responderOf(NodeImage node) {
        Address address = new Address("akka", system.name(), PeerPorts.bracketedHost(node), node.clusterPort());
        return system.actorSelection(address + "/system/" + name);
    }

    private static boolean isSmall(Message message) {
        return message.getSerializedSize() <= MESSAGE_BYTES_MAX;
    }

    /** A classic actor, which replies to the sender, so that the Protobuf messages need no envelope. */
    private static final class Responder<Q, R extends Message> extends AbstractActor {

        private final Class<Q> requests;
        private final Function<Q, CompletionStage<R>> read;

        Responder(Class<Q> requests, Function<Q, CompletionStage<R>> read) {
            this.requests = requests;
            this.read = read;
        }

        @Override
        public Receive createReceive() {
            return receiveBuilder().match(requests, this::onRequest).build();
        }

        private void onRequest(Q request) {
            ActorRef caller = getSender();
            completedFuture(request)
                    .thenCompose(read)
                    .whenComplete((response, failure) -> caller.tell(
                            failure == null && isSmall(response) ? response : NotUsed.getInstance(),
                            ActorRef.noSender()));
        }
    }
}
