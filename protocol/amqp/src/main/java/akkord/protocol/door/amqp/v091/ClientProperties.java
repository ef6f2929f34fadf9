package akkord.protocol.door.amqp.v091;

import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The part of a client's properties that the node uses.
 *
 * @param name of the connection; empty for none
 * @param product the library and its version
 */
record ClientProperties(
        String name, String product, boolean wantsLoginError, boolean wantsCancel, boolean wantsBlocked) {

    static final ClientProperties NONE = new ClientProperties("", "", true, false, false);

    private static final int TEXT_CHARS_MAX = 255;

    static ClientProperties of(Map<String, @Nullable Object> table) {
        Map<?, ?> capabilities = table.get("capabilities") instanceof Map<?, ?> listed ? listed : Map.of();
        return new ClientProperties(
                text(table, "connection_name"),
                (text(table, "product") + " " + text(table, "version")).strip(),
                Boolean.TRUE.equals(capabilities.get("authentication_failure_close")),
                Boolean.TRUE.equals(capabilities.get("consumer_cancel_notify")),
                Boolean.TRUE.equals(capabilities.get("connection.blocked")));
    }

    /**
     * Celery raises the prefetch of a running consumer for each scheduled task. It sets {@code global} for that only if the server's
     * product is "RabbitMQ". With any other server it relies on the specification, and py-amqp is its library.
     */
    boolean changesPrefetch() {
        return product.startsWith("py-amqp");
    }

    private static String text(Map<String, @Nullable Object> table, String name) {
        return table.get(name) instanceof String text ? text.substring(0, Math.min(text.length(), TEXT_CHARS_MAX)) : "";
    }
}
