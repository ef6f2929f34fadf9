package akkord.protocol.door.grpc.port;

import akka.http.javadsl.model.HttpRequest;
import akkord.protocol.services.client.Client;
import java.util.List;
import java.util.concurrent.CompletionStage;

/** The only path from a request on the gRPC port, gRPC or plain HTTP, to the services. Any thread. */
public interface PortAccess {
    /**
     * Authenticates a request by its {@code Authorization} header (Basic or Bearer), or else by its connection's
     * certificate. The {@code client-id} header names the client for quotas. Does not read the body.
     *
     * @return fails with a {@code StatusRuntimeException} with a description: UNAUTHENTICATED, or the retriable
     *     UNAVAILABLE if the credentials cannot be checked now
     */
    CompletionStage<Client> authenticate(HttpRequest request);

    /** The schemes of {@code Authorization} that are taken, "Basic" and "Bearer"; none where no credentials are asked for. */
    List<String> schemes();

    /** Whether the port speaks TLS. */
    boolean isEncrypted();

    /** False once the node has begun to stop. Needs no authentication. */
    boolean isServing();
}
