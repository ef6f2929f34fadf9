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
import akkord.protocol.security.SecurityChange;
import akkord.protocol.security.SecurityImage;
import akkord.protocol.security.User;
import akkord.protocol.security.UserChange;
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

/**
 * Decides changes of users, ACLs and quotas. Each item is validated separately, and all changes of a command go into
 * one event.
 */
final class SecurityHandlers {
    private final long configuredBytesMax;
    private final NodeHeaps heaps;

    SecurityHandlers(ControllerRules rules) {
        this.heaps = rules.heaps();
        this.configuredBytesMax = rules.limits().securityBytesMax();
    }

    Decision<SecurityResults> alterUsers(ControllerState state, AlterUsers command) {
        return alterUsers(state, command.changes());
    }

    Decision<SecurityResults> createFirstUser(ControllerState state, CreateFirstUser command) {
        if (!state.security().users().isEmpty()) return unchanged(state, List.of(SecurityResult.DONE));
        User user = command.user();
        return alterUsers(state, List.of(new UserChange(user.name(), user.credentials(), List.of())));
    }

    private Decision<SecurityResults> alterUsers(ControllerState state, List<UserChange> changes) {
        Map<String, User> changed = new LinkedHashMap<>();
        List<SecurityResult> results = each(changes, change -> {
            User before =
                    changed.getOrDefault(change.name(), state.security().users().get(change.name()));
            changed.put(change.name(), SecurityRules.changed(before, change));
        });
        return decide(state, SecurityChange.ofUsers(List.copyOf(changed.values())), results);
    }

    Decision<SecurityResults> createAcls(ControllerState state, CreateAcls command) {
        Set<Acl> added = new LinkedHashSet<>();
        List<SecurityResult> results = each(command.acls(), acl -> {
            SecurityRules.check(acl);
            if (!state.security().acls().contains(acl)) added.add(acl);
        });
        return decide(state, SecurityChange.ofAcls(List.copyOf(added), List.of()), results);
    }

    Decision<SecurityResults> deleteAcls(ControllerState state, DeleteAcls command) {
        Map<Acl, Integer> mentions = new LinkedHashMap<>();
        for (AclFilter filter : command.filters())
            state.security().acls().matching(filter).forEach(acl -> mentions.merge(acl, 1, Integer::sum));
        // Denials are removed last, so that a partial deletion grants no right that is denied both before and after.
        List<Acl> matched = mentions.keySet().stream()
                .sorted(Comparator.comparing(Acl::permission))
                .toList();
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
            ClientQuota before = changed.getOrDefault(
                    entity, state.security().quotas().getOrDefault(entity, new ClientQuota(entity, Map.of())));
            ClientQuota after = SecurityRules.changed(before, change);
            if (!after.equals(before)) changed.put(entity, after);
        });
        if (command.validateOnly()) return unchanged(state, results);
        return decide(state, SecurityChange.ofQuotas(List.copyOf(changed.values())), results);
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
        return decide(state, SecurityChange.ofPolicies(List.copyOf(changed)), results);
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
            ControllerState state, SecurityChange change, List<SecurityResult> results) {
        if (change.equals(SecurityChange.NONE)) return unchanged(state, results);
        Optional<Refusal> why = lackOfRoom(state, change);
        if (why.isPresent())
            return unchanged(state, Collections.nCopies(results.size(), SecurityResult.refused(why.get())));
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

    private static Decision<SecurityResults> unchanged(ControllerState state, List<SecurityResult> results) {
        return Decision.nothing(new SecurityResults(results, state.version(), false));
    }
}
