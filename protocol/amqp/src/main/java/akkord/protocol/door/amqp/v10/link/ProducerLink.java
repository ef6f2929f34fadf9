package akkord.protocol.door.amqp.v10.link;

import akkord.protocol.door.amqp.v10.address.Address;
import akkord.protocol.door.amqp.v10.codec.AmqpException;
import akkord.protocol.door.amqp.v10.message.IncomingMessage;
import akkord.protocol.queue.field.Property;
import akkord.protocol.security.Caller;
import akkord.protocol.services.exchange.Routed;
import akkord.protocol.services.queue.QueueMessage;
import com.google.protobuf.ByteString;
import java.util.concurrent.CompletionStage;
import org.apache.qpid.protonj2.engine.IncomingDelivery;
import org.apache.qpid.protonj2.engine.Receiver;
import org.apache.qpid.protonj2.types.messaging.Accepted;
import org.apache.qpid.protonj2.types.messaging.Released;
import org.apache.qpid.protonj2.types.transactions.TransactionalState;
import org.apache.qpid.protonj2.types.transport.AmqpError;
import org.jspecify.annotations.Nullable;

/** A link on which the client publishes. A message is accepted when it is stored, or when its transaction holds it. Event loop only. */
final class ProducerLink implements OpenLink {

    private static final long MESSAGE_BYTES = 512;
    private static final long HEADER_BYTES = 144;

    private final LinkContext context;
    private final @Nullable Address target;
    private final IncomingTransfers transfers;

    /** @param target null for the anonymous relay, whose messages name their address */
    ProducerLink(LinkContext context, Receiver receiver, @Nullable Address target) {
        this.context = context;
        this.target = target;
        transfers = new IncomingTransfers(context, receiver, this::onMessage);
        transfers.open();
    }

    private void onMessage(IncomingDelivery delivery, ByteString encoded) {
        OpenTransaction transaction = delivery.getRemoteState() instanceof TransactionalState state
                ? context.transactions().get(state.getTxnId())
                : null;
        try {
            IncomingMessage message =
                    new IncomingMessage(encoded, context.settings().headerBytesMax());
            Address address = target == null ? addressOf(message) : target;
            QueueMessage stored = stored(message, address);
            boolean isPrepared =
                    transaction == null ? context.destinations().isPrepared(address) : transaction.isPrepared(address);
            if (isPrepared) publish(delivery, transaction, address, stored);
            else prepareAndPublish(delivery, transaction, address, stored);
        } catch (RuntimeException refused) {
            reject(delivery, transaction, refused);
        }
    }

    private static Address addressOf(IncomingMessage message) {
        String to = message.text(Property.TO);
        if (to == null) throw AmqpException.invalid("a message on a link without an address needs the property \"to\"");
        return Address.parse(to, message.isForJmsTopic());
    }

    private QueueMessage stored(IncomingMessage message, Address address) {
        String user = message.text(Property.USER_ID);
        String principal = context.principal();
        if (user != null
                && !user.isEmpty()
                && !principal.equals(Caller.ANONYMOUS)
                && !principal.equals(Caller.USER_PREFIX + user))
            throw new AmqpException(
                    AmqpError.UNAUTHORIZED_ACCESS,
                    "the message's user-id is " + AmqpException.quoted(user) + ", but the client is " + principal);
        if (address instanceof Address.OfExchange) message.setOrigin(context.origin());
        Address.queueOfReply(message.text(Property.REPLY_TO)).ifPresent(message::setReplyQueue);
        return message.stored(address.routingKey());
    }

    /** Later frames wait, so that the messages keep their order. */
    private void prepareAndPublish(
            IncomingDelivery delivery, @Nullable OpenTransaction transaction, Address address, QueueMessage message) {
        EventLoop loop = context.loop();
        long bytes = hold(message);
        loop.pauseUntil(loop.then(context.destinations().prepare(address), (prepared, failure) -> {
            context.memory().publishing().release(bytes);
            try {
                if (failure == null) publish(delivery, transaction, address, message);
                else reject(delivery, transaction, failure);
            } catch (RuntimeException refused) {
                reject(delivery, transaction, refused);
            }
        }));
    }

    private void publish(
            IncomingDelivery delivery, @Nullable OpenTransaction transaction, Address address, QueueMessage message) {
        if (transaction != null) {
            transaction.publish(address, message);
            transfers.settle(delivery, Accepted.getInstance());
            return;
        }
        long bytes = hold(message);
        context.loop().then(context.host().publish(address.exchange(), message), (routed, failure) -> {
            context.memory().publishing().release(bytes);
            if (failure != null) transfers.reject(delivery, failure);
            else if (routed == Routed.STORED) transfers.settle(delivery, Accepted.getInstance());
            else onUnroutable(delivery, address);
        });
    }

    private void onUnroutable(IncomingDelivery delivery, Address address) {
        if (address instanceof Address.OfQueue queue)
            transfers.reject(delivery, context.destinations().deleted(queue));
        else if (address instanceof Address.OfExchange exchange && exchange.isTopic())
            transfers.settle(delivery, Accepted.getInstance());
        else transfers.settle(delivery, Released.getInstance());
    }

    /** JMS clients do not wait for the outcome of a transaction's messages, so only a failed commit tells them. */
    private void reject(IncomingDelivery delivery, @Nullable OpenTransaction transaction, Throwable failure) {
        if (transaction != null) transaction.setRollbackOnly(failure);
        transfers.reject(delivery, failure);
    }

    private long hold(QueueMessage message) {
        long bytes = MESSAGE_BYTES
                + message.sizeInBytes()
                + HEADER_BYTES * message.headers().size();
        context.memory().publishing().addOrRefuse(bytes);
        return bytes;
    }

    @Override
    public CompletionStage<?> finish(Ending ending) {
        return transfers.finish();
    }
}
