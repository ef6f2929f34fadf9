package akkord.actors.partition;

import akkord.protocol.partition.Reply;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Sends responses. An exception in the receiver's callback is logged and does not affect the partition. */
final class Replies {

    private static final Logger LOG = LoggerFactory.getLogger(Partition.class);

    private Replies() {}

    static <T> void send(Reply<T> replyTo, T answer) {
        try {
            replyTo.send(answer);
        } catch (RuntimeException broken) {
            LOG.error("an answer could not be delivered", broken);
        }
    }
}
