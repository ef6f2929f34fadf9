package akkord.protocol.door.amqp.v091.channel;

import static akkord.protocol.door.amqp.v091.frame.ReplyCode.NOT_FOUND;
import static akkord.protocol.door.amqp.v091.frame.ReplyCode.PRECONDITION_FAILED;
import static akkord.protocol.door.amqp.v091.frame.ReplyCode.RESOURCE_LOCKED;
import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;

import akkord.protocol.domain.Condition;
import akkord.protocol.door.amqp.v091.frame.AmqpException;
import akkord.protocol.door.amqp.v091.frame.Method;
import akkord.protocol.door.amqp.v091.frame.MethodId;
import akkord.protocol.door.amqp.v091.frame.ReplyCode;
import akkord.protocol.exchange.Binding;
import akkord.protocol.exchange.Endpoint;
import akkord.protocol.exchange.Exchange;
import akkord.protocol.exchange.ExchangeType;
import akkord.protocol.queue.QueueCounts;
import akkord.protocol.queue.QueueName;
import akkord.protocol.queue.QueueOptions;
import akkord.protocol.queue.field.FieldTable;
import akkord.protocol.queue.field.QueueArguments;
import akkord.protocol.services.common.GrpcStatuses;
import akkord.protocol.services.exchange.Exchanges;
import akkord.protocol.services.exchange.Streams;
import akkord.protocol.services.queue.QueueInfo;
import akkord.protocol.services.queue.Queues;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/** The methods that declare, bind and delete queues and exchanges. Event loop only. */
final class Topology {

    private final ChannelContext channel;
    private final Exchanges exchanges;
    private final Queues queues;

    Topology(ChannelContext channel) {
        this.channel = channel;
        exchanges = channel.session().host().exchanges();
        queues = channel.queues();
    }

    CompletionStage<?> declareExchange(Method.ExchangeDeclare request) {
        return channel.replyAfter(
                request.passive() ? requireExchange(request.exchange()) : exchanges.declare(exchange(request)),
                MethodId.EXCHANGE_DECLARE_OK,
                request.noWait());
    }

    private CompletionStage<?> requireExchange(String name) {
        return exchanges.find(name).thenApply(found -> found.orElseThrow(() -> missing("exchange", name)));
    }

    private static Exchange exchange(Method.ExchangeDeclare request) {
        ExchangeType type = ExchangeType.parse(request.type())
                .orElseThrow(() -> PRECONDITION_FAILED.because(
                        "unknown exchange type '" + request.type() + "': use " + ExchangeType.NAMES));
        return new Exchange(
                request.exchange(),
                type,
                request.durable(),
                request.autoDelete(),
                request.internal(),
                table(request.arguments()));
    }

    CompletionStage<?> deleteExchange(Method.ExchangeDelete request) {
        return channel.replyAfter(
                exchanges.delete(request.exchange(), conditions(request.ifUnused(), false)),
                MethodId.EXCHANGE_DELETE_OK,
                request.noWait());
    }

    CompletionStage<?> bindExchange(Method.Bind request) {
        return channel.replyAfter(exchanges.bind(toExchange(request)), MethodId.EXCHANGE_BIND_OK, request.noWait());
    }

    CompletionStage<?> unbindExchange(Method.Bind request) {
        return channel.replyAfter(exchanges.unbind(toExchange(request)), MethodId.EXCHANGE_UNBIND_OK, request.noWait());
    }

    CompletionStage<?> bindQueue(Method.Bind request) {
        return channel.replyAfter(
                orStream(toQueue(request)).thenCompose(exchanges::bind), MethodId.QUEUE_BIND_OK, request.noWait());
    }

    CompletionStage<?> unbindQueue(Method.Bind request) {
        return channel.replyAfter(
                orStream(toQueue(request)).thenCompose(exchanges::unbind), MethodId.QUEUE_UNBIND_OK, request.noWait());
    }

