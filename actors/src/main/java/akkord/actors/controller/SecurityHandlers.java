package akkord.actors.controller;

import akkord.actors.controller.ControllerEvent.SecurityChanged;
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
import akkord.protocol.memory.core.StateKind;
import akkord.protocol.policy.HostPolicy;
import akkord.protocol.policy.Policies;
import akkord.protocol.security.Acl;
import akkord.protocol.security.AclFilter;
import akkord.protocol.security.ClientQuota;
import akkord.protocol.security.QuotaEntity;
import akkord.protocol.security.Requester;
import akkord.protocol.security.SecurityChange;
import akkord.protocol.security.SecurityImage;
import akkord.protocol.security.User;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Decides changes of users, ACLs and quotas. Each item is validated separately, and all changes of a command go into
 * one event.
 */
final class SecurityHandlers {
    private final long configuredBytesMax;
    private final NodeHeaps heaps;
    private final LastAdministrator lastAdministrator;

    SecurityHandlers(ControllerRules rules) {
        this.heaps = rules.heaps();
        this.lastAdministrator = new LastAdministrator(rules.settings());
        this.configuredBytesMax = rules.limits().securityBytesMax();
    }

    Decision<SecurityResults> alterUsers(ControllerState state, AlterUsers command) {
        Map<String, User> changed = new LinkedHashMap<>();
        Set<String> withoutRights = new LinkedHashSet<>();
        List<SecurityResult> results = each(command.changes(), change -> {
            User before =
                    changed.getOrDefault(change.name(), state.security().users().get(change.name()));
            if (before == null && !change.removesRights() && checksNames(command.requester()))
                SecurityRules.checkNewUser(change.name());
            changed.put(change.name(), SecurityRules.changed(before, change));
            if (change.removesRights()) withoutRights.add(change.name());
        });
        SecurityChange ofUsers = SecurityChange.ofUsers(List.copyOf(changed.values()));
        return withoutRights.isEmpty()
                ? decide(state, ofUsers, results, command.requester())
                : removeWithRights(state, ofUsers, withoutRights, results, command.requester());
    }

    /** Rights that do not fit into one event go in several, and the users in the last, so that an interrupted removal can be repeated. */
    private Decision<SecurityResults> removeWithRights(
            ControllerState state,
            SecurityChange ofUsers,
            Set<String> names,
            List<SecurityResult> results,
            @Nullable Requester requester) {
        List<SecurityChange> steps = new ArrayList<>();
        for (String name : names)
            steps.addAll(SecurityRules.removalOfRights(state.security(), name).split());
        steps.add(ofUsers);
        Optional<Refusal> why = lastAdministrator.refusal(state.security(), SecurityChange.join(steps), requester);
        if (why.isPresent()) return refused(state, results.size(), why.get());
        List<SecurityChange> first = EventParts.cut(steps, SecurityChange::estimatedBytes, SecurityResults.BYTES_MAX)
                .get(0);
        return new Decision<>(
                new SecurityChanged(SecurityChange.join(first)),
                new SecurityResults(results, state.version() + 1, first.size() < steps.size()));
    }

    Decision<SecurityResults> createFirstUser(ControllerState state, CreateFirstUser command) {
        if (!state.security().users().isEmpty()) return unchanged(state, List.of(SecurityResult.DONE));
        User user = command.user();
        List<SecurityResult> results = each(List.of(user), first -> {
            SecurityRules.checkNewUser(first.name());
            first.credentials().forEach(SecurityRules::check);
        });
        if (results.get(0).why() != null) return unchanged(state, results);
        return decide(state, SecurityChange.ofUsers(List.of(user)), results, null);
    }

    /** Backups and mirrors bring names that were stored before, and those must come back as they were. */
    private static boolean checksNames(@Nullable Requester requester) {
        return requester != null && !requester.restoring();
    }

    Decision<SecurityResults> createAcls(ControllerState state, CreateAcls command) {
        Set<Acl> added = new LinkedHashSet<>();
        List<SecurityResult> results = each(command.acls(), acl -> {
            SecurityRules.check(acl);
            if (checksNames(command.requester())) SecurityRules.checkCanMatch(acl);
            if (!state.security().acls().contains(acl)) added.add(acl);
        });
        return decide(state, SecurityChange.ofAcls(List.copyOf(added), List.of()), results, command.requester());
    }

