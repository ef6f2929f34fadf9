package akkord.protocol.door.amqp.v091.channel;

import akkord.protocol.services.exchange.VirtualHost;
import java.util.concurrent.Executor;

/**
 * The parts of an open connection that its channels share.
 *
 * @param user the only allowed value of the property {@code user-id}
 * @param notifiesCancel whether the client understands a {@code basic.cancel} from the node
 * @param changesPrefetch whether {@code basic.qos} without {@code global} also changes the client's running consumers
 * @param bodyBytesMax for the error that names it
 * @param consumersMax of one channel
 */
public record Session(
        VirtualHost host,
        Output output,
        PublishWindow window,
        Executor eventLoop,
        String user,
        boolean notifiesCancel,
        boolean changesPrefetch,
        int bodyBytesMax,
        int consumersMax) {}
