package akkord.protocol.door.amqp.v091.frame;

/**
 * The limits on a client's input.
 *
 * @param loginFrameBytesMax the largest frame until the connection is tuned
 * @param incompleteBytesMax the total size of the messages that are arriving on a connection's channels at the same time
 */
public record FrameLimits(int loginFrameBytesMax, int bodyBytesMax, long incompleteBytesMax, int tableDepthMax) {}
