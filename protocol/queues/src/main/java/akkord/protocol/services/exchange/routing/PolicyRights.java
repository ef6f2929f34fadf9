package akkord.protocol.services.exchange.routing;

import static akkord.protocol.security.Operation.WRITE;
import static java.util.concurrent.CompletableFuture.completedFuture;

import akkord.protocol.exchange.Exchange;
import akkord.protocol.policy.HostPolicy;
import akkord.protocol.policy.Target;
import akkord.protocol.queue.QueueName;
import akkord.protocol.security.Rights;
import akkord.protocol.services.queue.guard.QueueGuard;
import akkord.protocol.services.space.SpaceAccess;
import java.util.concurrent.CompletionStage;

/** Checks that a policy sends messages only where its author could send them with a declaration. Any thread. */
record PolicyRights(SpaceAccess space, QueueGuard guard) {
    private static final String CALL = "SetPolicy";

    /** Returns the policy to store, which names its author unless that is an administrator. */
    CompletionStage<HostPolicy> check(HostPolicy policy) {
        if (guard.isAdministrator()) return completedFuture(policy);
        String host = policy.host();
        String deadLetters = policy.definition().get("dead-letter-exchange");
        String key = policy.definition().get("dead-letter-routing-key");
        String alternate = policy.definition().get(Exchange.ALTERNATE);
        Rights rights = guard.rights(CALL);
        // A key alone replaces the keys of the queues that send their dead letters to the default exchange.
        if (key != null
                && ("".equals(deadLetters) || (deadLetters == null && QueueName.isPrivate(QueueName.in(host, key)))))
            rights.require(WRITE, QueueName.behindDefaultExchange(host, QueueName.in(host, key)));
        else if (deadLetters != null)
            rights.require(WRITE, QueueName.resource(QueueName.ofExchange(host, deadLetters)));
        if (alternate != null) rights.require(WRITE, QueueName.resource(QueueName.ofExchange(host, alternate)));
        return space.requireTarget(guard.login(), host, deadLetters)
                .thenCompose(allowed -> space.requireTarget(guard.login(), host, alternate))
                .thenCompose(allowed -> alternate == null ? completedFuture(null) : requireSpaceAsSource(policy))
                .thenApply(allowed -> policy.by(guard.newOwner().orElse(null)));
    }

    /** An alternate exchange of the space gets messages of any name. */
    private CompletionStage<Void> requireSpaceAsSource(HostPolicy policy) {
        if (!space.includes(policy.host(), Exchange.AMQ_TOPIC)
                || !policy.appliesTo(Target.EXCHANGES, Exchange.AMQ_TOPIC)) return completedFuture(null);
        return space.get()
                .loaded()
                .thenRun(() -> space.get().permissions(guard.login()).requireBinding("#"));
    }
}
