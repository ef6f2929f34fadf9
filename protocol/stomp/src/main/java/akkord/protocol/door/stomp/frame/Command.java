package akkord.protocol.door.stomp.frame;

/** The commands of a client's frames. */
public enum Command {
    CONNECT,
    /** The same as {@link #CONNECT}, since 1.1. */
    STOMP,
    SEND,
    SUBSCRIBE,
    UNSUBSCRIBE,
    ACK,
    NACK,
    BEGIN,
    COMMIT,
    ABORT,
    DISCONNECT
}