    private CompletionStage<Binding> orStream(Binding binding) {
        return streams().find(binding.destination().name()).thenApply(stream -> stream.map(topic ->
                        new Binding(binding.source(), Endpoint.topic(topic), binding.key(), binding.arguments()))
                .orElse(binding));
    }

    private Streams streams() {
        return channel.session().host().streams();
    }

    private static Binding toExchange(Method.Bind request) {
        return new Binding(
                Endpoint.exchange(request.source()),
                Endpoint.exchange(request.destination()),
                request.routingKey(),
                table(request.arguments()));
    }

    /** If both the queue's name and the key are empty, both stand for the last declared queue. */
    private Binding toQueue(Method.Bind request) {
        String queue = channel.state().queue(request.destination());
        return new Binding(
                Endpoint.exchange(request.source()),
                Endpoint.queue(queue),
                request.destination().isEmpty() && request.routingKey().isEmpty() ? queue : request.routingKey(),
                table(request.arguments()));
    }

    CompletionStage<?> declareQueue(Method.QueueDeclare request) {
        if (request.queue().equals(Consumers.DIRECT_REPLY_TO)) {
            declared(request, request.queue(), 0, 1);
            return ChannelContext.DONE;
        }
        if (!request.passive())
            return "stream".equals(request.arguments().get("x-queue-type"))
                    ? declareStream(request)
                    : declareWorkQueue(request);
        String name = channel.state().queue(request.queue());
        return streams()
                .find(name)
                .thenComposeAsync(
                        stream -> stream.isEmpty()
                                ? declareWorkQueue(request).thenRun(() -> {})
                                : channel.then(ChannelContext.DONE, now -> declared(request, name, 0, 0)),
                        channel.session().eventLoop());
    }

    private CompletionStage<?> declareStream(Method.QueueDeclare request) {
        if (!request.durable()
                || request.exclusive()
                || request.autoDelete()
                || request.queue().isEmpty())
            throw PRECONDITION_FAILED.because(
                    "a stream has a name, is durable, and is neither exclusive nor auto-delete");
        return channel.then(
                streams().declare(request.queue(), request.arguments()),
                done -> declared(request, request.queue(), 0, 0));
    }

    private CompletionStage<?> declareWorkQueue(Method.QueueDeclare request) {
        CompletionStage<QueueInfo> queue =
                request.passive() ? requireQueue(channel.state().queue(request.queue())) : createQueue(request);
        if (request.noWait() || (request.queue().isEmpty() && !request.passive()))
            return channel.then(queue, found -> declared(request, found.name(), 0, 0));
        return queue.thenCompose(found -> declaredWithCounts(request, found.name()));
    }

    /** A queue with a short {@code x-expires} may be gone before it is counted, but its declaration has succeeded. */
    private CompletionStage<Void> declaredWithCounts(Method.QueueDeclare request, String name) {
        return channel.then(queues.describe(name), found -> {
                    QueueCounts counts = found.counts();
                    declared(request, name, counts.ready(), counts.consumers());
                })
                .exceptionallyCompose(failure -> !request.passive() && Failures.isMissing(failure)
                        ? channel.then(ChannelContext.DONE, now -> declared(request, name, 0, 0))
                        : failedFuture(failure));
    }

    private CompletionStage<QueueInfo> createQueue(Method.QueueDeclare request) {
        QueueName.requireUnreserved(request.queue());
        return completedFuture(request.queue())
                .thenCompose(name -> queues.declare(
                        name,
                        QueueArguments.options(
                                request.durable(), request.exclusive(), request.autoDelete(), request.arguments())))
                .exceptionallyCompose(failure -> refuse(request, failure));
    }

