package akkord.protocol.services.access;

import akkord.protocol.security.Caller;

/** The gRPC services as one caller may use them, in this process. Any thread. */
public interface CallerServices {
    Caller caller();

    /**
     * A service, behind the table of rights and the caller's quotas. Its methods refuse by throwing, or by failing the stage or
     * stream that they return; {@code GrpcStatuses.of} makes a status with a sentence of either. Streams end when the right to
     * them is taken away or the credentials are no longer good.
     *
     * @param service a generated interface, such as {@code Topics.class}
     */
    <S> S service(Class<S> service);
}
