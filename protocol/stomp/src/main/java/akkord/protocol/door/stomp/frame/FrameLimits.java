package akkord.protocol.door.stomp.frame;

/**
 * The limits of a client's frame; see {@code akkord.stomp} in reference.conf.
 *
 * @param headBytesMax the command and the headers together
 */
public record FrameLimits(int headBytesMax, int headersMax, int bodyBytesMax) {}
