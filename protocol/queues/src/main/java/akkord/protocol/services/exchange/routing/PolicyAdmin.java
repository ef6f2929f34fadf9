package akkord.protocol.services.exchange.routing;

import static java.util.concurrent.CompletableFuture.completedFuture;

import akkord.protocol.domain.ErrorCode;
import akkord.protocol.domain.RefusedException;
import akkord.protocol.grpc.v1.DeletePolicyRequest;
import akkord.protocol.grpc.v1.DeletePolicyResponse;
import akkord.protocol.grpc.v1.ListPoliciesRequest;
import akkord.protocol.grpc.v1.ListPoliciesResponse;
import akkord.protocol.grpc.v1.SetPolicyResponse;
import akkord.protocol.metadata.MetadataImage;
import akkord.protocol.policy.HostPolicy;
import akkord.protocol.policy.Policies;
import akkord.protocol.security.AccountChange;
import akkord.protocol.security.UserChange;
import akkord.protocol.services.queue.proto.PolicyProtos;
import akkord.protocol.services.security.SecurityService;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;

/** Sets, lists and deletes policies for {@link ExchangeAdminService}. It checks no rights. Any thread. */
record PolicyAdmin(NodeExchanges node) {
    CompletionStage<SetPolicyResponse> set(HostPolicy policy) {
        return policiesIfHostExists(policy.host())
                .thenCompose(before -> change(List.of(policy)).thenApply(done -> SetPolicyResponse.newBuilder()
                        .setExisted(before.find(policy.host(), policy.name(), policy.operator())
                                .isPresent())
                        .build()));
    }

    CompletionStage<ListPoliciesResponse> list(ListPoliciesRequest in) {
        String host = PolicyProtos.host(in.getVirtualHost());
        return policiesIfHostExists(host).thenApply(all -> ListPoliciesResponse.newBuilder()
                .addAllPolicies(
                        all.of(host).stream().map(PolicyProtos::definition).toList())
                .build());
    }

    CompletionStage<DeletePolicyResponse> delete(DeletePolicyRequest in) {
        String host = PolicyProtos.host(in.getVirtualHost());
        HostPolicy policy = image().policies()
                .find(host, in.getName(), in.getOperator())
                .orElseThrow(() -> new RefusedException(
                        ErrorCode.RESOURCE_NOT_FOUND,
                        "there is no " + (in.getOperator() ? "operator " : "") + "policy '" + in.getName()
                                + "' in vhost '" + host + "'"));
        return change(List.of(policy.deletion())).thenApply(done -> DeletePolicyResponse.getDefaultInstance());
    }

    /** Removes the policies and permissions of a deleted virtual host, so that a new one of that name does not inherit them. */
    CompletionStage<?> forgetHost(String host) {
        AccountChange revocation = new AccountChange(null, null, Map.of(), List.of(host));
        return node.context.currentImage().thenCompose(image -> {
            List<UserChange> users = image.security().users().values().stream()
                    .filter(user -> user.accountOrEmpty().permissions().containsKey(host))
                    .map(user -> new UserChange(user.name(), List.of(), List.of(), revocation))
                    .toList();
            return SecurityService.done(node.context.security().alterUsers(users))
                    .thenCompose(revoked -> change(image.policies().of(host).stream()
                            .map(HostPolicy::deletion)
                            .toList()));
        });
    }

    private CompletionStage<Policies> policiesIfHostExists(String host) {
        return node.topology.whenCurrent(() -> {
            node.requireHost(host);
            return completedFuture(image().policies());
        });
    }

    private CompletionStage<?> change(List<HostPolicy> changes) {
        if (changes.isEmpty()) return completedFuture(null);
        return SecurityService.done(node.context.security().alterPolicies(changes))
                .thenCompose(stored -> node.context.metadata().spread());
    }

    private MetadataImage image() {
        return node.context.metadata().image();
    }
}
