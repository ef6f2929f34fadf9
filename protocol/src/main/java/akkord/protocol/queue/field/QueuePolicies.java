package akkord.protocol.queue.field;

import akkord.protocol.policy.Policies;
import akkord.protocol.policy.PolicyKey;
import akkord.protocol.policy.Target;
import akkord.protocol.queue.DefaultDeadLetters;
import akkord.protocol.queue.QueueConfig;
import akkord.protocol.queue.QueueName;
import akkord.protocol.queue.QueueOption;
import akkord.protocol.queue.QueueOptions;
import java.util.Map;
import java.util.Optional;

/** Combines a queue's own options with its policies, by RabbitMQ's rules of precedence. */
public final class QueuePolicies {
    private static final String EXCHANGE = "x-dead-letter-exchange";
    private static final String KEY = "x-dead-letter-routing-key";

    private QueuePolicies() {}

    public static Policies.Match match(QueueConfig queue, Policies policies) {
        // A limit or an expiry there would lose the messages of delayed exchanges.
        if (QueueName.holdsDelayed(queue.name())) return new Policies.Match(Optional.empty(), Optional.empty());
        return policies.match(
                queue.host(),
                queue.options().isQuorum() ? Target.QUORUM_QUEUES : Target.CLASSIC_QUEUES,
                QueueName.local(queue.name()),
                queue::isClosedTo);
    }

    /** Returns the options in effect. Of two limits the lower one counts. Otherwise the queue's own option does, except for a quorum queue's overflow. */
    public static QueueOptions effective(QueueConfig queue, Policies policies) {
        return DefaultDeadLetters.addTo(withPolicies(queue, policies), queue);
    }

    private static QueueOptions withPolicies(QueueConfig queue, Policies policies) {
        QueueOptions own = queue.options();
        Map<String, Object> definition = match(queue, policies).definition();
        if (definition.isEmpty()) return own;
        Map<String, Object> arguments = QueueArguments.of(own);
        if (own.isQuorum()) arguments.remove(QueueOption.OVERFLOW.argument());
        definition.forEach((key, value) ->
                arguments.merge(QueueArguments.KNOWN.contains(key) ? key : "x-" + key, value, PolicyKey::stricter));
        if (!own.deadLetterQueue().isEmpty()) arguments.remove(EXCHANGE);
        if (!arguments.containsKey(EXCHANGE)) arguments.remove(KEY);
        return QueueArguments.applyTo(own, arguments);
    }
}
