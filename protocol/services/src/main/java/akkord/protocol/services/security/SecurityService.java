package akkord.protocol.services.security;

import akkord.protocol.controller.ControllerCommand.SecurityResult;
import akkord.protocol.domain.ErrorCode;
import akkord.protocol.domain.Refusal;
import akkord.protocol.domain.RefusedException;
import akkord.protocol.grpc.v1.AccessExplanation;
import akkord.protocol.grpc.v1.AddAclsRequest;
import akkord.protocol.grpc.v1.AddAclsResponse;
import akkord.protocol.grpc.v1.AlterAccountRequest;
import akkord.protocol.grpc.v1.AlterQuotaRequest;
import akkord.protocol.grpc.v1.AlterQuotaResponse;
import akkord.protocol.grpc.v1.BeginSignOnRequest;
import akkord.protocol.grpc.v1.BeginSignOnResponse;
import akkord.protocol.grpc.v1.ExplainAccessRequest;
import akkord.protocol.grpc.v1.FinishSignOnRequest;
import akkord.protocol.grpc.v1.ListAclsRequest;
import akkord.protocol.grpc.v1.ListAclsResponse;
import akkord.protocol.grpc.v1.ListMembersRequest;
import akkord.protocol.grpc.v1.ListQuotasRequest;
import akkord.protocol.grpc.v1.ListQuotasResponse;
import akkord.protocol.grpc.v1.ListUsersRequest;
import akkord.protocol.grpc.v1.ListUsersResponse;
import akkord.protocol.grpc.v1.MemberList;
import akkord.protocol.grpc.v1.MembersRequest;
import akkord.protocol.grpc.v1.RemoveAclsRequest;
import akkord.protocol.grpc.v1.RemoveAclsResponse;
import akkord.protocol.grpc.v1.RemoveUserRequest;
import akkord.protocol.grpc.v1.RemoveUserResponse;
import akkord.protocol.grpc.v1.Security;
import akkord.protocol.grpc.v1.SetUserRequest;
import akkord.protocol.grpc.v1.SetUserResponse;
import akkord.protocol.grpc.v1.SignOnTokens;
import akkord.protocol.metadata.MetadataCache;
import akkord.protocol.queue.QueueName;
import akkord.protocol.security.AccountChange;
import akkord.protocol.security.Acl;
import akkord.protocol.security.AclFilter;
import akkord.protocol.security.BuiltInRoles;
import akkord.protocol.security.Caller;
import akkord.protocol.security.ResourceType;
import akkord.protocol.security.ScramCredential;
import akkord.protocol.security.ScramMechanism;
import akkord.protocol.security.SecurityImage;
import akkord.protocol.security.User;
import akkord.protocol.security.UserChange;
import akkord.protocol.security.admin.SecurityAdmin;
import akkord.protocol.security.authentication.OpenIdProvider;
import akkord.protocol.services.access.DoorSecurity;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;

/** The gRPC service {@code Security}. Lists come from this node's metadata; a change is answered once that shows it. */
public final class SecurityService implements Security {
    private final Caller caller;
    private final DoorSecurity security;
    private final SecurityAdmin admin;
    private final MetadataCache metadata;
    private final SpaceRuleRemoval spaceRules;
    private final Executor hashing;

    /** @param hashing may be blocked for the milliseconds that hashing a password takes */
    public SecurityService(
            Caller caller,
            DoorSecurity security,
            SecurityAdmin admin,
            MetadataCache metadata,
            SpaceRuleRemoval spaceRules,
            Executor hashing) {
        this.spaceRules = spaceRules;
        this.caller = caller;
        this.security = security;
        this.admin = admin;
        this.metadata = metadata;
        this.hashing = hashing;
    }

    @Override
    public CompletionStage<SetUserResponse> setUser(SetUserRequest in) {
        if (in.getPassword().isEmpty()) throw new RefusedException(ErrorCode.INVALID_REQUEST, "the password is empty");
        boolean existed = image().users().containsKey(in.getName());
        return CompletableFuture.supplyAsync(() -> User.withPassword(in.getName(), in.getPassword()), hashing)
                .thenCompose(user -> done(admin.askedBy(caller)
                        .alterUsers(List.of(new UserChange(user.name(), user.credentials(), List.of())))))
                .thenApply(results ->
                        SetUserResponse.newBuilder().setExisted(existed).build());
    }

