package akkord.protocol.door.amqp.v091.channel;

import static java.util.concurrent.CompletableFuture.completedFuture;

import akkord.protocol.door.amqp.v091.core.ChannelState;
import akkord.protocol.door.amqp.v091.frame.AmqpException;
import akkord.protocol.door.amqp.v091.frame.FieldWriter;
import akkord.protocol.door.amqp.v091.frame.MethodId;
import akkord.protocol.services.queue.Queues;
import java.util.concurrent.CompletionStage;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/**
 * The parts of a channel that its publisher, consumers and declarations share.
 *
 * @param wake has the channel advanced soon; event loop only
 * @param fail closes the channel or the connection, as the error's code says; event loop only
 */
record ChannelContext(
        int number, Session session, ChannelState state, Runnable wake, BiConsumer<AmqpException, MethodId> fail) {

    static final CompletionStage<?> DONE = completedFuture(null);

    Queues queues() {
        return session.host().queues();
    }

    void send(MethodId id, Consumer<FieldWriter> fields) {
        session.output().method(number, id, fields);
    }

    CompletionStage<?> reply(MethodId id) {
        send(id, Output.NO_FIELDS);
        return DONE;
    }

    /** Continues on the event loop. */
    <T> CompletionStage<Void> then(CompletionStage<T> stage, Consumer<T> next) {
        return stage.thenAcceptAsync(next, session.eventLoop());
    }

    /** Sends a reply without fields when the stage succeeds, unless the client has asked for none. */
    CompletionStage<?> replyAfter(CompletionStage<?> stage, MethodId id, boolean noWait) {
        return noWait ? stage : then(stage, done -> reply(id));
    }

    void wakeAfter(CompletionStage<?> stage) {
        stage.whenCompleteAsync((result, failure) -> wake.run(), session.eventLoop());
    }
}
