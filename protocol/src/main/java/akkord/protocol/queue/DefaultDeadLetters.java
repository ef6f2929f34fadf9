package akkord.protocol.queue;

import java.util.Optional;

/**
 * The dead-letter queue and delivery limit of a queue that AMQP 1.0 has created at its first use, since a JMS program cannot declare any.
 * They are defaults and not options, so policies replace them, and other protocols can still declare the queue without arguments.
 */
public final class DefaultDeadLetters {

    /** In each virtual host. The name and the limit are those of ActiveMQ Artemis. */
    public static final String QUEUE = "DLQ";

    /** Followed by a user's name. It has the form of a subscription's name, so the queue is as private as the subscriptions are. */
    private static final String OF_USER_PREFIX = "jms.durable.DLQ|";

    private static final int DELIVERIES_MAX = 10;

    private DefaultDeadLetters() {}

    /** Returns the default dead-letter queue by its name in the cluster, if the queue was created with it. */
    public static Optional<String> queueOf(QueueConfig queue) {
        QueueOptions own = queue.options();
        return own.arguments().containsKey(QueueOptions.DEFAULT_DEAD_LETTERS_ARGUMENT)
                        && !QueueChange.asFirstDeclared(own).hasDeadLetters()
                ? Optional.of(QueueName.in(
                        queue.host(),
                        queue.owner().map(DefaultDeadLetters::ofUser).orElse(QUEUE)))
                : Optional.empty();
    }

    /** Returns the name of the queue that gets the dead letters of one user's subscriptions in a virtual host. */
    public static String ofUser(String principal) {
        String name = OF_USER_PREFIX + principal.substring(principal.indexOf(':') + 1);
        return QueueName.refusal(name).isEmpty() ? name : QueueName.mapped(name);
    }

    /** Adds the queue's defaults to the options that it has from itself and from policies. */
    public static QueueOptions addTo(QueueOptions options, QueueConfig queue) {
        Optional<String> target = queueOf(queue);
        if (target.isEmpty()) return options;
        QueueOptions.Builder all = options.toBuilder();
        if (!options.hasDeadLetters()) all.deadLetterQueue(target.get());
        if (options.deliveriesMax() == QueueOptions.NONE) all.deliveryLimit(DELIVERIES_MAX);
        return all.build();
    }
}
