package akkord.protocol.security.authorization;

import akkord.protocol.config.AllowedValues;
import akkord.protocol.config.BrokerSettings;
import akkord.protocol.config.TopicName;
import akkord.protocol.metadata.MetadataCache;
import akkord.protocol.metadata.MetadataImage;
import akkord.protocol.metadata.TopicImage;
import akkord.protocol.queue.Ownership;
import akkord.protocol.security.Account;
import akkord.protocol.security.AclDecision;
import akkord.protocol.security.AclSubject;
import akkord.protocol.security.Acls;
import akkord.protocol.security.Authorizer;
import akkord.protocol.security.Caller;
import akkord.protocol.security.Operation;
import akkord.protocol.security.Principals;
import akkord.protocol.security.Resource;
import akkord.protocol.security.ResourcePattern;
import akkord.protocol.security.ResourceType;
import akkord.protocol.security.Rights;
import akkord.protocol.security.SecurityImage;
import akkord.protocol.security.User;
import akkord.protocol.security.UserGroups;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** Decides by super users and the ACLs in this node's newest image. Keeps no state of its own. */
public final class AclAuthorizer implements Authorizer {
    private static final Resource EVERY_TOPIC = new Resource(ResourceType.TOPIC, ResourcePattern.WILDCARD);

    private final Set<String> superUsers;
    private final List<String> superGroups;
    private final boolean allowedWithoutAcls;
    private final Supplier<Acls> acls;
    private final Supplier<Map<String, User>> users;
    private final Function<String, Optional<TopicImage>> topics;
    private final UnaryOperator<Resource> ownership;

    public AclAuthorizer(BrokerSettings settings, Supplier<Acls> acls) {
        this(settings, acls, name -> Optional.empty());
    }

    AclAuthorizer(BrokerSettings settings, Supplier<Acls> acls, Function<String, Optional<TopicImage>> topics) {
        this(settings, acls, topics, Map::of, UnaryOperator.identity());
    }

    private AclAuthorizer(
            BrokerSettings settings,
            Supplier<Acls> acls,
            Function<String, Optional<TopicImage>> topics,
            Supplier<Map<String, User>> users,
            UnaryOperator<Resource> ownership) {
        this.ownership = ownership;
        this.users = users;
        this.topics = topics;
        this.superUsers = Set.copyOf(AllowedValues.Principals.of(text(settings, "super.users")));
        this.superGroups = superUsers.stream().filter(Principals::isGroupOrRole).toList();
        this.allowedWithoutAcls = settings.flag("allow.everyone.if.no.acl.found");
        this.acls = acls;
    }

    /** {@link Authorizer#NONE} unless {@code authorizer.class.name} is set. */
    public static Authorizer of(BrokerSettings settings, MetadataCache metadata) {
        return isEnabledBy(settings)
                ? new AclAuthorizer(
                        settings,
                        () -> metadata.image().security().acls(),
                        name -> metadata.image().topic(name),
                        () -> metadata.image().security().users(),
                        resource -> Ownership.resolve(resource, metadata.image()))
                : NONE;
    }

    /** As {@link #of(BrokerSettings, MetadataCache)}, for an image that need not be the current one. It knows no virtual host's queues. */
    public static Authorizer of(BrokerSettings settings, SecurityImage image) {
        return isEnabledBy(settings)
                ? new AclAuthorizer(
                        settings, image::acls, name -> Optional.empty(), image::users, UnaryOperator.identity())
                : NONE;
    }

    public static boolean isEnabledBy(BrokerSettings settings) {
        return !text(settings, "authorizer.class.name").isBlank();
    }

    /** A warning if the cluster has ACLs and this node does not enforce them. */
    public static Optional<String> warning(BrokerSettings settings, MetadataImage image) {
        if (isEnabledBy(settings) || image.security().acls().patterns().isEmpty()) return Optional.empty();
        return Optional.of(
                "the cluster has ACLs, and this node does not enforce them: whoever comes in here may do everything,"
                        + " also on the other nodes. Set authorizer.class.name on every node");
    }

    private static String text(BrokerSettings settings, String name) {
        return Objects.requireNonNullElse(settings.text(name), "");
    }