    @Override
    public CompletionStage<SetUserResponse> alterAccount(AlterAccountRequest in) {
        if (in.hasPassword() && in.getPassword().isEmpty())
            throw new RefusedException(ErrorCode.INVALID_REQUEST, "the password is empty");
        AccountChange change = AccountMessages.change(in);
        boolean existed = image().users().containsKey(in.getName());
        return CompletableFuture.supplyAsync(
                        () -> in.hasPassword()
                                ? User.withPassword(in.getName(), in.getPassword())
                                        .credentials()
                                : List.<ScramCredential>of(),
                        hashing)
                .thenCompose(credentials -> done(admin.askedBy(caller)
                        .alterUsers(List.of(new UserChange(in.getName(), credentials, List.of(), change)))))
                .thenCompose(results -> in.getRevokedList().contains(QueueName.DEFAULT_HOST)
                        ? spaceRules.removeAllowing(in.getName()).thenApply(removed -> results)
                        : CompletableFuture.completedFuture(results))
                .thenApply(results ->
                        SetUserResponse.newBuilder().setExisted(existed).build());
    }

    @Override
    public CompletionStage<ListUsersResponse> listUsers(ListUsersRequest in) {
        ListUsersResponse.Builder answer = ListUsersResponse.newBuilder();
        for (User user : new TreeMap<>(image().users()).values())
            answer.addUsersBuilder()
                    .setName(user.name())
                    .addAllTags(user.accountOrEmpty().tags())
                    .addAllPermissions(AccountMessages.permissions(user.accountOrEmpty()))
                    .addAllMechanisms(mechanisms(user).stream()
                            .map(ScramMechanism::saslName)
                            .toList());
        return CompletableFuture.completedFuture(answer.build());
    }

    @Override
    public CompletionStage<RemoveUserResponse> removeUser(RemoveUserRequest in) {
        User user = image().users().get(in.getName());
        if (user == null)
            throw new RefusedException(ErrorCode.RESOURCE_NOT_FOUND, "there is no user \"" + in.getName() + "\"");
        // The rules go last, because the controller may refuse the removal.
        return done(admin.askedBy(caller).alterUsers(List.of(UserChange.removalOf(user))))
                .thenCompose(removed -> spaceRules.remove(user.name()))
                .thenApply(results -> RemoveUserResponse.getDefaultInstance());
    }

    private static List<ScramMechanism> mechanisms(User user) {
        return user.credentials().stream()
                .map(ScramCredential::mechanism)
                .sorted()
                .toList();
    }

    @Override
    public CompletionStage<AddAclsResponse> addAcls(AddAclsRequest in) {
        return done(admin.askedBy(caller, in.getRestoring())
                        .createAcls(in.getRulesList().stream()
                                .map(SecurityMessages::acl)
                                .toList()))
                .thenApply(results -> AddAclsResponse.getDefaultInstance());
    }

    @Override
    public CompletionStage<ListAclsResponse> listAcls(ListAclsRequest in) {
        AclFilter filter = SecurityMessages.filter(in);
        List<Acl> found = new ArrayList<>(admin.describeAcls(filter));
        BuiltInRoles.acls(in.getPrincipal()).stream()
                .filter(acl -> filter.withType(Objects.requireNonNullElse(
                                filter.type(), acl.pattern().type()))
                        .matches(acl))
                .forEach(found::add);
        if (filter.type() == null) found.addAll(admin.describeAcls(filter.withType(ResourceType.SUBJECT)));
        return CompletableFuture.completedFuture(ListAclsResponse.newBuilder()
                .addAllRules(SecurityMessages.rules(found.stream()))
                .build());
    }