    Decision<SecurityResults> deleteAcls(ControllerState state, DeleteAcls command) {
        Map<Acl, Integer> mentions = new LinkedHashMap<>();
        for (AclFilter filter : command.filters())
            state.security().acls().matching(filter).forEach(acl -> mentions.merge(acl, 1, Integer::sum));
        // Denials are removed last, so that a partial deletion grants no right that is denied both before and after.
        List<Acl> matched = mentions.keySet().stream()
                .sorted(Comparator.comparing(Acl::permission))
                .toList();
        Optional<Refusal> why = lastAdministrator.refusal(
                state.security(), SecurityChange.ofAcls(List.of(), matched), command.requester());
        if (why.isPresent()) return refused(state, command.filters().size(), why.get());
        List<Acl> removed = EventParts.cut(
                        matched, acl -> acl.estimatedBytes() * mentions.getOrDefault(acl, 1), SecurityResults.BYTES_MAX)
                .get(0);
        List<SecurityResult> results = command.filters().stream()
                .map(filter -> new SecurityResult(
                        null, removed.stream().filter(filter::matches).toList()))
                .toList();
        if (removed.isEmpty()) return unchanged(state, results);
        return new Decision<>(
                new SecurityChanged(SecurityChange.ofAcls(List.of(), removed)),
                new SecurityResults(results, state.version() + 1, removed.size() < matched.size()));
    }

    Decision<SecurityResults> alterQuotas(ControllerState state, AlterQuotas command) {
        Map<QuotaEntity, ClientQuota> changed = new LinkedHashMap<>();
        List<SecurityResult> results = each(command.changes(), change -> {
            QuotaEntity entity = SecurityRules.checked(change.entity());
            if (!change.set().isEmpty() && checksNames(command.requester())) SecurityRules.checkCanMatch(entity);
            ClientQuota before = changed.getOrDefault(
                    entity, state.security().quotas().getOrDefault(entity, new ClientQuota(entity, Map.of())));
            ClientQuota after = SecurityRules.changed(before, change);
            if (!after.equals(before)) changed.put(entity, after);
        });
        if (command.validateOnly()) return unchanged(state, results);
        return decide(state, SecurityChange.ofQuotas(List.copyOf(changed.values())), results, command.requester());
    }

    Decision<SecurityResults> alterPolicies(ControllerState state, AlterPolicies command) {
        Policies before = state.security().policies();
        Policies after = before.with(command.changes());
        List<HostPolicy> changed = new ArrayList<>();
        List<SecurityResult> results = each(command.changes(), policy -> {
            if (!policy.definition().isEmpty()) {
                policy.check();
                if (Policies.estimatedBytes(after.of(policy.host())) > Policies.HOST_BYTES_MAX)
                    throw new RefusedException(
                            ErrorCode.POLICY_VIOLATION, "the virtual host has too many policies: delete some");
            }
            if (!before.of(policy.host()).contains(policy)) changed.add(policy);
        });
        return decide(state, SecurityChange.ofPolicies(List.copyOf(changed)), results, null);
    }

    private static <T> List<SecurityResult> each(List<T> asked, Consumer<T> take) {
        List<SecurityResult> results = new ArrayList<>();
        for (T one : asked) {
            try {
                take.accept(one);
                results.add(SecurityResult.DONE);
            } catch (RefusedException refused) {
                results.add(SecurityResult.refused(refused.refusal()));
            }
        }
        return results;
    }

    private Decision<SecurityResults> decide(
            ControllerState state, SecurityChange change, List<SecurityResult> results, @Nullable Requester requester) {
        if (change.equals(SecurityChange.NONE)) return unchanged(state, results);
        Optional<Refusal> why =
                lackOfRoom(state, change).or(() -> lastAdministrator.refusal(state.security(), change, requester));
        if (why.isPresent()) return refused(state, results.size(), why.get());
        return new Decision<>(new SecurityChanged(change), new SecurityResults(results, state.version() + 1, false));
    }

    /** A change that does not increase the size is accepted even above the limit, which may have been lowered. */
    private Optional<Refusal> lackOfRoom(ControllerState state, SecurityChange change) {
        long bytesMax = configuredBytesMax;
        for (int node : state.nodes().keySet())
            bytesMax = Math.min(bytesMax, heaps.bytesMax(node, StateKind.SECURITY) / MetadataSize.COPIES);
        SecurityImage before = state.security();
        long bytes = before.estimatedBytes();
        if (bytes + change.estimatedBytes() <= bytesMax
                || before.with(change).estimatedBytes() <= Math.max(bytes, bytesMax)) return Optional.empty();
        if (bytesMax < configuredBytesMax) return Optional.of(StateKind.SECURITY.refusal());
        return Optional.of(new Refusal(
                ErrorCode.POLICY_VIOLATION,
                "users, ACLs and quotas would take more than " + bytesMax
                        + " bytes: remove some, or raise akkord.controller.security-bytes-max"));
    }

    private static Decision<SecurityResults> refused(ControllerState state, int items, Refusal why) {
        return unchanged(state, Collections.nCopies(items, SecurityResult.refused(why)));
    }

    private static Decision<SecurityResults> unchanged(ControllerState state, List<SecurityResult> results) {
        return Decision.nothing(new SecurityResults(results, state.version(), false));
    }
}
