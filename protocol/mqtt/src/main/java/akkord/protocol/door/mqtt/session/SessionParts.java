package akkord.protocol.door.mqtt.session;

/**
 * What the parts of one session share.
 *
 * @param advance runs {@link Session#advance}; every callback ends with it
 */
record SessionParts(
        String clientId,
        SessionSettings settings,
        ClientLink link,
        Outbox outbox,
        Publishing publishing,
        Subscribing subscribing,
        Runnable advance) {}
