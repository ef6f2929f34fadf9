package akkord.protocol.services.queue.durable;

import akkord.protocol.domain.ErrorCode;
import akkord.protocol.domain.RefusedException;
import akkord.protocol.queue.CopyId;
import akkord.protocol.queue.DeathReason;
import akkord.protocol.queue.QueueConfig;
import akkord.protocol.queue.QueueName;
import akkord.protocol.queue.QueueOptions;
import akkord.protocol.services.queue.DeadLetter;
import akkord.protocol.services.queue.DelayedMessage;
import akkord.protocol.services.queue.ExchangeAccess;
import akkord.protocol.services.queue.QueueMessage;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/** Writes the dead letters of durable queues to their dead-letter queue or exchange. Any thread. */
record LetterWriter(QueueCatalog catalog, QueueWriter writer, Supplier<ExchangeAccess> exchanges) {

    /** Fails if the dead-letter queue is missing or refuses the letter. */
    CompletionStage<?> write(StoredQueue queue, QueueMessage message, DeathReason reason, CopyId id) {
        if (QueueName.holdsDelayed(queue.name())) {
            Optional<DelayedMessage> due = DelayedMessage.of(message.asCopy(id));
            return due.isEmpty()
                    ? CompletableFuture.completedFuture(null)
                    : exchanges.get().routeDelayed(QueueName.host(queue.name()), due.get());
        }
        QueueOptions options = queue.options();
        Optional<QueueMessage> letter = DeadLetter.of(queue.info(), message, reason, System.currentTimeMillis())
                .map(made -> made.asCopy(id));
        if (letter.isEmpty() || !options.hasDeadLetters()) return CompletableFuture.completedFuture(null);
        if (options.deadLetterExchange() != null)
            return exchanges.get().routeDeadLetter(new QueueConfig(queue.name(), options).host(), letter.get());
        return CompletableFuture.completedFuture(options.deadLetterQueue())
                .thenCompose(target -> writer.append(sameOwner(queue, catalog.require(target)), List.of(letter.get())));
    }

    /** Refuses a target that another user owns than the source does: anyone may have created a queue of that name first. */
    private static StoredQueue sameOwner(StoredQueue source, StoredQueue target) {
        Optional<String> from = source.info().config().owner();
        Optional<String> to = target.info().config().owner();
        if (from.isEmpty() || to.isEmpty() || from.equals(to)) return target;
        throw new RefusedException(
                ErrorCode.TOPIC_AUTHORIZATION_FAILED,
                "the dead-letter queue \"" + target.name() + "\" belongs to another user: delete it");
    }
}