    /** RabbitMQ answers 405, not 406, if the queue exists and only one of it and the declaration is exclusive. */
    private CompletionStage<QueueInfo> refuse(Method.QueueDeclare request, Throwable failure) {
        AmqpException error = Failures.of(failure);
        if (error.code() != ReplyCode.PRECONDITION_FAILED || request.queue().isEmpty()) throw error;
        return queues.find(request.queue())
                .exceptionally(unknown -> Optional.empty())
                .thenApply(found -> {
                    if (found.isEmpty()
                            || (found.get().options().kind() == QueueOptions.Kind.EXCLUSIVE) == request.exclusive())
                        throw error;
                    throw RESOURCE_LOCKED.because("the queue '" + request.queue() + "' exists, and is "
                            + (request.exclusive() ? "not " : "") + "exclusive");
                });
    }

    /** Declaring the queue as it is checks the owner of an exclusive queue, and restarts the time of {@code x-expires}. */
    private CompletionStage<QueueInfo> requireQueue(String name) {
        return queues.find(name).thenCompose(found -> {
            QueueOptions options =
                    found.orElseThrow(() -> missing("queue", name)).options();
            return options.kind() == QueueOptions.Kind.EXCLUSIVE || options.unusedMillis() != QueueOptions.NONE
                    ? queues.declare(name, found.get().own())
                    : completedFuture(found.get());
        });
    }

    private void declared(Method.QueueDeclare request, String name, long messages, int consumers) {
        channel.state().declared(name);
        if (request.noWait()) return;
        channel.send(
                MethodId.QUEUE_DECLARE_OK,
                fields -> fields.shortString(name).count(messages).count(consumers));
    }

    CompletionStage<?> purgeQueue(Method.QueuePurge request) {
        return counted(queues.purge(channel.state().queue(request.queue())), MethodId.QUEUE_PURGE_OK, request.noWait());
    }

    /** Deleting a missing queue succeeds, as in RabbitMQ. */
    CompletionStage<?> deleteQueue(Method.QueueDelete request) {
        String name = channel.state().queue(request.queue());
        return counted(
                queues.delete(name, conditions(request.ifUnused(), request.ifEmpty()))
                        .exceptionallyCompose(failure -> deleteIfAllAreHeld(name, request.ifUnused(), failure))
                        .exceptionallyCompose(
                                failure -> Failures.isMissing(failure) ? completedFuture(0L) : failedFuture(failure)),
                MethodId.QUEUE_DELETE_OK,
                request.noWait());
    }

    /** For RabbitMQ, a queue whose messages are all with consumers is empty. */
    private CompletionStage<Long> deleteIfAllAreHeld(String name, boolean ifUnused, Throwable refusal) {
        if (GrpcStatuses.refusal(refusal).condition() != Condition.QUEUE_NOT_EMPTY) return failedFuture(refusal);
        return queues.describe(name)
                .thenCompose(found -> found.counts().ready() + found.counts().delayed() == 0
                        ? queues.delete(name, conditions(ifUnused, false))
                        : failedFuture(refusal));
    }

    private CompletionStage<?> counted(CompletionStage<Long> messages, MethodId reply, boolean noWait) {
        return noWait ? messages : channel.then(messages, count -> channel.send(reply, fields -> fields.count(count)));
    }

    private static Queues.Precondition[] conditions(boolean ifUnused, boolean ifEmpty) {
        List<Queues.Precondition> conditions = new ArrayList<>();
        if (ifUnused) conditions.add(Queues.Precondition.UNUSED);
        if (ifEmpty) conditions.add(Queues.Precondition.EMPTY);
        return conditions.toArray(Queues.Precondition[]::new);
    }

    private static FieldTable table(Map<String, @Nullable Object> arguments) {
        try {
            return FieldTable.of(arguments);
        } catch (IllegalArgumentException malformed) {
            throw PRECONDITION_FAILED.because(String.valueOf(malformed.getMessage()));
        }
    }

    /** Frameworks look for RabbitMQ's wording. */
    private AmqpException missing(String kind, String name) {
        return NOT_FOUND.because("no " + kind + " '" + name + "' in vhost '"
                + channel.session().host().name() + "'");
    }
}
