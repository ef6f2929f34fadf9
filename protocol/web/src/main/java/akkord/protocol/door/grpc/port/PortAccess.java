package akkord.protocol.door.grpc.port;

import akka.http.javadsl.model.HttpRequest;
import akkord.protocol.services.client.Client;
import java.util.List;
import java.util.concurrent.CompletionStage;

/** The one way from a request on the gRPC port, be it gRPC or plain HTTP, to the services. Any thread. */
public interface PortAccess {
    /**
     * Finds out who has sent a request: by its header {@code Authorization} (Basic or Bearer), or else by the certificate of its
     * connection. The header {@code client-id} names the client for quotas. The body is not touched.
     *
     * @return fails with a {@code StatusRuntimeException} that has a sentence: UNAUTHENTICATED, or UNAVAILABLE, after which clients
     *     try again, when the credentials cannot be checked now
     */
    CompletionStage<Client> authenticate(HttpRequest request);

    /** The schemes of {@code Authorization} that are taken, "Basic" and "Bearer"; none where no credentials are asked for. */
    List<String> schemes();

    /** Whether the port speaks TLS. */
    boolean isEncrypted();

    /** False once the node has begun to stop. Anybody may know. */
    boolean isServing();
}
