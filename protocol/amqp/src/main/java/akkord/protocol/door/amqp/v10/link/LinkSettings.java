package akkord.protocol.door.amqp.v10.link;

import com.typesafe.config.Config;

/** The settings of links in {@code akkord.amqp-1-0}; reference.conf explains each. */
public record LinkSettings(int messageBytesMax, int headerBytesMax, int credit, int unsettledMax, int transactionsMax) {

    public static LinkSettings from(Config amqp) {
        return new LinkSettings(
                Math.toIntExact(amqp.getBytes("message-size-max")),
                Math.toIntExact(amqp.getBytes("headers-size-max")),
                amqp.getInt("link-credit"),
                amqp.getInt("unsettled-max"),
                amqp.getInt("transactions-max"));
    }
}
