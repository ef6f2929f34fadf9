package akkord.protocol.security.admin;

import akka.actor.typed.ActorRef;
import akkord.protocol.controller.ControllerAccess;
import akkord.protocol.controller.ControllerCommand;
import akkord.protocol.controller.ControllerCommand.AlterPolicies;
import akkord.protocol.controller.ControllerCommand.AlterQuotas;
import akkord.protocol.controller.ControllerCommand.AlterUsers;
import akkord.protocol.controller.ControllerCommand.CreateAcls;
import akkord.protocol.controller.ControllerCommand.CreateFirstUser;
import akkord.protocol.controller.ControllerCommand.DeleteAcls;
import akkord.protocol.controller.ControllerCommand.SecurityResult;
import akkord.protocol.controller.ControllerCommand.SecurityResults;
import akkord.protocol.domain.ErrorCode;
import akkord.protocol.domain.Refusal;
import akkord.protocol.domain.RefusedException;
import akkord.protocol.metadata.MetadataCache;
import akkord.protocol.policy.HostPolicy;
import akkord.protocol.security.Acl;
import akkord.protocol.security.AclFilter;
import akkord.protocol.security.Authorizer;
import akkord.protocol.security.Caller;
import akkord.protocol.security.QuotaChange;
import akkord.protocol.security.Requester;
import akkord.protocol.security.User;
import akkord.protocol.security.UserChange;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * Asks the controller to change users, ACLs and quotas, and completes once this node's image shows the change, with one
 * result per item, in order. Fails like {@link ControllerAccess#ask}. The door must check the caller's rights. A
 * request that is too large for one message is sent in consecutive parts.
 */
public final class SecurityAdmin {
    /** ACLs that nothing enforces would make a cluster look safe. */
    public static final Refusal NO_AUTHORIZER = new Refusal(
            ErrorCode.SECURITY_DISABLED,
            "this node enforces no ACLs: set authorizer.class.name to org.apache.kafka.metadata.authorizer.StandardAuthorizer on all nodes");

    /** The limit on the estimated size of one user, ACL, filter or quota: names of about 2,000 characters. */
    private static final int ENTRY_BYTES_MAX = 8 << 10;

    /** The size of a refusal's message, without the names in it. */
    private static final int RESULT_BYTES = 200;

    private static final SecurityResult TOO_LONG = SecurityResult.refused(
            new Refusal(ErrorCode.INVALID_REQUEST, "this entry is too long: keep its names below 2,000 characters"));

    private final ControllerAccess controller;
    private final MetadataCache metadata;
    private final Authorizer authorizer;
    private final Duration shownWithin;
    private final @Nullable Requester requester;

    /** @param shownWithin how long to wait for this node's image; then the answer is given all the same */
    public SecurityAdmin(
            ControllerAccess controller, MetadataCache metadata, Authorizer authorizer, Duration shownWithin) {
        this(controller, metadata, authorizer, shownWithin, null);
    }

    private SecurityAdmin(
            ControllerAccess controller,
            MetadataCache metadata,
            Authorizer authorizer,
            Duration shownWithin,
            @Nullable Requester requester) {
        this.requester = requester;
        this.controller = controller;
        this.metadata = metadata;
        this.authorizer = authorizer;
        this.shownWithin = shownWithin;
    }

    /** Returns an admin for one request of a client. The controller then checks its names, and counts the client among the administrators. */
    public SecurityAdmin askedBy(Caller caller) {
        return askedBy(caller, false);
    }

    /** @param restoring see {@link Requester#restoring} */
    public SecurityAdmin askedBy(Caller caller, boolean restoring) {
        if (caller.node()) return this;
        return new SecurityAdmin(
                controller,
                metadata,
                authorizer,
                shownWithin,
                Requester.of(caller, metadata.image().security(), restoring));
    }

    public CompletionStage<List<SecurityResult>> alterUsers(List<UserChange> changes) {
        return inParts(
                changes,
                change -> new User(change.name(), change.set()).estimatedBytes()
                        + (change.account() == null ? 0 : change.account().estimatedBytes())
                        + 20L * change.remove().size(),
                (part, replyTo) -> new AlterUsers(part, requester, replyTo));
    }

    public CompletionStage<List<SecurityResult>> alterPolicies(List<HostPolicy> changes) {
        return inParts(changes, HostPolicy::estimatedBytes, AlterPolicies::new);
    }

    /** Changes nothing in a cluster that has a user. */
    public CompletionStage<List<SecurityResult>> createFirstUser(User user) {
        return inParts(List.of(user), User::estimatedBytes, (one, replyTo) -> new CreateFirstUser(user, replyTo));
    }

    public CompletionStage<List<SecurityResult>> createAcls(List<Acl> acls) {
        if (!authorizer.isEnabled()) return refused(acls, NO_AUTHORIZER);
        // Denials go first, so that between two parts no caller has a right that it lacks both before and after.
        List<Acl> ordered = acls.stream()
                .sorted(Comparator.comparing(Acl::permission).reversed())
                .toList();
        return inParts(ordered, Acl::estimatedBytes, (part, replyTo) -> new CreateAcls(part, requester, replyTo))
                .thenApply(results -> {
                    Map<Acl, SecurityResult> byAcl = new HashMap<>();
                    for (int i = 0; i < ordered.size(); i++) byAcl.put(ordered.get(i), results.get(i));
                    return acls.stream().map(byAcl::get).toList();
                });
    }

    public CompletionStage<List<SecurityResult>> deleteAcls(List<AclFilter> filters) {
        if (!authorizer.isEnabled()) return refused(filters, NO_AUTHORIZER);
        return inParts(
                filters,
                filter -> 3L * filter.toString().length(),
                (part, replyTo) -> new DeleteAcls(part, requester, replyTo));
    }

    /** @throws RefusedException {@link #NO_AUTHORIZER} */
    public List<Acl> describeAcls(AclFilter filter) {
        if (!authorizer.isEnabled()) throw new RefusedException(NO_AUTHORIZER);
        return metadata.image().security().acls().matching(filter);
    }

    public CompletionStage<List<SecurityResult>> alterQuotas(List<QuotaChange> changes, boolean validateOnly) {
        return inParts(
                changes,
                change -> 3L * change.toString().length(),
                (part, replyTo) -> new AlterQuotas(part, validateOnly, requester, replyTo));
    }

    private <T> CompletionStage<List<SecurityResult>> inParts(
            List<T> asked,
            ToLongFunction<T> bytes,
            BiFunction<List<T>, ActorRef<SecurityResults>, ControllerCommand> command) {
        List<SecurityResult> results = new ArrayList<>(Collections.nCopies(asked.size(), TOO_LONG));
        CompletionStage<Long> version = CompletableFuture.completedFuture(0L);
        for (List<Integer> places : parts(asked, bytes)) {
            List<T> part = places.stream().map(asked::get).toList();
            version = version.thenCompose(before -> ask(replyTo -> command.apply(part, replyTo), places, results));
        }
        return version.thenCompose(last ->
                metadata.await(image -> image.version() >= last, shownWithin).handle((image, tooLate) -> results));
    }

    /** Splits the indexes of the entries into parts, omitting entries that are too long. */
    private static <T> List<List<Integer>> parts(List<T> asked, ToLongFunction<T> bytes) {
        List<List<Integer>> parts = new ArrayList<>();
        long room = 0;
        for (int place = 0; place < asked.size(); place++) {
            long needed = bytes.applyAsLong(asked.get(place)) + RESULT_BYTES;
            if (needed > ENTRY_BYTES_MAX) continue;
            if (needed > room) {
                parts.add(new ArrayList<>());
                room = SecurityResults.BYTES_MAX;
            }
            parts.get(parts.size() - 1).add(place);
            room -= needed;
        }
        return parts;
    }

    /** Fills those places of {@code results}; completes with the version that shows the change. */
    private CompletionStage<Long> ask(
            Function<ActorRef<SecurityResults>, ControllerCommand> command,
            List<Integer> places,
            List<SecurityResult> results) {
        return controller.ask(command).thenCompose(answer -> {
            for (int i = 0; i < places.size(); i++) {
                SecurityResult latest = answer.results().get(i);
                List<Acl> deleted = new ArrayList<>(results.get(places.get(i)).deleted());
                deleted.addAll(latest.deleted());
                results.set(places.get(i), new SecurityResult(latest.why(), deleted));
            }
            return answer.more() ? ask(command, places, results) : CompletableFuture.completedFuture(answer.version());
        });
    }

    private static CompletionStage<List<SecurityResult>> refused(List<?> asked, Refusal why) {
        return CompletableFuture.completedFuture(Collections.nCopies(asked.size(), SecurityResult.refused(why)));
    }
}
