package akkord.protocol.services.access;

import akkord.protocol.security.Caller;

/** The node's services as one logged-in client may use them, in this process. Any thread. */
public interface CallerServices {
    Login login();

    default Caller caller() {
        return login().caller();
    }

    /**
     * A service that checks the client's rights and quotas. Its methods refuse by throwing, or by failing the stage or stream that
     * they return; {@code CallFailure.of} turns either into a code and a message. A stream fails when the client loses the right to
     * it, or its credentials expire.
     *
     * @param service a generated interface, such as {@code Topics.class}
     */
    <S> S service(Class<S> service);
}
