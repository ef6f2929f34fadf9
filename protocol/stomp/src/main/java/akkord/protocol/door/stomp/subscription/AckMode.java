package akkord.protocol.door.stomp.subscription;

import akkord.protocol.door.stomp.frame.Frame;

/** The header {@code ack} of SUBSCRIBE. */
enum AckMode {
    /** A message is acknowledged when the socket has taken it. */
    AUTO,
    /** ACK and NACK also settle the subscription's earlier messages. */
    CLIENT,
    CLIENT_INDIVIDUAL;

    static AckMode of(Frame subscribe) {
        return switch (subscribe.headers().getOrDefault("ack", "auto")) {
            case "auto" -> AUTO;
            case "client" -> CLIENT;
            case "client-individual" -> CLIENT_INDIVIDUAL;
            default -> throw subscribe.wrong("ack", "auto, client or client-individual");
        };
    }
}
