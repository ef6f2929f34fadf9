package akkord.protocol.exchange;

import org.jspecify.annotations.Nullable;

/**
 * A binding as it is stored.
 *
 * @param host the virtual host
 * @param instance the queue or topic at one end; null between two exchanges
 */
public record Link(String host, Binding binding, @Nullable Instance instance) {}