    @Override
    public Rights rights(Caller caller, String request) {
        return caller.node() ? Rights.ALL : new CallerRights(caller, request);
    }

    @Override
    public AclDecision explain(Caller caller, Operation operation, Resource resource) {
        return new CallerRights(caller, "").decide(operation, ownership.apply(resource), acls.get());
    }

    /** Whether a user created a topic of that name before the name was reserved. */
    private boolean hasOwnLiveQueriesTopic() {
        return topics.apply(TopicName.LIVE_QUERIES)
                .filter(topic -> !topic.internal())
                .isPresent();
    }

    private record Verdict(Acls acls, Operation operation, Resource resource, boolean allowed) {
        @SuppressWarnings("ReferenceEquality") // unchanged ACLs are the same object
        boolean answers(Acls now, Operation wanted, Resource on) {
            return acls == now && operation == wanted && resource.equals(on);
        }
    }

    private final class CallerRights implements Rights {
        private final Caller caller;
        private final String request;
        private final AclSubject subject;
        private final boolean isSuperUser;

        /** The partitions of a topic follow each other in a request: they share one decision and one audit line. */
        private volatile @Nullable Verdict latest;

        CallerRights(Caller caller, String request) {
            this.caller = caller;
            this.request = request;
            isSuperUser = superUsers.contains(caller.principal());
            subject = new AclSubject(
                    caller.principal(),
                    caller.host(),
                    allowedWithoutAcls,
                    caller.groups().equals(UserGroups.NONE) ? null : caller.groups());
        }

        private boolean isSuper(Acls now) {
            return isSuperUser
                    || (!superGroups.isEmpty()
                            && !Collections.disjoint(now.principalsOf(caller).names(), superGroups));
        }

        @Override
        public boolean allows(Operation operation, Resource resource) {
            return decide(operation, ownership.apply(resource), acls.get()).allowed();
        }

        AclDecision decide(Operation operation, Resource resource, Acls now) {
            if (isSuper(now)) return AclDecision.SUPER_USER;
            if (isGrantedByAccount(operation, resource)) return AclDecision.BY_ACCOUNT;
            return resource.name().equals(TopicName.LIVE_QUERIES) && hasOwnLiveQueriesTopic()
                    ? subject.decideByAcls(operation, resource, now)
                    : subject.decide(operation, resource, now);
        }

        private boolean isGrantedByAccount(Operation operation, Resource resource) {
            Account account = account(resource);
            return account != null
                    && account.grants(caller.principal(), operation, resource)
                    && !denies(operation, resource);
        }

        /** Returns the caller's account, if it has one that can grant rights on the resource. */
        private @Nullable Account account(Resource resource) {
            if (resource.inHost() == null && resource.type() != ResourceType.CLUSTER) return null;
            return Account.of(caller, users.get());
        }

        @Override
        public boolean denies(Operation operation, Resource resource) {
            return !isSuper(acls.get()) && subject.isDenied(operation, ownership.apply(resource), acls.get());
        }

        @Override
        public boolean allowsAny(Operation operation, ResourceType type) {
            if (isSuper(acls.get()) || subject.mayOnAny(operation, type, acls.get())) return true;
            Account account = type == ResourceType.TOPIC ? Account.of(caller, users.get()) : null;
            return account != null && account.grantsOnSomeStream(operation) && !denies(operation, EVERY_TOPIC);
        }

        @Override
        public boolean allowsAll(Operation operation, ResourceType type) {
            return isSuper(acls.get()) || subject.mayOnAll(operation, type, acls.get());
        }

        @Override
        public boolean authorize(Operation operation, Resource named) {
            Resource resource = ownership.apply(named);
            Acls now = acls.get();
            Verdict known = latest;
            if (known != null && known.answers(now, operation, resource)) return known.allowed();
            boolean allowed = decide(operation, resource, now).allowed();
            // A change of an account leaves the ACLs the same.
            if (account(resource) == null) latest = new Verdict(now, operation, resource, allowed);
            AuditLog.write(caller, request, operation, resource, allowed);
            return allowed;
        }

        @Override
        public @Nullable AclSubject subject() {
            return isSuper(acls.get()) ? null : subject;
        }
    }
}
