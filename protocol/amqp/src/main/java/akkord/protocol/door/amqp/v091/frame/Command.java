package akkord.protocol.door.amqp.v091.frame;

import org.jspecify.annotations.Nullable;

/**
 * A client's method with its content.
 *
 * @param content only for {@code basic.publish}, and null there if the body is above the limit
 * @param heapBytes an estimate of the memory that the command holds
 */
public record Command(
        int channel, MethodId id, Method method, @Nullable Content content, long heapBytes) {}