    @Override
    public CompletionStage<RemoveAclsResponse> removeAcls(RemoveAclsRequest in) {
        List<AclFilter> filters = in.getRulesList().stream()
                .map(SecurityMessages::acl)
                .map(AclFilter::exactly)
                .toList();
        return done(admin.askedBy(caller).deleteAcls(filters)).thenApply(results -> RemoveAclsResponse.newBuilder()
                .addAllRemoved(SecurityMessages.rules(results.stream().flatMap(result -> result.deleted().stream())))
                .build());
    }

    @Override
    public CompletionStage<MemberList> addMembers(MembersRequest in) {
        List<Acl> stored = SecurityMessages.acls(in);
        return done(admin.askedBy(caller).createAcls(stored))
                .thenApply(results -> SecurityMessages.members(stored.stream()));
    }

    @Override
    public CompletionStage<MemberList> removeMembers(MembersRequest in) {
        return done(admin.askedBy(caller)
                        .deleteAcls(SecurityMessages.acls(in).stream()
                                .map(AclFilter::exactly)
                                .toList()))
                .thenApply(results ->
                        SecurityMessages.members(results.stream().flatMap(result -> result.deleted().stream())));
    }

    @Override
    public CompletionStage<MemberList> listMembers(ListMembersRequest in) {
        return CompletableFuture.completedFuture(
                SecurityMessages.members(admin.describeAcls(AclFilter.ANY.withType(ResourceType.MEMBERSHIP)).stream()));
    }

    @Override
    public CompletionStage<AccessExplanation> explainAccess(ExplainAccessRequest in) {
        return new AccessExplanations(security, metadata).explain(caller, in);
    }

    @Override
    public CompletionStage<BeginSignOnResponse> beginSignOn(BeginSignOnRequest in) {
        return security.signOn(OpenIdProvider::beginOnDevice).thenApply(code -> BeginSignOnResponse.newBuilder()
                .setUrl(code.url())
                .setUserCode(code.userCode())
                .setDeviceCode(code.deviceCode())
                .setIntervalSeconds(code.intervalSeconds())
                .setLifetimeSeconds(code.lifetimeSeconds())
                .build());
    }

    @Override
    public CompletionStage<SignOnTokens> finishSignOn(FinishSignOnRequest in) {
        if (in.hasRefreshToken())
            return security.signOn(provider -> provider.refreshOnDevice(in.getRefreshToken()))
                    .thenApply(SecurityService::tokens);
        return security.signOn(provider -> provider.poll(in.getDeviceCode()))
                .thenApply(poll -> poll.tokens() == null
                        ? SignOnTokens.newBuilder().setSlowDown(poll.slowDown()).build()
                        : tokens(poll.tokens()));
    }

    private static SignOnTokens tokens(OpenIdProvider.Tokens given) {
        return SignOnTokens.newBuilder()
                .setToken(given.token())
                .setRefreshToken(given.refreshToken())
                .setLifetimeMs(given.lifetimeMillis())
                .build();
    }

    @Override
    public CompletionStage<AlterQuotaResponse> alterQuota(AlterQuotaRequest in) {
        return done(admin.askedBy(caller, in.getRestoring()).alterQuotas(List.of(SecurityMessages.change(in)), false))
                .thenApply(results -> AlterQuotaResponse.getDefaultInstance());
    }

    @Override
    public CompletionStage<ListQuotasResponse> listQuotas(ListQuotasRequest in) {
        ListQuotasResponse.Builder answer = ListQuotasResponse.newBuilder();
        image().quotas().values().stream()
                .sorted(Comparator.comparing(quota -> quota.entity().toString()))
                .forEach(quota -> answer.addQuotas(SecurityMessages.quota(quota)));
        return CompletableFuture.completedFuture(answer.build());
    }

    private SecurityImage image() {
        return metadata.image().security();
    }

    /** Fails with the first refusal. */
    public static CompletionStage<List<SecurityResult>> done(CompletionStage<List<SecurityResult>> asked) {
        return asked.thenApply(results -> {
            for (SecurityResult result : results) {
                Refusal why = result.why();
                if (why != null) throw new RefusedException(why);
            }
            return results;
        });
    }
}
