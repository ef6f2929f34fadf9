package akkord.protocol.door.grpc.port;

import akka.grpc.Trailers;
import akka.http.scaladsl.model.http2.PeerClosedStreamException;
import akkord.protocol.services.common.GrpcStatuses;
import akkord.protocol.time.Stages;
import io.grpc.Status;

/** Extends {@link GrpcStatuses} by the failures of Akka HTTP's server. */
public final class PortStatuses {

    private PortStatuses() {}

    /** Replaces a client's reset of its HTTP/2 stream by CANCELLED, so that it is not logged as a fault of the node. */
    public static Throwable translate(Throwable failure) {
        return Stages.cause(failure) instanceof PeerClosedStreamException
                ? Status.CANCELLED.asRuntimeException()
                : failure;
    }

    public static Trailers trailers(Throwable failure) {
        return GrpcStatuses.trailers(translate(failure));
    }
}
