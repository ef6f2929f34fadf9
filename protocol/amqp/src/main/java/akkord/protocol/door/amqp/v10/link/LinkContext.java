package akkord.protocol.door.amqp.v10.link;

import akkord.protocol.door.amqp.v10.address.Destinations;
import akkord.protocol.door.amqp.v10.address.Filters;
import akkord.protocol.door.amqp.v10.codec.AmqpException;
import akkord.protocol.services.exchange.VirtualHost;
import org.apache.qpid.protonj2.engine.Link;

/**
 * Everything that the links of one connection share.
 *
 * @param container the client's container id, which is JMS's client id
 * @param origin stands for the container in stored messages, for the filter no-local
 * @param principal the client's user, as in {@code User:alice}
 */
public record LinkContext(
        EventLoop loop,
        LinkSettings settings,
        ConnectionMemory memory,
        VirtualHost host,
        Destinations destinations,
        Transactions transactions,
        String container,
        String origin,
        String principal) {

    public static LinkContext of(
            EventLoop loop,
            LinkSettings settings,
            ConnectionMemory memory,
            VirtualHost host,
            boolean hasDefaultDeadLetters,
            String container,
            String principal) {
        return new LinkContext(
                loop,
                settings,
                memory,
                host,
                new Destinations(host, hasDefaultDeadLetters),
                new Transactions(host, loop, settings.transactionsMax()),
                container,
                Filters.originOf(container),
                principal);
    }

    /** Closes an attached link with an error, or the connection if the error asks for that. */
    void fail(Link<?> link, Throwable failure) {
        AmqpException error = AmqpException.of(failure);
        if (error.closesConnection()) loop.fail(error);
        else if (link.isLocallyOpen() && loop.isOpen()) {
            link.setCondition(error.error());
            link.close();
        }
    }
}
